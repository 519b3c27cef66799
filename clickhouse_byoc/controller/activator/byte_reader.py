"""Reads fields from untrusted data without reading past the end."""

from dataclasses import dataclass


class TooShortError(Exception):
    """More bytes are needed. If the length of the field is known, they may also never arrive."""


@dataclass
class ByteReader:
    data: bytes
    at: int = 0

    @property
    def remaining_bytes(self) -> int:
        return len(self.data) - self.at

    def take(self, count: int) -> bytes:
        if count > self.remaining_bytes:
            raise TooShortError
        self.at += count
        return self.data[self.at - count : self.at]

    def number(self, size: int) -> int:
        return int.from_bytes(self.take(size), "big")

    def block(self, length_size: int) -> ByteReader:
        """Reads a field that is preceded by its length."""
        return ByteReader(self.take(self.number(length_size)))
