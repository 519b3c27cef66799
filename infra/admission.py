"""Admission policies for pods, generated from the policy pack for the cluster's API server."""

import re
from collections.abc import Mapping
from pathlib import Path

from clickhouse_byoc.common.text_files import FileError, read_json
from clickhouse_byoc.components.kubernetes.names import PERMANENT, Feature, ImageName, Namespace
from clickhouse_byoc.components.kubernetes.platform import AdmissionArgs
from clickhouse_byoc.contract.names import AGENT_RULES
from clickhouse_byoc.policies import settings
from clickhouse_byoc.policies.admission import admission_policies, level_in_cluster
from clickhouse_byoc.policies.catalog import all_rules, rules_of
from clickhouse_byoc.policies.pods import AGENT_NAMESPACES
from clickhouse_byoc.policies.rules import kubernetes_images


def admission(
    stack: str, features: frozenset[Feature], project: Path | None = None
) -> tuple[AdmissionArgs, ...]:
    """Applies the levels, parameters and exemptions in the project's policies/config.json."""
    chosen = find_settings(settings.find_file(project) if project else None)
    rules = tuple(rules_of("kubernetes_"))
    found = admission_policies(rules, chosen, stack, [name.value for name in PERMANENT])
    if Feature.LOGS in features:
        for_agents = [rule for rule in rules if AGENT_NAMESPACES not in rule.parameters]
        own = [Namespace.LOGS.value]
        found += admission_policies(for_agents, chosen, stack, own, prefix=AGENT_RULES)
    return tuple(
        AdmissionArgs(name=each.name, policy=each.policy, binding=each.binding) for each in found
    )


def image_refusal(stack_file: Path, images: Mapping[ImageName, str]) -> str | None:
    """Why the cluster would refuse the pods of these images. An update would wait for them."""
    file, stack = settings.find_file(stack_file.parent), stack_file.stem.removeprefix("Pulumi.")
    chosen, rule = find_settings(file), kubernetes_images.IMAGE_REGISTRY
    if level_in_cluster(rule, chosen, stack) is not settings.Level.MANDATORY:
        return None
    approved = chosen.parameters_of(rule)["registries"]
    refused = [
        f"platform.images.{name}: {image} is not from an approved registry."
        for name, image in images.items()
        if not re.match(
            kubernetes_images.pattern(approved), kubernetes_images.full_image_name(image)
        )
    ]
    remedy = (
        f"  Use one of {', '.join(approved)}\n"
        f"  or add yours to rules.{rule.name}.parameters.registries in {file}."
    )
    return "\n".join([*refused, remedy]) if refused else None


def find_settings(file: Path | None = None) -> settings.Settings:
    """The policy pack validates the file itself, so all rules are loaded only if it is invalid."""
    file = file or settings.FILE
    try:
        return settings.parse(read_json(file))
    except AttributeError, FileError, KeyError, TypeError, ValueError:
        return settings.load(file, {rule.name: rule for rule in all_rules()})
