"""Metrics of services with the names and labels of ClickHouse Cloud."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from uuid import UUID

from clickhouse_byoc.telemetry.service_samples import ServiceSamples, labels

INFO = "ClickHouse_ServiceInfo"


@dataclass(frozen=True, kw_only=True)
class ServiceLabels:
    organization_id: UUID
    service_id: UUID
    name: str
    state: str
    version: str

    @property
    def text(self) -> str:
        return labels(
            clickhouse_org=str(self.organization_id),
            clickhouse_service=str(self.service_id),
            clickhouse_service_name=self.name,
        )

    def info(self, *, complete: bool) -> str:
        more = labels(
            clickhouse_cluster_status=self.state,
            clickhouse_version=self.version,
            scrape="full" if complete else "partial",
        )
        return f"{INFO}{{{self.text},{more}}} 1"


class Exposition(ServiceSamples):
    def add_info(self, services: Iterable[ServiceLabels], *, complete: bool) -> None:
        self.add_lines(INFO, [each.info(complete=complete) for each in services])

    def add(self, text: str, services: Mapping[tuple[str, str], ServiceLabels]) -> None:
        """Services are found by their warehouse and name; others are left out."""
        prefixes = {names: each.text for names, each in services.items()}
        self.add_from(text, lambda *names: prefixes.get(names))
