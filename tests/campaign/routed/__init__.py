"""The campaign against a VIP with announce=bgp (--routed), on the network of tests/lab/routed.

    site      the routers, the VIP, and what a recovered site looks like
    faults    the faults of uplinks, BGP sessions and routing daemons
    checkers  overlap, and old routes that win
    run       the rounds
"""
