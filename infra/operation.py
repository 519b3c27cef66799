"""Which command runs the program. Pulumi does not tell it, so `byoc destroy` does."""

import os

OPERATION = "BYOC_OPERATION"


def is_removal() -> bool:
    """Returns whether this run is any step of `byoc destroy`."""
    return OPERATION in os.environ


def is_destroy() -> bool:
    return os.environ.get(OPERATION) == "destroy"
