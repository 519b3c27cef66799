"""The wizards by cloud. The first one is shown first."""

from __future__ import annotations

from clickhouse_byoc.server.console.wizard.aws.wizard import WIZARD as AWS
from clickhouse_byoc.server.console.wizard.gcp.wizard import WIZARD as GCP

WIZARDS = {"aws": AWS, "gcp": GCP}
