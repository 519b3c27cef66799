"""The MySQL interface is turned on and off in running replicas."""

import base64
from xml.etree import ElementTree

from clickhouse_byoc.contract.names import SERVICE_LABEL
from tests.controller.stage import PRIMARY, Stage


def listening(stage: Stage) -> set[str | None]:
    files = stage.kube.list("ConfigMap", "clickhouse", {SERVICE_LABEL: "main"})
    return {
        ElementTree.fromstring(each["data"]["config.xml"]).findtext("mysql_port") for each in files
    }


def routed(stage: Stage) -> list[int]:
    return [
        each["port"]
        for each in stage.kube.find("Service", "clickhouse", "lake-main")["spec"]["ports"]
    ]


def users(stage: Stage) -> list[str]:
    data = stage.kube.find("Secret", "clickhouse", "lake-server-passwords")["data"]
    return [each.tag for each in ElementTree.fromstring(base64.b64decode(data["one.xml"]))[0]]


def test_no_replica_is_replaced() -> None:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")
    replicas, off = stage.serving("main"), (listening(stage), routed(stage), users(stage))
    assert off == ({None}, [8123, 9000], ["default", "byoc_operator"])

    stage.edit("main", mysql=True)
    stage.run_until_running("main")
    assert (listening(stage), routed(stage)) == ({"9004"}, [8123, 9000, 9004])
    assert "mysql4main" in users(stage)

    stage.edit("main", mysql=None)
    stage.run_until_running("main")
    assert (listening(stage), routed(stage), users(stage)) == off
    assert stage.serving("main") == replicas
