"""Runs the same commands in a Pacemaker lab and a Holdfast lab, and compares the results.

    lists       reads the cases in ../commands and the manual's table of differences
    labs        starts the two labs and runs commands in them
    output      converts output and configurations to a form that can be compared, and validates XML
    run         runs the cases and reports
"""
