"""moto compiles its routes with `ast.parse` in whichever thread has a request. In early Python 3.11
and 3.12, two threads in that function can raise SystemError (CPython issue 106905)."""

import ast
import sys
import threading
from typing import Any

IS_AFFECTED = sys.version_info < (3, 11, 8) or (3, 12) <= sys.version_info < (3, 12, 2)


def parse_in_one_thread_at_a_time() -> None:
    if not IS_AFFECTED:
        return
    parse, lock = ast.parse, threading.RLock()

    def parse_alone(*arguments: Any, **options: Any) -> Any:
        with lock:
            return parse(*arguments, **options)

    ast.parse = parse_alone
