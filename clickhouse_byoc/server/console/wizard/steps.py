"""The steps of the wizard, and which of them a draft has passed. All functions are pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from clickhouse_byoc.server.console.forms import Form, tags
from clickhouse_byoc.server.console.wizard.questions import Wizard

Draft = Mapping[str, Any]
STEPS = {
    "cloud": "Cloud",
    "account": "Account and region",
    "network": "Network",
    "access": "Access",
    "check": "Check",
    "review": "Review",
    "build": "Build",
    "service": "First query",
}
"""The titles of the steps, by the last part of their path."""
ORDER = tuple(STEPS)
STEP_OF_FIELD = {
    **dict.fromkeys(("displayName", "accountId", "tenantId", "regionId", "tags"), "account"),
    **dict.fromkeys(("externalId", "servicePrincipalClientId"), "access"),
}
"""All other fields are about the network."""
OTHER_PLACES = "Other regions"


def problems_in(draft: Draft, step: str) -> str:
    """Returns the step's problems in the format of the API's refusals."""
    return "; ".join(
        f"{each['field']}: {each['message']}"
        for each in draft["problems"]
        if STEP_OF_FIELD.get(each["field"], "network") == step
    )


def furthest_step(draft: Draft) -> str:
    """Returns the last step that may be opened."""
    passed = draft.get("lastCheck", {}).get("passed")
    unfinished = (step for step in ORDER if problems_in(draft, step))
    return next(unfinished, "review" if passed else "check")


def step_to_resume(draft: Draft) -> str:
    """Before the first check, people are usually still waiting for the access to be created."""
    step = furthest_step(draft)
    return "access" if step == "check" and "lastCheck" not in draft else step


def neighbour(step: str, distance: int) -> str:
    return ORDER[max(ORDER.index(step) + distance, 0)]


def changes_of(step: str, form: Form, zones: Sequence[str], wizard: Wizard) -> dict[str, Any]:
    """Returns the draft's changes from a step's form. Both kinds of network are kept."""
    if step == "network":
        changes: dict[str, Any] = {
            "network": form.get("network"),
            "vpcCidrRange": form.get("vpcCidrRange"),
            "availabilityZoneSuffixes": list(zones),
        }
        for each in wizard.own_network:
            text = form.get(each.field, "")
            changes[each.field] = text.replace(",", " ").split() if each.is_list else text
        return changes
    fields = {name for name, owner in STEP_OF_FIELD.items() if owner == step}
    changes = {name: form[name] for name in fields & form.keys()}
    if "tags" in changes:
        changes["tags"] = {each["key"]: each["value"] for each in tags(form["tags"])}
    if wizard.output and wizard.output.field in changes:  # Terraform prints: name = "value"
        changes[wizard.output.field] = changes[wizard.output.field].rpartition("=")[2].strip('" ')
    if step == "cloud":
        changes["cloudProvider"] = form.get("cloudProvider")
    return changes


def region_groups(wizard: Wizard, offered: Sequence[str]) -> dict[str, dict[str, str]]:
    """Options by part of the world. A region that the wizard cannot place is still offered."""
    groups = {
        area: {
            region: f"{place} ({region})"
            for region, place in sorted(places.items(), key=lambda each: each[1])
            if region in offered
        }
        for area, places in wizard.places.items()
    }
    groups[OTHER_PLACES] = {each: each for each in offered if not wizard.place_of(each)}
    return {area: options for area, options in groups.items() if options}
