"""What the campaign expects of a checker."""


class Checker:
    promise = None  # the claim that the campaign prints as passed or failed

    def __init__(self, report):
        self.report = report

    def violation(self, text, at=None):
        self.report.violation(self.promise, text, at)

    def start(self):
        """Called when the cluster is healthy, before the first fault."""

    def after_round(self):
        """Called when the cluster has recovered and the clients have stopped writing."""

    def finish(self):
        """Called once at the end, even if the cluster has not recovered.  The machines still exist."""
