"""What can be said about a visitor's address."""

import pytest

from clickhouse_byoc.operations.services.connectivity import Reach, Route, admission_of

ALL, OWN, OTHER = ("0.0.0.0/0",), ("8.8.8.0/24",), ("9.9.9.9",)
PUBLIC, PRIVATE = Reach.PUBLIC, Reach.PRIVATE
ADMISSIONS = {
    "listed": ("8.8.8.8", PUBLIC, OWN, ALL, (True, True)),
    "not listed": ("8.8.8.8", PUBLIC, OTHER, ALL, (False, True)),
    "listed, but refused by the load balancer": ("8.8.8.8", PUBLIC, OWN, OTHER, (True, False)),
    "as a socket for both versions shows it": ("::ffff:8.8.8.8", PUBLIC, OWN, OWN, (True, True)),
    "a private address says nothing of the public one": (
        "10.0.0.7", PUBLIC, ("10.0.0.0/8",), OWN, (None, None),
    ),
    "nor does an IPv6 address": ("2606:4700::1", PUBLIC, OWN, ALL, (None, True)),
    "nor what a proxy has made up": ("unknown", PUBLIC, OWN, ALL, (None, True)),
    "nor a public one of the private one": ("8.8.8.8", PRIVATE, OWN, OWN, (None, None)),
    "nor this machine": ("127.0.0.1", PRIVATE, OWN, OWN, (None, None)),
    "private on both sides": ("10.0.0.7", PRIVATE, ("10.0.0.0/8",), OWN, (True, False)),
    "everyone, whatever the address": (None, PUBLIC, ALL, ALL, (True, True)),
    "nobody, whatever the address": (None, PUBLIC, (), ALL, (False, True)),
}  # fmt: skip


@pytest.mark.parametrize("case", ADMISSIONS.values(), ids=ADMISSIONS.keys())
def test_an_address_is_judged_only_if_the_load_balancer_would_see_it(case: tuple) -> None:
    address, reach, allowlist, ranges, expected = case
    route = Route(reach=reach, host="h", ports={}, source_ranges=ranges)
    found = admission_of(address, route, allowlist)
    assert (found.on_allowlist, found.in_source_ranges) == expected
