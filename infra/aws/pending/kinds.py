"""All resource types that can be recovered, by Pulumi type."""

from clickhouse_byoc.infra.aws.pending.ec2_kinds import EC2_KINDS
from clickhouse_byoc.infra.aws.pending.other_kinds import OTHER_KINDS

KINDS = {kind.type: kind for kind in (*EC2_KINDS, *OTHER_KINDS)}
