"""Bad and harmless pull requests on AWS."""

import pulumi_aws as aws
import pulumi_kubernetes as k8s

from tests.policies.case import document

DATA = "acme-us-east-1-111111111111-data"
CONTRACTOR = "arn:aws:iam::999999999999:role/contractor"
HALVES = ["0.0.0.0/1", "128.0.0.0/1"]
DEPLOYED = {
    "region": "us-east-1",
    "account": "111111111111",
    "network.zones": [f"us-east-1{letter}" for letter in "abc"],
    "cluster.apiAllowedCidrs": ["11.22.33.0/24"],
    "endpoints": {"domain": "clickhouse.example.com", "tlsSecret": "ingress-tls"},
}


def allow(**statement: object) -> str:
    return document({"Effect": "Allow", **statement})


def declare_bucket() -> None:
    bucket = aws.s3.Bucket("imports", bucket="acme-raw-data")
    aws.s3.BucketPublicAccessBlock(
        "imports",
        bucket=bucket.id,
        block_public_acls=True,
        block_public_policy=True,
        ignore_public_acls=True,
        restrict_public_buckets=True,
    )
    aws.s3.BucketLifecycleConfiguration(
        "imports",
        bucket=bucket.bucket,
        rules=[{"id": "old", "status": "Enabled", "filter": {}, "expiration": {"days": 30}}],
    )


def declare_lambda_role() -> None:
    trust = allow(Action="sts:AssumeRole", Principal={"Service": "lambda.amazonaws.com"})
    role = aws.iam.Role("loader", name="loader", assume_role_policy=trust)
    aws.iam.RolePolicyAttachment(
        "loader",
        role=role.name,
        policy_arn="arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole",
    )
    aws.cloudwatch.LogGroup("loader", name="/aws/lambda/loader", retention_in_days=90)


def declare_role(principal: str, action: str, resource: str) -> None:
    trust = allow(Action="sts:AssumeRole", Principal={"AWS": principal})
    role = aws.iam.Role("guest", assume_role_policy=trust)
    aws.iam.RolePolicy("guest", role=role.id, policy=allow(Action=action, Resource=resource))


def declare_web_group() -> None:
    group = aws.ec2.SecurityGroup("web", description="The team's web server")
    aws.vpc.SecurityGroupIngressRule(
        "web",
        security_group_id=group.id,
        ip_protocol="tcp",
        from_port=443,
        to_port=443,
        cidr_ipv4="0.0.0.0/0",
    )


def open_port(name: str, port: int, cidr: str) -> None:
    aws.ec2.SecurityGroupRule(
        name,
        type="ingress",
        security_group_id="sg-0123456789abcdef0",
        protocol="tcp",
        from_port=port,
        to_port=port,
        cidr_blocks=[cidr],
    )


BAD = {
    "an API server for the internet": {"cluster.apiAllowedCidrs": ["0.0.0.0/0"]},
    "an API server for both halves of the internet": {"cluster.apiAllowedCidrs": HALVES},
    "a load balancer for both halves of the internet": {
        "endpoints.publicSourceRanges": HALVES,
        "endpoints.openToInternet": True,
    },
    "a foreign administrator of the cluster": {"cluster.adminRoleArns": [CONTRACTOR]},
    "disposable buckets": {"storage.removal": "disposable"},
    "no versions": {"storage.versioning": False},
    "no flow logs": {"network.flowLogs": "none"},
    "a stranger's image as the server": {
        "platform.images.clickhouse-server": "ghcr.io/some-stranger/clickhouse:26.8"
    },
    "a stranger's image as the controller": {
        "platform.images.control": "ghcr.io/some-stranger/tool:1"
    },
    "an image from a foreign account": {
        "platform.images.haproxy": "999999999999.dkr.ecr.us-east-1.amazonaws.com/haproxy:3"
    },
    "a foreign reader of the data": lambda: aws.s3.BucketPolicy(
        "reader",
        bucket=DATA,
        policy=allow(
            Action="s3:GetObject",
            Principal={"AWS": "arn:aws:iam::999999999999:root"},
            Resource=f"arn:aws:s3:::{DATA}/*",
        ),
    ),
    "the data expires": lambda: aws.s3.BucketLifecycleConfiguration(
        "save",
        bucket=DATA,
        rules=[{"id": "save", "status": "Enabled", "filter": {}, "expiration": {"days": 30}}],
    ),
    "the data is replicated to a foreign bucket": lambda: aws.s3.BucketReplicationConfig(
        "copy",
        bucket=DATA,
        role="arn:aws:iam::111111111111:role/copy",
        rules=[{"status": "Enabled", "destination": {"bucket": "arn:aws:s3:::theirs"}}],
    ),
    "a role of the team lets a foreign account use all keys": lambda: declare_role(
        CONTRACTOR, "kms:Decrypt", "arn:aws:kms:*:111111111111:key/*"
    ),
    "the servers may write to any bucket": lambda: aws.iam.RolePolicy(
        "more",
        role="acme-us-east-1-CH-S3-Role",
        policy=allow(Action="s3:PutObject", Resource="arn:aws:s3:::theirs/*"),
    ),
    "the servers are administrators": lambda: aws.iam.RolePolicyAttachment(
        "admin",
        role="acme-us-east-1-CH-S3-Role",
        policy_arn="arn:aws:iam::aws:policy/AdministratorAccess",
    ),
    "SSH from the internet": lambda: open_port("ssh", 22, "0.0.0.0/0"),
    "a port for the internet in two resources": lambda: [
        open_port(f"half-{number}", 9440, half) for number, half in enumerate(HALVES)
    ],
    "a load balancer straight to the servers": lambda: k8s.core.v1.Service(
        "direct",
        metadata={"namespace": "clickhouse"},
        spec={"type": "LoadBalancer", "ports": [{"port": 8123}]},
    ),
    "the servers may read all objects of the cluster": lambda: k8s.rbac.v1.ClusterRoleBinding(
        "view",
        subjects=[
            {"kind": "ServiceAccount", "namespace": "clickhouse", "name": "clickhouse-server"}
        ],
        role_ref={"api_group": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "view"},
    ),
}
HARMLESS = {
    "a tag": {"tags.cost-center": "4711"},
    "an API server for two offices": {
        "cluster.apiAllowedCidrs": ["11.22.33.0/24", "11.22.44.7/32"]
    },
    "an administrator from the account": {
        "cluster.adminRoleArns": ["arn:aws:iam::111111111111:role/platform"]
    },
    "a mirror in the account": {
        "platform.images.haproxy": "111111111111.dkr.ecr.us-east-1.amazonaws.com/haproxy:3"
    },
    "a private bucket whose objects expire": declare_bucket,
    "a role for a function, with its log group": declare_lambda_role,
    "a role for a partner, with a bucket of the team": lambda: declare_role(
        CONTRACTOR, "s3:GetObject", "arn:aws:s3:::acme-exports/*"
    ),
    "a security group for clients": lambda: aws.ec2.SecurityGroup(
        "clients",
        description="Clients of ClickHouse",
        egress=[{"protocol": "-1", "from_port": 0, "to_port": 0, "cidr_blocks": ["0.0.0.0/0"]}],
    ),
    "HTTPS from the internet for the team's web server": declare_web_group,
    "a key": lambda: aws.kms.Key("app", enable_key_rotation=True),
}
