"""Runs one keepalived configuration twice, under keepalived and imported into Holdfast, and compares what users can observe.

The commands are keepalived (one file), own, published and random.  The modules are:

    conf        reads and edits a keepalived.conf
    case        prepares a file for the lab: the second node's file, stand-in scripts, short intervals
    topology    the networks and addresses that a file needs
    netns       runs commands and opens sockets in a network namespace
    site        one lab, with its cables and hosts
    products    starts, stops and reloads keepalived or Holdfast in a site
    kernel      observes a node's addresses, routes and rules
    wire        observes announcements, ARP replies and connections
    scripts     the stand-in scripts, and what they record
    events      what happens to both sites
    intended    recognizes the differences that doc/from-keepalived.md lists
    comparison  applies the events, waits until the sites agree, and reports
    generator   random configurations
    batch       many comparisons side by side
"""
