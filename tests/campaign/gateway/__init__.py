"""The gateway campaign (--gateway): single faults against a stateful gateway that carries NAT connections.

    site    the gateway, its networks and its clients
    faults  the kinds of faults
    run     the rounds, and the promises about connections and forwarding
"""
