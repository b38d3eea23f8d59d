"""A fault campaign: random faults against a cluster of lab machines, while clients use it and checkers watch its promises.

tests/lab/campaign is the command.  The modules are:

    main       the entry point
    options    the command line
    run        the rounds: inject faults, wait for recovery, ask the checkers
    machines   the lab's machines and their power
    scenario   the resources that the cluster runs
    controls   keepalived and Pacemaker in Holdfast's place, to show that the checkers find violations
    faults     the kinds of faults; add a new one there
    injector   when each fault starts and ends
    clients    the writers of the configuration
    observer   reads what the programs in inside/ record on the machines
    watchdog   a simulated watchdog device
    recovery   what a recovered cluster looks like
    checkers/  one module for each promise; add a new one to checkers.create()
    gateway/   the campaign against a stateful gateway (--gateway)
    routed/    the campaign against a VIP that is announced by BGP (--routed)
    health/    the campaign that tests the health verdict (--health)
    cloud/     the campaign against a VIP in a model of a cloud (--cloud)
    report     the output, and the violations found
"""
