"""The wizards by cloud. The first one is shown first."""

from clickhouse_byoc.common.clouds import CloudPart, import_cloud
from clickhouse_byoc.server.console.wizard.questions import Wizard

WIZARDS: dict[str, Wizard] = {
    cloud.value: import_cloud(cloud, CloudPart.WIZARD).WIZARD for cloud in CloudPart.WIZARD.clouds
}
