"""Messages of a WebSocket arrive whole, however the network splits their frames."""

import httpcore2
import pytest

from clickhouse_byoc.operations.sql.web_socket import WebSocket

FIRST_PART, PING, LAST_PART, CLOSE = b"\x02\x02ab", b"\x89\x00", b"\x80\x01c", b"\x88\x00"
FRAMES = FIRST_PART + PING + LAST_PART + CLOSE


@pytest.mark.parametrize("size", [1, 3, len(FRAMES)])
def test_a_message_in_parts_is_read_before_the_close_that_follows_it(size: int) -> None:
    chunks = [FRAMES[at : at + size] for at in range(0, len(FRAMES), size)]
    socket = WebSocket(httpcore2.MockStream(chunks))
    assert socket.receive() == b"abc"
    assert socket.has_more == (size == len(FRAMES))
    assert socket.receive() is None
    with pytest.raises(httpcore2.WriteError):
        socket.send(b"late")


def test_half_a_message_is_not_returned() -> None:
    assert WebSocket(httpcore2.MockStream([FIRST_PART])).receive() is None
