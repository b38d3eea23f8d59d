"""Decides which faults each round has.  A step is a tuple of a kind and its arguments, and is written as `stop:owner:corosync`."""
import random

from .faults import KINDS

ROUND_LENGTHS = [1, 2, 2, 2, 3]


def available(options):
    return [name for name, kind in KINDS.items() if kind.variants(options)]


def steps_of(options, name):
    return [(name, *arguments) for arguments in KINDS[name].variants(options)]


def describe(*steps):
    return "+".join(":".join(step) for step in steps)


def parse(options, text):
    """Commas separate the rounds, and plus signs separate the steps of a round."""
    known = {describe(step): step for name in KINDS for step in steps_of(options, name)}
    try:
        return [[known[word] for word in steps.split("+")] for steps in text.split(",")]
    except KeyError as error:
        raise ValueError(f"this cluster has no fault {error}; it has: " + ", ".join(known)) from None


def random_steps(options, rng):
    """The kinds come from a shuffled deck, so that even a short campaign has all of them."""
    deck = [name for name in options.only or available(options) for _ in range(KINDS[name].weight)]
    while True:
        for name in rng.sample(deck, len(deck)):
            yield rng.choice(steps_of(options, name))


def may_partition_partially(options, steps):
    """If two nodes reach a third but not each other, corosync keeps forming memberships, so the cluster never becomes stable."""
    names = [step[0] for step in steps]
    return options.nodes > 2 and ("cut" in names or names.count("link") > 1)


def random_rounds(options):
    rng = random.Random(f"{options.seed}/health")
    steps = random_steps(options, rng)
    while True:
        chosen = list(dict.fromkeys(next(steps) for _ in range(rng.choice(ROUND_LENGTHS))))
        if options.only or not may_partition_partially(options, chosen):
            yield chosen


def challenge(options, round_number):
    """The failure that tests a verdict of healthy at the end of a round.  The loss of a machine is the hardest test."""
    rng = random.Random(f"{options.seed}/challenge/{round_number}")
    name = rng.choice(["power", rng.choice([name for name in available(options) if KINDS[name].single])])
    return rng.choice(steps_of(options, name))
