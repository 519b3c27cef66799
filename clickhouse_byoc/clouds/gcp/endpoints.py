"""Addresses of Google's APIs."""

import os

OVERRIDE = "CLOUDSDK_API_ENDPOINT_OVERRIDES_{service}"
"""The variable with which gcloud gets another endpoint for a service."""


def endpoint(service: str) -> str:
    chosen = os.environ.get(OVERRIDE.format(service=service.upper()))
    return (chosen or f"https://{service}.googleapis.com").rstrip("/")
