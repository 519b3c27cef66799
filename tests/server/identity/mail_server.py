"""A small SMTP server on this machine that keeps what it receives."""

import socketserver
import threading
from types import TracebackType


class Conversation(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        self.answer("220 ready")
        while line := self.rfile.readline().decode().strip():
            command = line.partition(" ")[0].upper()
            if command == "RCPT" and self.server.owner.refuses:
                self.answer("550 no such mailbox")
            elif command == "DATA":
                self.answer("354 go on")
                self.server.owner.messages.append(self.message())
                self.answer("250 kept")
            elif command == "QUIT":
                self.answer("221 bye")
                return
            else:
                self.answer("250 ok")

    def message(self) -> str:
        lines = []
        while (line := self.rfile.readline().decode().rstrip("\r\n")) != ".":
            lines.append(line)
        return "\n".join(lines)

    def answer(self, text: str) -> None:
        self.wfile.write(f"{text}\r\n".encode())


class MailServer:
    def __init__(self) -> None:
        self.messages: list[str] = []
        self.refuses = False
        self.server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Conversation)
        self.server.daemon_threads = True
        self.server.owner = self
        self.port = self.server.server_address[1]

    def __enter__(self) -> MailServer:
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, _: TracebackType | None
    ) -> None:
        self.server.shutdown()
        self.server.server_close()
