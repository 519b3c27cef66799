"""A deployment on AWS with your provider, VPC, key and DNS zone."""

from ipaddress import IPv4Network

import pulumi
import pulumi_aws

from clickhouse_byoc.aws import (
    Deployment,
    DeploymentArgs,
    Network,
    NetworkArgs,
    Scope,
    Service,
    ServiceArgs,
    Tags,
    Warehouse,
    WarehouseArgs,
)

REGION = "us-east-1"
ZONES = ("us-east-1a", "us-east-1b", "us-east-1c")
CIDR = IPv4Network("10.20.0.0/16")
DOMAIN = "clickhouse.example.com"

config = pulumi.Config()
account = config.require("account")

provider = pulumi_aws.Provider("company", region=REGION, allowed_account_ids=[account])
own = pulumi.ResourceOptions(provider=provider)

# Any VPC will do. This one is the library's network component, used alone.
network = Network(
    "shared",
    NetworkArgs(
        scope=Scope(name="analytics", region=REGION, account=account),
        tags=Tags(deployment="analytics"),
        cidr=CIDR,
        zones=ZONES,
        nat_zones=ZONES[:1],
    ),
    own,
)
zone = pulumi_aws.route53.Zone("clickhouse", name=DOMAIN, opts=own)
key = pulumi_aws.kms.Key(
    "data",
    enable_key_rotation=True,
    opts=pulumi.ResourceOptions(provider=provider, protect=True),  # no data is readable without it
)

byoc = Deployment(
    "analytics",
    DeploymentArgs(
        region=REGION,
        account=account,
        network={
            "cidr": CIDR,
            "zones": ZONES,
            "vpc": {"id": network.vpc_id, "private_subnets": network.private_subnet_ids},
            "egress": "own",
            "flow_logs": "none",
        },
        encryption={"buckets_key_arn": key.arn},
        endpoints={
            "domain": DOMAIN,
            "hosted_zone_id": zone.zone_id,
            "certificate_email": "platform@example.com",
        },
        cluster={"api_allowed_cidrs": [config.require("adminCidr")]},
        platform={"images": {"control": config.require("controlImage")}},
    ),
    own,
)
events = Warehouse("events", WarehouseArgs(deployment=byoc))
ingest = Service("ingest", ServiceArgs(warehouse=events, role="primary"))
reports = Service(
    "reports",
    ServiceArgs(warehouse=events, role="secondary", access="readOnly", idle={"enabled": True}),
)

pulumi.export("nameServers", zone.name_servers)
pulumi.export("endpoint", byoc.endpoint)
pulumi.export("hosts", {"ingest": ingest.host, "reports": reports.host})
