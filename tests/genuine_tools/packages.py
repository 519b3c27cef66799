"""The vendors' own programs, from conda-forge into the cache."""

from __future__ import annotations

import os
from pathlib import Path

from clickhouse_byoc.local.cache import cache_dir
from clickhouse_byoc.local.conda_forge import CondaPackages

PINS = {
    "google-cloud-sdk": (
        "588.0.0",
        "69cc43211faa2c4b3f84fda43adc6f764757f2faf2b9470d130d40806bb9e3f1",
    ),
    "opentofu": ("1.11.5", "e960bb0f76a530a78c50a36f9e4cbfc69c64dcf2162382a1d250afa7f8dca27b"),
    "terraform-provider-aws": (
        "6.46.0",
        "63a69da2df254f8d5c4ce76162ad9b1f56f065877875d35cf95828fa5e6af7a7",
    ),
    "terraform-provider-google": (
        "7.33.0",
        "d24a275c1af2fceca4ec73173a7dd86726eb3bf6303c2ba982dc18bb0b80bd35",
    ),
}
"""Version and SHA-256."""
PROVIDERS = {"aws": "terraform-provider-aws", "gcp": "terraform-provider-google"}


def package(name: str) -> Path:
    """The folder with its files, without those of its dependencies."""
    version, checksum = PINS[name]
    source = CondaPackages(version=version, packages={name: checksum})
    source.fetch(cache_dir(os.environ), os.environ, print)
    return source.folder(cache_dir(os.environ))


def provider_binary(cloud: str) -> Path:
    name = PROVIDERS[cloud]
    [binary] = package(name).glob(f"plugins/**/{name}_v*")
    return binary
