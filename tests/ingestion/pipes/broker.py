"""A genuine Kafka broker, with a listener for each kind of authentication."""

from __future__ import annotations

import contextlib
import socket
import subprocess
import uuid
from base64 import urlsafe_b64encode
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.local.pki import Authority
from tests.programs import program
from tests.waiting import wait_for

PLAINTEXT, CONTROLLER, SASL_TLS, MUTUAL_TLS = 19092, 19093, 19094, 19095
USER, PASSWORD = "loader", "kafka-sesame-4711"
PARTITIONS = 4
MODULES = "org.apache.kafka.common.security"
SETTINGS = """
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@{host}:{controller}
controller.listener.names=CONTROLLER
inter.broker.listener.name=OPEN
listeners=OPEN://{host}:{plain},CONTROLLER://{host}:{controller},\
SASL://{host}:{sasl},MUTUAL://{host}:{mutual}
listener.security.protocol.map=OPEN:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_SSL,MUTUAL:SSL
listener.name.mutual.ssl.client.auth=required
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
listener.name.sasl.plain.sasl.jaas.config={modules}.plain.PlainLoginModule required \
user_{user}="{password}";
listener.name.sasl.scram-sha-512.sasl.jaas.config={modules}.scram.ScramLoginModule required;
ssl.keystore.type=PEM
ssl.keystore.location={folder}/server.pem
ssl.truststore.type=PEM
ssl.truststore.location={folder}/authority.pem
log.dirs={folder}/data
num.partitions={partitions}
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
log.cleaner.dedupe.buffer.size=4000000
log.index.size.max.bytes=100000
"""


@dataclass(frozen=True, kw_only=True)
class Broker:
    host: str
    authority: Authority

    def address(self, port: int = PLAINTEXT) -> str:
        return f"{self.host}:{port}"


@contextlib.contextmanager
def running_broker(host: str, folder: Path) -> Iterator[Broker]:
    authority = Authority.create()
    certificate, key = authority.issue_server("broker", [host])
    (folder / "server.pem").write_text(key + certificate)
    (folder / "authority.pem").write_text(authority.certificate_pem)
    settings = folder / "server.properties"
    ports = {"plain": PLAINTEXT, "controller": CONTROLLER, "sasl": SASL_TLS, "mutual": MUTUAL_TLS}
    login = {"user": USER, "password": PASSWORD, "modules": MODULES}
    settings.write_text(
        SETTINGS.format(host=host, folder=folder, partitions=PARTITIONS, **ports, **login)
    )
    jars = Path(program("kafka")).parent
    java = [program("java"), "-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    java += ["-Djava.net.preferIPv4Stack=true", "-cp", f"{jars}/*"]
    cluster = urlsafe_b64encode(uuid.UUID(int=1 << 100).bytes).decode().rstrip("=")
    scram = f"SCRAM-SHA-512=[name={USER},password={PASSWORD}]"
    formatting = ["format", "-t", cluster, "-c", str(settings), "--add-scram", scram]
    log_file = folder / "broker.log"
    with log_file.open("wb") as log:
        storage = [*java, "kafka.tools.StorageTool", *formatting]
        assert not subprocess.call(storage, stdout=log, stderr=log), log_file.read_text()
        process = subprocess.Popen([*java, "kafka.Kafka", str(settings)], stdout=log, stderr=log)

    def listens() -> bool:
        assert process.poll() is None, log_file.read_text()[-3000:]
        with socket.socket() as probe:
            return probe.connect_ex((host, PLAINTEXT)) == 0

    try:
        wait_for(listens, within_s=30, what="the broker listens")
        yield Broker(host=host, authority=authority)
    finally:
        process.kill()
        process.wait()
