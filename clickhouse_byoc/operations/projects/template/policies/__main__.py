"""The policy pack: `pulumi preview --policy-pack policies`."""

from pathlib import Path

from clickhouse_byoc.program import run_policies

run_policies(Path(__file__).resolve().parents[1])
