"""A deployment on a local Google Cloud, by the genuine engine and the genuine provider. An operator
has only the permissions of its phase."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

from clickhouse_byoc.infra.gcp.google import Google
from clickhouse_byoc.infra.gcp.leftovers import scan
from clickhouse_byoc.infra.gcp.taking_down import with_account
from clickhouse_byoc.infra.orphans.scan import Scan
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.gcp.environment import environment
from clickhouse_byoc.local.gcp.settings import Settings
from tests.access_proof.scenario import stack_config
from tests.genuine_tools.google_proxy import GoogleProxy, google_proxy
from tests.genuine_tools.plugins import use_genuine_provider
from tests.infra.config.documents import Document, changed
from tests.local.plugins.project import Project, new_project
from tests.shapes import gcp_account
from tests.shapes.gcp_life import ROOT, Session, config_of, prepare

PROGRAM = """
    from tests.infra.gcp.layers_program import build

    build()
"""
AT_ONCE = ("--yes", "--skip-preview", "--diff", "--parallel=64")


@dataclass(kw_only=True)
class GcpDeployment:
    project: Project
    proxy: GoogleProxy
    document: Document
    of_the_owner: list[dict]

    def configure(self, document: Document) -> None:
        self.document = document
        self.project.configure(stack_config(document))

    def run(self, *command: str) -> str:
        return self.project.run(*command).check()

    def up(self) -> str:
        return self.run("up", *AT_ONCE)

    def expect_no_changes(self) -> None:
        """The program matches what the provider reads from the cloud."""
        self.run("preview", "--refresh", "--diff", "--parallel=64", "--expect-no-changes")

    def destroy(self) -> Scan:
        """Returns what is left."""
        config = with_account(config_of(self.document))
        if account := config.access.service_account:
            self.configure(changed("access.serviceAccount", account, self.document))
        self.project.destroy("--diff", "--parallel=64", "--run-program").check()
        google = Google(Session(self.proxy.cloud), environment(ROOT, config.project, config.region))
        return scan(config, google, self.of_the_owner)


@contextmanager
def gcp_deployment(given: Document, folder: Path, cli: Path) -> Iterator[GcpDeployment]:
    """Nothing is applied yet."""
    document = gcp_account.brought(given)
    cloud = Cloud(Settings(project=document["project"], operations_take=timedelta(milliseconds=20)))
    of_the_owner = prepare(cloud, document)
    with google_proxy(cloud, folder) as proxy:
        project = new_project(folder, cli)
        use_genuine_provider(project, "gcp")
        project.env = proxy.env | {"no_grpc_proxy": "127.0.0.1,localhost"}
        project.write(PROGRAM)
        made = GcpDeployment(
            project=project, proxy=proxy, document=document, of_the_owner=of_the_owner
        )
        made.configure(document)
        project.init()
        yield made
