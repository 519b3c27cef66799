"""A command whose packages are not installed names the extra that brings them."""

from __future__ import annotations

from clickhouse_byoc.cli.extras import missing_extra


def test_the_extra_that_brings_a_missing_package_is_named() -> None:
    error = missing_extra("moto.server")
    assert error is not None
    assert error.remedy.startswith("Install the extra `local` with: pip install 'moto[server]==")
    assert "clickhouse-byoc" not in error.remedy
    assert "pulumi-policy==" in error.remedy, "or pip installs a protobuf that Pulumi refuses"


def test_a_module_that_no_extra_brings_is_an_error_of_the_program() -> None:
    assert missing_extra("local.nothing") is None
