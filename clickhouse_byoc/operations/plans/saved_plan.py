"""A saved plan, the facts it is based on, and the checks before it is applied."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from clickhouse_byoc.common.text_files import FileError, read_json
from clickhouse_byoc.errors import InvalidRequestError, OperationError
from clickhouse_byoc.operations.deployments.state_digest import canonical

PLAN = "plan.json"
PREVIEW = "preview.json"
CREATE_REMEDY = "Create it with `byoc ci preview --out FOLDER`."
FORMAT = 1
SHORT_DIGEST_LENGTH = 12


@dataclass(frozen=True, kw_only=True)
class Facts:
    """What a plan is based on."""

    stack: str
    base: str
    """The target branch commit that the change is based on."""
    commit: str
    tree: str
    state: str
    """Digest of the recorded state that the plan is based on."""
    live: Mapping[str, str] = field(default_factory=dict)
    """Digests of the live values that the plan overwrites, by `kind/name/key`."""


@dataclass(frozen=True, kw_only=True)
class SavedPlan:
    facts: Facts
    plan: str
    """SHA-256 of the plan file; empty if the preview failed."""
    digest: str

    @property
    def is_applicable(self) -> bool:
        return bool(self.plan)


class StaleError(OperationError):
    """The approved plan can no longer be applied. Nothing was changed."""


def make_saved_plan(facts: Facts, plan: Path | None) -> SavedPlan:
    digest = hashlib.sha256(plan.read_bytes()).hexdigest() if plan else ""
    return SavedPlan(facts=facts, plan=digest, digest=digest_of(facts, digest))


def digest_of(facts: Facts, plan: str) -> str:
    """Identifies everything that an approval covers. Another commit with the same tree is valid."""
    content = {**asdict(facts), "plan": plan}
    del content["commit"]
    return hashlib.sha256(canonical(content)).hexdigest()


def document(plan: SavedPlan) -> dict[str, Any]:
    return {"format": FORMAT, **asdict(plan)}


def load(folder: Path) -> SavedPlan:
    file = folder / PREVIEW
    if not file.is_file():
        raise InvalidRequestError(f"There is no {PREVIEW} in {folder}.", CREATE_REMEDY)
    try:
        read = read_json(file)
        if read["format"] != FORMAT:
            raise InvalidRequestError(
                f"{file} has format {read['format']!r}; this version reads {FORMAT}."
            )
        return SavedPlan(facts=Facts(**read["facts"]), plan=read["plan"], digest=read["digest"])
    except FileError as error:
        raise InvalidRequestError(f"Cannot read {file}: {error}.", CREATE_REMEDY) from error
    except (KeyError, TypeError) as error:
        raise InvalidRequestError(f"{file} is not a saved preview.", CREATE_REMEDY) from error


def check_files(plan: SavedPlan, folder: Path, approved: str | None) -> None:
    """Raises StaleError unless the files are the approved plan."""
    if not plan.is_applicable:
        raise StaleError(
            "This preview failed, so there is no plan to apply.",
            "Fix the problems in its summary and run the preview again.",
        )
    file = folder / PLAN
    try:
        held = hashlib.sha256(file.read_bytes()).hexdigest()
    except FileNotFoundError:
        raise InvalidRequestError(
            f"There is no {PLAN} in {folder}.", "Copy the whole folder."
        ) from None
    if held != plan.plan or digest_of(plan.facts, held) != plan.digest:
        raise StaleError(
            f"The files in {folder} do not match the digest {plan.digest[:SHORT_DIGEST_LENGTH]}:"
            " they were changed after the preview.",
            "Use the unchanged folder from the preview, or run the preview again.",
        )
    if approved and not plan.digest.startswith(approved.lower()):
        raise StaleError(
            f"The plan has the digest {plan.digest[:SHORT_DIGEST_LENGTH]},"
            f" but {approved} was approved.",
            "Use the folder of the approved preview.",
        )


def differences(made: Facts, now: Facts) -> Iterator[str]:
    """The reasons why a plan based on `made` is out of date."""
    if made.stack != now.stack:
        yield f"it is for stack {made.stack}, but this is {now.stack}"
    if made.base != now.base:
        yield (
            f"it is based on commit {made.base[:SHORT_DIGEST_LENGTH]} of the target branch,"
            f" which was at {now.base[:SHORT_DIGEST_LENGTH]}"
        )
    if made.tree != now.tree:
        yield (
            f"it was created from the files of commit {made.commit[:SHORT_DIGEST_LENGTH]},"
            f" which differ from those of {now.commit[:SHORT_DIGEST_LENGTH]}"
        )
    if made.state != now.state:
        yield "the stack's recorded state has changed since, so something else was applied"
    for place in (each for each in made.live if made.live[each] != now.live.get(each)):
        kind, name, key = place.split("/", 2)
        yield f"{key} of {kind.lower()} {name} has changed since, and the plan would overwrite it"


def check_fresh(made: Facts, now: Facts) -> None:
    reasons = list(differences(made, now))
    if reasons:
        raise StaleError(
            "The plan is out of date. Nothing was changed:\n"
            + "\n".join(f"  {reason}" for reason in reasons),
            "Run the preview again and approve the new plan.",
        )
