"""Services report the host name under which clients outside the cluster connect."""

from tests.controller.stage import PRIMARY, Stage


def outer_host(**facts: str) -> str | None:
    made = Stage()
    made.kube.documents["ConfigMap", "byoc-system", "deployment"]["data"].update(facts)
    made.warehouse_with(main=PRIMARY).run_until_running("main")
    found = {each["name"]: each for each in made.status("main")["endpoints"]}
    assert "http" in found
    if "ingress-https" not in found:
        return None
    assert (found["ingress-https"]["port"], found["ingress-native-tls"]["port"]) == (8443, 9440)
    host: str = found["ingress-https"]["host"]
    return host


def test_every_service_has_a_name_and_single_ones_another() -> None:
    pattern = "{service}.db.example.com"
    assert outer_host(host_pattern=pattern) == "main.db.example.com"
    own = '{"clickhouse/lake-main": "main.example.com"}'
    assert outer_host(host_pattern=pattern, service_hosts=own) == "main.example.com"


def test_without_an_ingress_there_is_none() -> None:
    assert outer_host() is None
