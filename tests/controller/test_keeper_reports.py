"""The voting members are read from Keeper's own list, or else are unknown."""

import socket
import threading
from datetime import timedelta
from functools import partial

import pytest

from clickhouse_byoc.controller.keeper_recovery import keeper_client
from clickhouse_byoc.controller.reconcile.keeper import reports
from clickhouse_byoc.warehouses.keeper.members import KeeperReport, KeeperRole
from tests.waiting import wait_for

FIRST = b"server.1=lake-keeper-1.lake-keeper:9234;participant;1"


def test_the_list_is_read_as_keeper_formats_it():
    assert reports.parse_voters(b"server.3=[::1]:9234;participant;1\n" + FIRST) == {1, 3}


@pytest.mark.parametrize("data", [b"", b"\xff", FIRST + b"\nserver.2 of another format"])
def test_a_line_that_is_not_understood_is_not_taken_for_a_removed_member(data):
    with pytest.raises(keeper_client.KeeperError, match="/keeper/config"):
        reports.parse_voters(data)


def test_a_leader_that_hangs_has_unknown_voters(monkeypatch):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        at_port = partial(keeper_client.keeper_session, port=silent.getsockname()[1])
        monkeypatch.setattr(reports, "keeper_session", at_port)
        monkeypatch.setattr(reports, "TIMEOUT", timedelta(milliseconds=20))
        report = reports.with_voters(KeeperReport(role=KeeperRole.LEADER), "127.0.0.1")
    assert not report.voters
    assert "timed out" in report.voters_error


def test_a_refused_connection_fails_at_once_and_leaves_no_thread():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        before, port = set(threading.enumerate()), closed.getsockname()[1]
        with (
            pytest.raises(keeper_client.KeeperError, match="no session was opened"),
            keeper_client.keeper_session("127.0.0.1", timedelta(minutes=5), port=port),
        ):
            pass
    wait_for(
        lambda: set(threading.enumerate()) <= before, within_s=10, what="the end of kazoo's threads"
    )
