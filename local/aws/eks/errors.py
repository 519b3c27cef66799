"""EKS's errors, in the words that AWS uses where they are known."""

from __future__ import annotations

from moto.eks.exceptions import (
    EKSError,
    InvalidParameterException,
    InvalidRequestException,
    ResourceInUseException,
    ResourceNotFoundException,
)


def not_found(what: str, name: str) -> ResourceNotFoundException:
    return ResourceNotFoundException(message=f"No {what} found for name: {name}.")


class UnsupportedZoneError(EKSError):
    code = "UnsupportedAvailabilityZoneException"


def closed_zone(cluster: str, zone: str, others: list[str]) -> UnsupportedZoneError:
    """https://github.com/aws-samples/aws-workshop-for-kubernetes/issues/529 quotes it."""
    return UnsupportedZoneError(
        message=f"Cannot create cluster '{cluster}' because {zone}, the targeted availability zone,"
        " does not currently have sufficient capacity to support the cluster. Retry and choose from"
        f" these availability zones: {', '.join(others)}",
        clusterName=cluster,
        validZones=others,
    )


def in_use(message: str) -> ResourceInUseException:
    return ResourceInUseException(message=message)


def invalid(message: str) -> InvalidParameterException:
    return InvalidParameterException(message=message)


def invalid_request(message: str) -> InvalidRequestException:
    return InvalidRequestException(message=message)
