"""Prices of the clouds, and the operator's fee."""

from __future__ import annotations

from datetime import date
from pathlib import Path

import yaml
from pydantic import BaseModel, ConfigDict, Field, ValidationError
from pydantic.alias_generators import to_camel

from clickhouse_byoc.contract.volume import IOPS_BY_THROUGHPUT, STANDARD_IOPS, STANDARD_MIB_S
from clickhouse_byoc.errors import InvalidRequestError

OWN_FILE = Path(__file__).with_name("prices.yaml")
HOURS_PER_MONTH = 730
LISTED_IF_ABSENT = (
    *("volume_gib_month", "volume_mib_s_month", "volume_iops_month"),
    *("million_writes", "million_reads", "zone_traffic_gib"),
    *("backup_copy_gib_month", "region_traffic_gib"),
)
"""Price files for earlier releases lack them, which must not make these items free."""


class Section(BaseModel):
    model_config = ConfigDict(
        frozen=True, extra="forbid", alias_generator=to_camel, populate_by_name=True
    )


class Rates(Section):
    """In USD. Storage is priced by month, as clouds do."""

    memory_gib_hour: float = Field(default=0, ge=0)
    data_gib_month: float = Field(default=0, ge=0)
    backup_gib_month: float = Field(default=0, ge=0)

    @property
    def data_gib_hour(self) -> float:
        return self.data_gib_month / HOURS_PER_MONTH

    @property
    def backup_gib_hour(self) -> float:
        return self.backup_gib_month / HOURS_PER_MONTH


class CloudRates(Rates):
    """With what only the cloud charges."""

    cluster_hour: float = Field(default=0, ge=0)
    zone_hour: float = Field(default=0, ge=0)
    volume_gib_month: float = Field(default=0, ge=0)
    volume_mib_s_month: float = Field(default=0, ge=0)
    volume_iops_month: float = Field(default=0, ge=0)
    """Both for what exceeds the standard storage class."""
    million_writes: float = Field(default=0, ge=0)
    million_reads: float = Field(default=0, ge=0)
    zone_traffic_gib: float = Field(default=0, ge=0)
    backup_copy_gib_month: float = Field(default=0, ge=0)
    region_traffic_gib: float = Field(default=0, ge=0)
    """Both for copies of backups in another region."""

    def volume_month(self, size_gib: float, fast_mib_s: int | None) -> float:
        usd = size_gib * self.volume_gib_month
        if fast_mib_s is not None:
            usd += (fast_mib_s - STANDARD_MIB_S) * self.volume_mib_s_month
            usd += (IOPS_BY_THROUGHPUT[fast_mib_s] - STANDARD_IOPS) * self.volume_iops_month
        return usd


class CloudPrices(CloudRates):
    as_of: date
    region: str
    sources: tuple[str, ...]
    regions: dict[str, CloudRates] = {}


class Prices(Section):
    clouds: dict[str, CloudPrices]
    fee: Rates = Rates()

    def rates(self, cloud: str, region: str) -> CloudRates | None:
        """Returns None if there are no prices for the cloud."""
        prices = self.clouds.get(cloud)
        return None if prices is None else prices.regions.get(region, prices)


def read_prices(file: Path | None = None) -> Prices:
    """Returns the built-in list prices if no file is given. Raises InvalidRequestError."""
    listed = parse_prices(OWN_FILE)
    if file is None:
        return listed
    own = parse_prices(file)
    clouds = {}
    for name, prices in own.clouds.items():
        cloud = with_absent_rates(prices, listed.clouds.get(name, prices))
        regions = {key: with_absent_rates(each, cloud) for key, each in prices.regions.items()}
        clouds[name] = cloud.model_copy(update={"regions": regions})
    return own.model_copy(update={"clouds": clouds})


def with_absent_rates[AnyRates: CloudRates](rates: AnyRates, fallback: CloudRates) -> AnyRates:
    absent = (name for name in LISTED_IF_ABSENT if name not in rates.model_fields_set)
    return rates.model_copy(update={name: getattr(fallback, name) for name in absent})


def parse_prices(file: Path) -> Prices:
    try:
        return Prices.model_validate(yaml.safe_load(file.read_text(encoding="utf-8-sig")))
    except OSError as error:
        raise InvalidRequestError(f"Cannot read {file}: {error.strerror}.") from error
    except (yaml.YAMLError, UnicodeDecodeError) as error:
        raise InvalidRequestError(f"{file} is not valid YAML: {error}") from error
    except ValidationError as error:
        lines = [
            f"{'.'.join(map(str, each['loc']))}: {each['msg']}"
            for each in error.errors(include_input=False)
        ]
        raise InvalidRequestError("\n  ".join([f"{file} is not valid.", *lines])) from None
