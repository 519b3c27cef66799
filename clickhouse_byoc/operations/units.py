"""Measured values in words."""

from __future__ import annotations

from clickhouse_byoc.operations.backups.view import format_bytes


def amount(value: float, unit: str) -> str:
    match unit:
        case "bytes":
            return format_bytes(int(value))
        case "bytes/s":
            return f"{format_bytes(int(value))}/s"
        case "s" if 0 < value < 1:
            return f"{value * 1000:.3g} ms"
        case "s":
            return f"{value:.3g} s" if value < 1000 else f"{value / 3600:.1f} h"
    return f"{value:,.0f}" if value >= 100 or value == int(value) else f"{value:.2g}"
