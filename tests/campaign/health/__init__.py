"""The health campaign (--health): compares the cluster's verdict and alerts with what a client gets.

Faults last until the cluster is stable, because a verdict cannot be judged during a failover.  The modules are:

    run      the rounds: add a fault, wait until the cluster is stable, compare, repair
    site     the cluster: systemd machines on two networks, with HAProxy behind a VIP
    faults   the kinds of faults; add a new one there
    plan     which faults each round has
    sampler  collects what the client gets, what the nodes say, and the alerts
    judge    the checker, a pure function of the samples
"""
