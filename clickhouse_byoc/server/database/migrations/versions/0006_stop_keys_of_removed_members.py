"""stop the keys of members who were removed"""

from __future__ import annotations

import uuid
from collections.abc import Sequence
from datetime import timedelta
from typing import Any

import sqlalchemy as sa
from alembic import op

revision = "0006"
down_revision = "0005"

SAME_COMMAND = timedelta(seconds=30)
"""`create-organization` writes its organization, member and key within this time."""


def upgrade() -> None:
    op.add_column(
        "keys", sa.Column("is_orphaned", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    metadata = sa.MetaData()
    metadata.reflect(op.get_bind())
    for organization in rows(metadata.tables["organizations"].select()):
        stop_keys(metadata, organization)


def stop_keys(metadata: sa.MetaData, organization: Any) -> None:
    names = ("members", "people", "keys", "invitations")
    members, people, keys, invitations = (metadata.tables[name] for name in names)
    asked = sa.select(people.c.email, members.c.joined_at).join(members)
    present = rows(asked.where(members.c.organization_id == organization.id))
    own = rows(keys.select().where(keys.c.organization_id == organization.id))
    logins = {each.id: f"key:{uuid.UUID(str(each.id))}" for each in own}
    gone = {each.created_by for each in own if "@" in (each.created_by or "")}
    gone -= {each.email for each in present}
    until = organization.created_at + SAME_COMMAND
    if all(each.joined_at >= until for each in present):
        # The first administrator was removed, so 0005 may have found no creator for the first key.
        gone |= {logins[each.id] for each in own if not each.created_by and each.created_at < until}
    for key in own:
        change = keys.update().where(keys.c.id == key.id)
        if key.created_by in gone or logins[key.id] in gone:
            op.execute(change.values(is_orphaned=True))
        elif (key.created_by or "").startswith("key:") and key.created_by not in logins.values():
            # The manual advised to delete a key of `create-key` once it had created others.
            op.execute(change.values(created_by=None))
    here = invitations.c.organization_id == organization.id
    op.execute(invitations.delete().where(here, invitations.c.created_by.in_(gone)))


def rows(query: sa.Select[Any]) -> Sequence[Any]:
    return op.get_bind().execute(query).all()
