"""The base of errors after which a program in the cluster tries again."""


class ClusterError(Exception):
    """A step failed for now and is tried again."""
