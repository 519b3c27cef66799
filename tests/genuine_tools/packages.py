"""The vendors' own programs, from conda-forge into the cache."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

from local.cache import building, cache_dir

CLIENTS = ("micromamba", "mamba", "conda")
VERSIONS = {
    "google-cloud-sdk": "588.0.0",
    "opentofu": "1.11.5",
    "terraform-provider-aws": "6.46.0",
    "terraform-provider-google": "7.33.0",
}
PROVIDERS = {"aws": "terraform-provider-aws", "gcp": "terraform-provider-google"}


def conda_client() -> str | None:
    return next(filter(None, map(shutil.which, CLIENTS)), None)


def package(name: str) -> Path:
    """The folder with its files, without those of its dependencies. The package is only unpacked:
    installing the 50,000 files of gcloud takes minutes."""
    target = cache_dir(os.environ) / "conda-forge" / f"{name}-{VERSIONS[name]}"
    with building(target) as draft:
        if draft is not None:
            fetch = ["create", "--yes", "--quiet", "--no-deps", "--download-only"]
            wanted = ["--override-channels", "-c", "conda-forge", f"{name}={VERSIONS[name]}"]
            downloads = draft / "downloads"
            subprocess.run(
                [conda_client(), *fetch, "--prefix", draft / "unused", *wanted],
                env=os.environ | {"CONDA_PKGS_DIRS": str(downloads)},
                check=True,
            )
            unpacked = next(downloads.glob(f"**/{target.name}-*/info")).parent
            unpacked.rename(draft / "files")
            shutil.rmtree(downloads)
    return target / "files"


def provider_binary(cloud: str) -> Path:
    name = PROVIDERS[cloud]
    [binary] = package(name).glob(f"plugins/**/{name}_v*")
    return binary
