"""The second day on AWS."""

import io
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlsplit

from clickhouse_byoc.local.aws.failures import failure
from tests.access_proof import record, scenario
from tests.genuine_tools.aws_proxy import Handler, aws_proxy
from tests.genuine_tools.aws_runs import behind_proxy
from tests.local.aws.cloud import started_local_aws
from tests.second_day.site import PROGRAM, REFUSAL, Refusals, Site

WRITES = re.compile(r"Create|Put|Tag|Untag|Update|Modify|Replace|Enable")
NAMED = re.compile(rb'(?:Id(?:\.1)?|Name|Arn)(?:=|":")([^&"]+)')
CHANGES = {
    "tags": {"team": "platform"},
    "retention.backupDays": 120,
    "storage.onlyFromVpc": True,
    "endpoints.hostedZoneId": "Z0123456789ABCDEFGHIK",
    "endpoints.privateLink.acceptanceRequired": False,
    "cluster.version": "1.34",
}


def refusing(refusals: Refusals, aws_url: str) -> type[Handler]:
    class Refusing(Handler):
        def do_GET(self) -> None:  # noqa: N802
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            path = urlsplit(self.path)._replace(scheme="", netloc="").geturl()
            service = self.headers["Authorization"].split("/")[3]
            query = re.search(rb"Action=(\w+)", body)
            action = query[1].decode() if query else self.headers.get("X-Amz-Target", "")
            action = action.rpartition(".")[2]
            is_write = WRITES.match(action) if action else self.command not in ("GET", "HEAD")
            names = NAMED.findall(body)[:1]
            if is_write and refusals.refuses(self.command, path, action, *names):
                kind = {"CONTENT_TYPE": self.headers.get("Content-Type", "")}
                if path.startswith("/v20180820/"):  # S3 Control wraps its errors as IAM does
                    kind["CONTENT_TYPE"] = "application/x-www-form-urlencoded"
                answer = failure(kind, service, 400, "Refused", REFUSAL)
                self.send_response_only(answer.status_code)
                for header in answer.headers:
                    self.send_header(*header)
                self.end_headers()
                self.wfile.write(answer.data)
                return
            self.rfile = io.BytesIO(body)
            self.path = self.path if self.path.startswith("http") else aws_url + path
            super().do_GET()

        do_DELETE = do_HEAD = do_POST = do_PUT = do_GET  # noqa: N815 - names of the base class

    return Refusing


@contextmanager
def site(folder: Path, cli: Path) -> Iterator[Site]:
    with started_local_aws(folder) as aws, aws_proxy(aws) as proxy:
        refusals, world = Refusals(), record.new_world(aws, folder, cli)
        proxy.RequestHandlerClass = refusing(refusals, aws.url)
        behind_proxy(world.customer, proxy)
        world.customer.env["AWS_ENDPOINT_URL"] = f"http://127.0.0.1:{proxy.server_port}"
        world.customer.env["AWS_ENDPOINT_URL_S3_CONTROL"] = aws.url
        world.customer.write(PROGRAM.format(module="tests.access_proof.program"))
        document = scenario.deployment(world.around)
        del document["access"]["roleArn"]
        document["cluster"]["autoscaling"] = "cluster-autoscaler"
        hub = {"transitGatewayId": world.around.transit_gateway}
        document["network"]["hub"] = hub | {"acceptShareArn": world.around.share_arn}
        document["network"]["egress"] = "hub"
        eks, cluster = aws.client("eks"), {"clusterName": scenario.SCOPE.cluster_name}

        def groups() -> list[dict]:
            names = eks.list_nodegroups(**cluster)["nodegroups"]
            return [eks.describe_nodegroup(**cluster, nodegroupName=n)["nodegroup"] for n in names]

        def grow() -> None:
            for each in groups():
                eks.update_nodegroup_config(
                    **cluster, nodegroupName=each["nodegroupName"], scalingConfig={"desiredSize": 2}
                )

        def pools() -> dict[str, tuple[int, ...]]:
            def total(pool: str, size: str) -> int:
                own = (each for each in groups() if pool in each["nodegroupName"])
                return sum(each["scalingConfig"][size] for each in own)

            sizes = ("minSize", "desiredSize", "maxSize")
            return {p: tuple(total(p, size) for size in sizes) for p in ("system", "workload")}

        def check_values() -> None:
            assert {(g["version"], g["tags"]["team"]) for g in groups()} == {("1.34", "platform")}
            bucket = scenario.SCOPE.bucket_name(record.BucketPurpose.BACKUP)
            tags = aws.client("s3").get_bucket_tagging(Bucket=bucket)["TagSet"]
            assert {"Key": "team", "Value": "platform"} in tags
            rules = aws.client("s3").get_bucket_lifecycle_configuration(Bucket=bucket)["Rules"]
            assert 120 in [rule.get("Expiration", {}).get("Days") for rule in rules]

        yield Site(
            project=world.customer,
            document=document,
            refusals=refusals,
            changes=CHANGES,
            additions={  # the region has no fourth zone; test_plans.py adds one
                "network.interfaceEndpoints": ["sts", "ecr.api", "ecr.dkr"],
                "storage.spareIdentities": 11,
            },
            grow=grow,
            pools=pools,
            check_values=check_values,
        )
