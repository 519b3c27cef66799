"""Commands beside the code that declares a service, against the genuine API server."""

import pytest
import yaml

from clickhouse_byoc.contract.declared.record import DECLARED, record_text
from clickhouse_byoc.contract.schemas.records import plain
from clickhouse_byoc.contract.users import UserStatus
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE
from clickhouse_byoc.operations.kubeconfig import cluster_from_text
from clickhouse_byoc.operations.services.users import Users
from clickhouse_byoc.operations.services.view import service_view
from tests.cli.play import SPACE, play
from tests.controller.stage import PRIMARY

__all__ = ["play"]
pytestmark = [pytest.mark.cluster]


def test_a_command_names_the_declared_key_and_reapply_takes_it_back(play, byoc, kube_api):
    cluster = cluster_from_text(kube_api.kubeconfig.read_text(), "test")
    play.make(WAREHOUSE, "lake", {})
    play.make(SERVICE, "writer", PRIMARY | {"replicas": 3})
    record = {"metadata": {"annotations": {DECLARED: record_text({"replicas": 3})}}}
    cluster.patch(SERVICE, "writer", SPACE, record)
    assert "declares" not in byoc("service", "settings", "writer", "max_threads=4").ok().err
    scaled = byoc("service", "scale", "writer", "--replicas", "4", "--no-wait").ok()
    assert "The code of the deployment declares replicas: 3." in scaled.err
    [exported] = yaml.safe_load(byoc("warehouse", "export", "lake").ok().out)[0]["services"]
    assert (exported["replicas"], exported["settings"]) == (4, {"max_threads": 4})

    assert (
        byoc("warehouse", "reapply", "--dry-run").ok().out == "service writer: replicas: 4 -> 3\n"
    )
    assert byoc("warehouse", "reapply").code == 2, "it asks first"
    assert cluster.get(SERVICE, "writer", SPACE)["spec"]["replicas"] == 4
    byoc("warehouse", "reapply", "lake", "--yes").ok()
    spec = cluster.get(SERVICE, "writer", SPACE)["spec"]
    assert (spec["replicas"], spec["settings"]) == (3, {"max_threads": 4})
    assert "nothing to take back" in byoc("warehouse", "reapply").ok().err


def test_the_password_of_a_declared_user_is_read_from_its_secret_and_kept_there(
    play, byoc, kube_api
):
    cluster = cluster_from_text(kube_api.kubeconfig.read_text(), "test")
    play.make(WAREHOUSE, "lake", {"users": {"app": {"access": "admin"}}})
    play.make(SERVICE, "writer", PRIMARY)
    seen = [UserStatus(name="app", secret="lake.user.app"), UserStatus(name="b", secret="own")]
    play.report(WAREHOUSE, "lake", {"users": plain(tuple(seen))})
    assert "No Secret has the password" in byoc("user", "password", "writer", "app").err
    users = Users(cluster=cluster, view=service_view(cluster.get(SERVICE, "writer", SPACE)))
    for password in ("first", "second"):
        users.store_password("app", password)
        assert byoc("user", "password", "writer", "app").ok().out == f"{password}\n"
    with pytest.raises(OperationError, match="follows the Secret own"):
        users.store_password("b", "third")
    exported = byoc("warehouse", "export", "lake").ok()
    assert yaml.safe_load(exported.out)[0]["users"] == [{"name": "app", "access": "admin"}]
    assert "the others are unknown" in exported.err
