"""Permissions to launch instances from a launch template. EKS checks that the creator of a node
group has them, for every resource and tag that the template names."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from clickhouse_byoc.local.aws.iam.call_reading import Call
from clickhouse_byoc.local.aws.iam.calls.facts import Facts, pairs, request_tags, resource_tags
from clickhouse_byoc.local.aws.iam.evaluation import Ask

LAUNCHED_RESOURCE_TYPES = ("instance", "network-interface", "volume")
AMAZONS = {"ec2:Owner": "amazon"}
"""EKS chooses its own image where the template names none."""


def launch(call: Call, facts: Facts, template: str, subnets: Iterable[str]) -> Iterator[Ask]:
    """https://docs.aws.amazon.com/eks/latest/userguide/launch-templates.html names both actions."""
    ec2 = f"arn:aws:ec2:{call.region}:{call.account}:"
    data = facts.template_data(template)
    given = {
        specification["ResourceType"]: pairs(specification.get("Tags"))
        for specification in data.get("TagSpecifications") or ()
    }
    there = [
        ("launch-template", template),
        *(("subnet", id_) for id_ in subnets),
        *(("security-group", id_) for id_ in data.get("SecurityGroupIds") or ()),
    ]
    for kind, id_ in there:
        tags = resource_tags(facts.ec2_tags(id_), "ec2")
        yield Ask(action="ec2:RunInstances", resource=f"{ec2}{kind}/{id_}", context=tags)
    if not data.get("SecurityGroupIds"):  # EKS adds the group that it made for the cluster
        tags = resource_tags({"aws:eks:cluster-name": call.params["clusterName"]}, "ec2")
        yield Ask(action="ec2:RunInstances", resource=f"{ec2}security-group/*", context=tags)
    image = f"arn:aws:ec2:{call.region}::image/*"
    yield Ask(action="ec2:RunInstances", resource=image, context=AMAZONS)
    for kind in LAUNCHED_RESOURCE_TYPES:
        tags = request_tags(given.get(kind, {}))
        yield Ask(action="ec2:RunInstances", resource=f"{ec2}{kind}/*", context=tags)
        if tags:
            creation = {"ec2:CreateAction": "RunInstances"}
            yield Ask(action="ec2:CreateTags", resource=f"{ec2}{kind}/*", context=tags | creation)
