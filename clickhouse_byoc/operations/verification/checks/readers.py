"""The console's read-only user cannot read Keeper, whose nodes contain secrets."""

from contextlib import closing

from clickhouse_byoc.operations.sql.console import ConsoleRole, find_console, post
from clickhouse_byoc.operations.sql.reading import connection_errors
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.checks.identity import ACCESS_DENIED
from clickhouse_byoc.operations.verification.results import Verdict, failed, not_checked, ok
from clickhouse_byoc.operations.verification.scratch import Answer, Scratch, answer_of

UNKNOWN_TABLE = 60
READ_KEEPER = "SELECT name FROM system.zookeeper WHERE path = '/clickhouse'"
REMEDY = "Until this passes, assume that readers in the console see stored secrets: docs/users.md."


def observe_reading(scratch: Scratch) -> Answer:
    console = find_console(scratch.cluster, scratch.view(), ConsoleRole.READ_ONLY)
    with connection_errors(), closing(console.connect(scratch.cluster)) as client:
        return answer_of(post(client, console.target, READ_KEEPER))


def judge_reading(seen: Answer) -> Verdict:
    if seen.code == UNKNOWN_TABLE:
        return not_checked("This server has no system.zookeeper.")
    if seen.code not in (0, ACCESS_DENIED):
        return failed(f"The query failed, but not because it was denied: {seen.error}", REMEDY)
    if not seen.code and seen.text:
        return failed("The console's read-only user can read system.zookeeper.", REMEDY)
    return ok("The console's read-only user cannot read system.zookeeper.")


KEEPER_SECRETS = Check(
    name="keeper-secrets", observe=observe_reading, judge=judge_reading, remedy=REMEDY
)
