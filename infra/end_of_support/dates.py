"""End-of-support dates of the versions that a deployment can run, and of cloud APIs.

docs/decisions/0088-end-of-support.md lists the sources and how to update the rows.
"""

import re
from dataclasses import dataclass
from datetime import date, timedelta

from clickhouse_byoc.components.aws.eks_releases import RELEASES
from clickhouse_byoc.components.azure.aks_releases import SUPPORT_ENDS
from clickhouse_byoc.components.gcp.gke_releases import STANDARD_SUPPORT_ENDS

NOTICE_PERIOD = timedelta(days=90)

KUBERNETES = {
    "EKS": {release.version: release.standard_ends for release in RELEASES},
    "GKE": STANDARD_SUPPORT_ENDS,
    "AKS": SUPPORT_ENDS,
}

IMAGES = {
    "grafana": {"12.2": date(2026, 6, 23), "12.3": date(2026, 8, 19), "12.4": date(2027, 5, 24)},
    "haproxy": {"3.2": date(2030, 4, 1), "3.3": date(2027, 1, 1), "3.4": date(2031, 4, 1)},
    "prometheus": {"3.13": date(2027, 7, 31), "3.14": date(2026, 9, 30)},
}
"""Each key is the last part of a repository. The publishers of the other images announce no
dates."""

LTS_MONTHS = (3, 8)
LTS_SUPPORT_MONTHS, MONTHLY_SUPPORT_MONTHS = 12, 3
RELEASE_DAY = 20
"""ClickHouse is usually released in the last third of a month."""


@dataclass(frozen=True, kw_only=True)
class SupportEnd:
    product: str
    version: str
    day: date
    is_estimate: bool = False

    def is_near(self, today: date) -> bool:
        return today >= self.day - NOTICE_PERIOD

    def describe(self, today: date) -> str:
        verb = "ends" if today < self.day else "ended"
        when = "around" if self.is_estimate else "on"
        return f"Support for {self.product} {self.version} {verb} {when} {self.day}"


@dataclass(frozen=True, kw_only=True)
class Retirement:
    """From `day` on, a cloud refuses the versions of an API that are older than `oldest`."""

    api: str
    oldest: str
    day: date
    kubernetes: str
    """The cloud's key in KUBERNETES."""
    sdk: str
    sdk_version: str
    """A release of the SDK whose provider no longer calls the retired versions."""

    @property
    def end(self) -> SupportEnd:
        version = f"API versions before {self.oldest}"
        return SupportEnd(product=self.api, version=version, day=self.day)

    def affects(self, sdk_version: str) -> bool:
        return numbers_of(sdk_version) < numbers_of(self.sdk_version)


RETIREMENTS = (
    Retirement(
        api="Microsoft.KeyVault",
        oldest="2026-02-01",
        day=date(2027, 2, 27),
        kubernetes="AKS",
        sdk="pulumi-azure",
        sdk_version="6.40.1",
    ),
)


def numbers_of(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def kubernetes_end(service: str, version: str) -> SupportEnd | None:
    """Returns None if the date is not known, as do the functions below."""
    branch = branch_of(version)
    day = KUBERNETES[service].get(branch)
    return SupportEnd(product=service, version=branch, day=day) if day else None


def image_end(name: str, tag: str) -> SupportEnd | None:
    branch = branch_of(tag)
    day = IMAGES.get(name, {}).get(branch)
    return SupportEnd(product=name, version=branch, day=day) if day else None


def clickhouse_end(version: str) -> SupportEnd | None:
    """ClickHouse publishes a rule instead of dates: it supports its three newest monthly releases,
    and those of March and August for a year."""
    branch = branch_of(version)
    if not re.fullmatch(r"\d\d\.([1-9]|1[0-2])", branch):
        return None
    year, month = map(int, branch.split("."))
    months = LTS_SUPPORT_MONTHS if month in LTS_MONTHS else MONTHLY_SUPPORT_MONTHS
    years, month_index = divmod(month - 1 + months, 12)
    day = date(2000 + year + years, month_index + 1, RELEASE_DAY)
    return SupportEnd(product="ClickHouse", version=branch, day=day, is_estimate=True)


def branch_of(version: str) -> str:
    """The first two numbers; empty for a tag that is not a version."""
    found = re.match(r"v?(\d+\.\d+)", version)
    return found[1] if found else ""
