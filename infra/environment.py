"""The environment of a deployment, which is passed instead of being read from this process."""

from collections.abc import Mapping

Environment = Mapping[str, str]
"""Variables with the credentials and settings for a deployment's account."""

LOCAL_CLUSTER = "BYOC_LOCAL_CLUSTER"
"""`byoc local env` sets this variable for a deployment in the local cluster."""
