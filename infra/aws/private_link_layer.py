"""The PrivateLink layer of a deployment, and the load balancer that it offers."""

import pulumi
from pulumi_aws import lb

from clickhouse_byoc.components.aws.load_balancers import private_load_balancer_tags
from clickhouse_byoc.components.aws.private_link import PrivateLink, PrivateLinkArgs
from clickhouse_byoc.infra.aws import scope
from clickhouse_byoc.infra.config.aws.private_link import private_dns_name
from clickhouse_byoc.infra.config.stack import AwsStackConfig
from clickhouse_byoc.infra.nesting import nested_name


def create_private_link(
    config: AwsStackConfig,
    hostname: pulumi.Output[str] | None,
    provider: pulumi.ProviderResource,
    parent: pulumi.Resource | None = None,
) -> PrivateLink | None:
    """`hostname` is the name of the ingress's private load balancer, if there is one."""
    link = config.endpoints.private_link
    if link is None:
        return None
    arn: pulumi.Input[str] | None = link.load_balancer_arn
    if arn is None:
        assert hostname is not None
        arn = find_private_load_balancer(config, hostname, provider)
    opts = pulumi.ResourceOptions(parent=parent, providers=[provider])
    return PrivateLink(
        nested_name("private-link", opts),
        PrivateLinkArgs(
            scope=scope.scope(config),
            tags=scope.tags(config),
            load_balancer_arn=arn,
            dns_name=private_dns_name(config),
            allowed_principals=link.allowed_principals,
            acceptance_required=link.acceptance_required,
            accepted_endpoints=link.accepted_endpoints,
            supported_regions=link.supported_regions,
            dns_verified=link.dns_verified,
        ),
        opts,
    )


def find_private_load_balancer(
    config: AwsStackConfig, hostname: pulumi.Output[str], provider: pulumi.ProviderResource
) -> pulumi.Output[str]:
    """ARN of the load balancer that the cluster created for the ingress, found by its tags.
    Skipped until it has a host name, so that the first preview makes no API call."""
    wanted = private_load_balancer_tags(config.name)
    found = lb.get_load_balancer_output(
        tags=hostname.apply(lambda _: dict(wanted)),
        opts=pulumi.InvokeOutputOptions(provider=provider),
    )
    arn: pulumi.Output[str] = found.arn
    return arn
