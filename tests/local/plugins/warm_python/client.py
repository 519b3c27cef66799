"""Stands for the fork: gives it streams, folder, environment and signals, and ends as it does.

Arguments: the sockets of the servers, separated by colons, then those for `python`.
"""

import marshal
import os
import select
import signal
import socket
import sys

PARENT_CHECK_S = 1.0


def main(sockets: list[str], arguments: list[str]) -> int:
    parent = os.getppid()
    server = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    server.connect(sockets[os.urandom(1)[0] % len(sockets)])
    socket.send_fds(server, [b"."], [0, 1, 2])
    folder = os.getcwd()  # noqa: PTH109 (pathlib is slow to import)
    server.sendall(marshal.dumps((arguments, folder, dict(os.environ))))
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda number, _: server.send(bytes([number])))
    while not select.select([server], [], [], PARENT_CHECK_S)[0]:
        if os.getppid() != parent:  # a plugin ends with the engine, which the fork cannot see
            parent = os.getppid()
            server.send(bytes([signal.SIGTERM]))
    return int(server.recv(16))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1].split(":"), sys.argv[2:]))
