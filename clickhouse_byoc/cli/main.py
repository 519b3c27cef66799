"""The console script `byoc`."""

from __future__ import annotations

import sys

from clickhouse_byoc.common.garbage_collection import collect_rarely


def main() -> None:
    collect_rarely()
    if sys.argv[1:2] == ["kube-token"]:  # kubectl runs it often: skip the slow imports
        from clickhouse_byoc.cli.kube_token import main as kube_token

        sys.exit(kube_token(sys.argv[2:]))
    if sys.argv[1:2] == ["aws-session"]:  # run by AWS SDKs: likewise
        from clickhouse_byoc.cli.aws.session import main as aws_session

        sys.exit(aws_session(sys.argv[2:]))
    from clickhouse_byoc.cli.root import app

    app(prog_name="byoc")
