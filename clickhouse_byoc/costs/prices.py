"""Prices of the clouds, and the operator's fee."""

from __future__ import annotations

from datetime import date
from pathlib import Path

import yaml
from pydantic import BaseModel, ConfigDict, Field, ValidationError
from pydantic.alias_generators import to_camel

from clickhouse_byoc.errors import InvalidRequestError

OWN_FILE = Path(__file__).with_name("prices.yaml")
HOURS_PER_MONTH = 730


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
    """With what a deployment costs before it has services."""

    cluster_hour: float = Field(default=0, ge=0)
    zone_hour: float = Field(default=0, ge=0)


class CloudPrices(CloudRates):
    as_of: date
    region: str
    sources: tuple[str, ...]
    regions: dict[str, CloudRates] = {}


class Prices(Section):
    clouds: dict[str, CloudPrices]
    fee: Rates = Rates()

    def rates(self, cloud: str, region: str) -> CloudRates | None:
        """None if there are no prices for the cloud."""
        prices = self.clouds.get(cloud)
        return None if prices is None else prices.regions.get(region, prices)


def read_prices(file: Path | None = None) -> Prices:
    """The product's own list prices without a file. Raises InvalidRequestError."""
    file = file or OWN_FILE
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
