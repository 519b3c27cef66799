"""The policy pack, as `pulumi preview --policy-pack policies` runs it."""

from clickhouse_byoc.policies.pack import run

run()
