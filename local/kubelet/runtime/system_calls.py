"""Calls of Linux that `os` lacks in builds of Python for old C libraries, such as conda's."""

import ctypes
import os

LIBC = ctypes.CDLL(None, use_errno=True)
PIDFD_OPEN = 434
"""The number is the same on x86-64 and Arm."""


def memfd_create(name: str) -> int:
    return check_result(LIBC.memfd_create(name.encode(), 0))


def pidfd_open(pid: int) -> int:
    return check_result(LIBC.syscall(*map(ctypes.c_long, (PIDFD_OPEN, pid, 0))))


def check_result(result: int) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result
