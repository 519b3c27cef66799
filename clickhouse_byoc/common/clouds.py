"""The clouds that the product supports."""

from enum import StrEnum


class Cloud(StrEnum):
    AWS = "aws"
    GCP = "gcp"


DEFAULT_CLOUD = Cloud.AWS
"""For stack files, pods and states that name no cloud, as those of earlier releases."""
