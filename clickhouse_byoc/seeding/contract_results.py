"""Which versions have passed the contract test: in the product's tests, or in this deployment."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum

from clickhouse_byoc.contract.image_names import release_of
from clickhouse_byoc.contract.timestamps import format_timestamp, parse_timestamp

RESULTS = "seeding-contract"
"""A ConfigMap in the system namespace, with one entry for each pair of versions."""
SWEPT = "swept_"
TESTED_RELEASES = frozenset({((26, 9), (26, 9))})
"""Each pair has the releases of the source and of the new replica. Add a pair once it has passed
tests/clickhouse/replicas/test_seeding.py."""


@dataclass(frozen=True, kw_only=True)
class Pair:
    """The versions of both replicas, as far as they are known before the new one starts."""

    source: str
    """The version that the source's server reports."""
    target: str
    """The source's version if the new replica has the same image, otherwise its image's tag."""
    swept: bool = False
    """The test also includes a sweep and its undoing."""

    def __str__(self) -> str:
        if self.swept:
            return f"with version {self.source}"
        return f"from version {self.source} to {self.target or 'an image without a tag'}"

    @property
    def releases(self) -> tuple[tuple[int, ...], tuple[int, ...]] | None:
        """Returns None for a tag such as `latest`, which can be another release tomorrow."""
        source, target = (release_of(f"server:{each}") for each in (self.source, self.target))
        return (source, target) if source and target else None

    @property
    def test_command(self) -> str:
        if self.source == self.target:
            check = "sharing" if self.swept else "seeding"
            return f"byoc verify --only {check} --server-version {self.target}"
        versions = f"--server-version {self.source} --upgrade-to {self.target}"
        return f"byoc verify --only seeding-upgrade {versions}"


class Finding(StrEnum):
    PASSED = "passed"
    FAILED = "failed"


@dataclass(frozen=True, kw_only=True)
class Result:
    finding: Finding
    at: datetime


Results = Mapping[Pair, Result | None]
"""A damaged entry has the value None."""


def why_untested(pair: Pair, results: Results) -> str:
    """Returns an empty string if the pair may be seeded. Its own result counts, or else the results
    of the same releases, where one that is not a pass outweighs all others."""
    if pair.releases is None:
        return f"seeding cannot be tested {pair}: the image's tag must be a version"
    related = {
        each: results[each]
        for each in results
        if (each.releases, each.swept) == (pair.releases, pair.swept)
    }
    counted = {pair: results[pair]} if pair in results else related
    what = "sharing" if pair.swept else "seeding"
    test = f"`{pair.test_command}` tests it"
    for tested, result in counted.items():
        if result is None:
            return f"{what} is not tested {pair}: the record of its test is damaged; {test}"
        if result.finding is Finding.FAILED:
            return f"{what} failed its test {tested} at {format_timestamp(result.at)}; {test} again"
    if counted or (pair.releases in TESTED_RELEASES and not pair.swept):
        return ""
    return f"{what} is not tested {pair}; {test}"


def why_unproved(version: str, results: Results) -> str:
    """Returns an empty string if seeding and sweeps may be turned on without being asked for. That
    takes a test in this deployment, because it depends on the bucket."""
    pair = Pair(source=version, target=version)
    return why_untested(replace(pair, swept=True), results) or why_untested(pair, results)


def result_entry(pair: Pair, result: Result) -> dict[str, str]:
    text = json.dumps({"result": result.finding.value, "at": format_timestamp(result.at)})
    return {f"{SWEPT * pair.swept}{pair.source}_to_{pair.target}": text}


def results_from(entries: Mapping[str, str]) -> Results:
    named = ((re.fullmatch(f"({SWEPT})?(.+?)_to_(.+)", key), text) for key, text in entries.items())
    return {
        Pair(source=key[2], target=key[3], swept=bool(key[1])): result_from(text)
        for key, text in named
        if key
    }


def result_from(text: str) -> Result | None:
    try:
        entry = json.loads(text)
        return Result(finding=Finding(entry["result"]), at=parse_timestamp(entry["at"]))
    except ValueError, KeyError, TypeError, AttributeError:
        return None
