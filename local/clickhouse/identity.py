"""Makes the engine use the pod's host name and address, because all pods share one machine."""

from __future__ import annotations

import ctypes
import socket
import struct

from clickhouse_byoc.local.clickhouse.library import Library

HOST_NAME_IMPORT = 0x21156808
NODE_NAME_IMPORT = 0x21155B70
NODE_NAME_OFFSET, NODE_NAME_BYTES = 65, 65
# This check treats an address as local if it begins with 127 and its other bytes are 0 or 1.
IS_LOCAL = 0x10DD2076
IS_LOCAL_CODE = "80387f0f8550010000807801010f8746010000807802010f873c010000807803020f92c0"
IS_LOCAL_END = 0x10DD21D1


def own_address(listen_host: str) -> str:
    """Returns the address at which others reach this server. On genuine nodes a pod listens on all
    addresses, and the kubelet has written its own into /etc/hosts."""
    is_wildcard = socket.inet_aton(listen_host) == bytes(4)
    return socket.gethostbyname(socket.gethostname()) if is_wildcard else listen_host


def assume(library: Library, address: str) -> None:
    set_name(library, address)
    set_address(library, address)


def set_name(library: Library, name: str) -> None:
    encoded = name.encode()

    def host_name(buffer: int, size: int) -> int:
        ctypes.memmove(buffer, encoded[: size - 1] + b"\0", min(len(encoded) + 1, size))
        return 0

    prototype = ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_void_p, ctypes.c_size_t)
    library.import_slot(HOST_NAME_IMPORT, "gethostname", library.callback(prototype, host_name))
    uname = ctypes.CDLL(None).uname
    field = encoded[: NODE_NAME_BYTES - 1] + b"\0"

    def node_name(buffer: int) -> int:
        result: int = uname(ctypes.c_void_p(buffer))
        ctypes.memmove(buffer + NODE_NAME_OFFSET, field, len(field))
        return result

    prototype = ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_void_p)
    library.import_slot(NODE_NAME_IMPORT, "uname", library.callback(prototype, node_name))


def set_address(library: Library, address: str) -> None:
    """Makes the pod's address local and other pods' remote, although all are loopback addresses."""
    # cmp dword [rax], ours; sete cl; cmp dword [rax], 127.0.0.1; sete al; or al, cl; jmp
    code = b"\x81\x38" + socket.inet_aton(address) + b"\x0f\x94\xc1"
    code += b"\x81\x38" + socket.inet_aton("127.0.0.1") + b"\x0f\x94\xc0\x08\xc8\xe9"
    code += struct.pack("<i", IS_LOCAL_END - (IS_LOCAL + len(code) + 4))
    library.replace(IS_LOCAL, IS_LOCAL_CODE, code)
