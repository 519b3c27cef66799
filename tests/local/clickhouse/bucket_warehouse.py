"""A warehouse in object storage, to which a test adds replicas with the product's configuration."""

from __future__ import annotations

import contextlib
import logging
import re
import secrets
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import boto3
from moto.server import ThreadedMotoServer

from clickhouse_byoc.clouds.aws.data_bucket import S3Bucket
from clickhouse_byoc.clouds.aws.servers import s3_servers
from clickhouse_byoc.contract.model import Deployment, Service, Warehouse
from clickhouse_byoc.controller.clickhouse.databases.sql_databases import SqlDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import HttpSql
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.data_keys.opener import write_keys
from clickhouse_byoc.local.clickhouse.engine import Engine
from clickhouse_byoc.warehouses.manifests.replica import config_files
from clickhouse_byoc.warehouses.server.data_keys import KEYS_FILE, KEYS_FOLDER
from clickhouse_byoc.warehouses.server.passwords import users_file
from tests.control.warehouses.samples import DEPLOYMENT, MAIN
from tests.local.clickhouse.documents import SECRETS, write_keeper
from tests.local.clickhouse.processes import OPERATOR_PASSWORD, Keeper, Server, ended_afterwards
from tests.local.clickhouse.product_warehouse import PASSWORDS
from tests.waiting import wait_for

REGION = "eu-central-1"
CREDENTIALS = {"AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": "testing"}
OPERATOR = Login(user="byoc_operator", password=OPERATOR_PASSWORD)
DATABASES = SqlDatabases(HttpSql())
KEEPER_HOST = 170


@dataclass(kw_only=True)
class BucketWarehouse:
    engine: Engine
    network: str
    folder: Path
    deployment: Deployment
    warehouse: Warehouse
    keeper: Keeper
    s3: Any
    servers: dict[str, Server] = field(default_factory=dict)

    def define(self, rid: str, service: Service = MAIN) -> Server:
        """Its configuration and an empty volume. It is not started."""
        folder, address = self.folder / rid, f"{self.network}.{KEEPER_HOST + 1 + len(self.servers)}"
        (folder / "users.d").mkdir(parents=True)
        (folder / "users.d" / "passwords.xml").write_text(users_file(PASSWORDS, several=False))
        self.volume(rid).mkdir()
        for name, text in config_files(self.deployment, self.warehouse, service, rid).items():
            text = text.replace("/var/lib/clickhouse/", f"{self.volume(rid)}/")
            text = text.replace(service.host(rid), address).replace(KEYS_FOLDER, str(self.folder))
            text = re.sub("<host>.*</host>", f"<host>{self.keeper.address}</host>", text)
            (folder / name).write_text(text)
        self.servers[rid] = Server(
            program=self.engine.server,
            config_file=folder / "config.xml",
            address=address,
            env=SECRETS | CREDENTIALS | {"NAMED_COLLECTIONS_KEY": "5a" * 32},
            rid=rid,
        )
        return self.servers[rid]

    def join(self, server: Server, *others: Server) -> None:
        """As the controller does with a replica that has started."""
        DATABASES.join(OPERATOR, self.warehouse, peer(server), [peer(each) for each in others])

    def volume(self, rid: str) -> Path:
        return self.folder / rid / "data"

    @property
    def bucket(self) -> S3Bucket:
        return S3Bucket(name=self.deployment.data_bucket, client=self.s3)

    def objects(self, prefix: str = "") -> dict[str, int]:
        """Sizes by key."""
        pages = self.s3.get_paginator("list_objects_v2").paginate(
            Bucket=self.deployment.data_bucket, Prefix=prefix
        )
        return {each["Key"]: each["Size"] for page in pages for each in page.get("Contents", ())}


def peer(server: Server) -> Peer:
    return Peer(rid=server.rid, service="main", address=server.address)


@contextlib.contextmanager
def bucket_warehouse(
    engine: Engine, network: str, folder: Path, warehouse: Warehouse
) -> Iterator[BucketWarehouse]:
    """A bucket and one Keeper, without replicas."""
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    moto = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
    moto.start()
    url = f"http://127.0.0.1:{moto.get_host_and_port()[1]}"
    s3 = boto3.client(
        "s3",
        endpoint_url=url,
        region_name=REGION,
        aws_access_key_id="testing",
        aws_secret_access_key="testing",
    )
    bucket = f"data-{secrets.token_hex(4)}"  # all servers of moto in a process share their buckets
    s3.create_bucket(Bucket=bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
    host = f"{network}.{KEEPER_HOST}"
    keeper = Keeper(
        program=engine.keeper,
        config_file=write_keeper(folder / "keeper", [host]),
        address=host,
        env={"KEEPER_SERVER_ID": "1"},
    )
    write_keys({1: bytes(range(32))}, folder / KEYS_FILE)
    made = BucketWarehouse(
        engine=engine,
        network=network,
        folder=folder,
        deployment=replace(
            DEPLOYMENT,
            data_bucket=bucket,
            backup_bucket=bucket,
            server_cloud=s3_servers(REGION, url),
        ),
        warehouse=warehouse,
        keeper=keeper,
        s3=s3,
    )
    try:
        with ended_afterwards(keeper):
            keeper.spawn()
            wait_for(keeper.state, within_s=120, what="Keeper serves")
            yield made
    finally:
        for server in made.servers.values():
            server.kill()
        moto.stop()
