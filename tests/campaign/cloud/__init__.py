"""The campaign against a VIP in a model of a cloud (--cloud).  tests/bench/cloud uses the same site.

    site    the provider, the VIP, and what a recovered site looks like
    faults  the faults of the provider's API and of holdfast-hookd
    run     the rounds
"""
