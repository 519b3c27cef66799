"""An empty AWS account of moto in this process."""

import contextlib
import functools
from collections.abc import Iterator

import pytest
from botocore.loaders import create_loader
from moto import mock_aws

shared_loader = functools.cache(create_loader)
"""Every session would list all services and parse their models again."""


@contextlib.contextmanager
def moto_account() -> Iterator[None]:
    """Without moto's thousand machine images and their snapshots, which take seconds to make."""
    with pytest.MonkeyPatch.context() as patch:
        patch.delenv("AWS_ENDPOINT_URL", raising=False)
        patch.delenv("AWS_PROFILE", raising=False)
        patch.setenv("MOTO_EC2_LOAD_DEFAULT_AMIS", "false")
        patch.setattr("botocore.session.create_loader", shared_loader)
        with mock_aws():
            yield
