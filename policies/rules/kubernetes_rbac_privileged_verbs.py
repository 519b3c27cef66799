"""Verbs by which a role could obtain more permissions than it was given."""

from clickhouse_byoc.policies.rbac import deny_rule
from clickhouse_byoc.policies.rule import Severity

ESCALATION = ("CIS EKS 1.5.0 4.1.8",)

RULES = (
    deny_rule(
        "admission-changes",
        "mutatingwebhookconfigurations",
        ("create", "update", "patch"),
        severity=Severity.HIGH,
        summary="No role can change admission webhooks.",
        says="The role can {verbs} webhooks, which can read and change every object.",
    ),
    deny_rule(
        "certificate-approval",
        "certificatesigningrequests/approval",
        ("update",),
        severity=Severity.HIGH,
        summary="No role can approve client certificates.",
        says="The role can {verbs} certificate approvals, and so join the group system:masters.",
    ),
    deny_rule(
        "cluster-escalation",
        "clusterroles",
        ("escalate", "bind"),
        severity=Severity.CRITICAL,
        summary="No role can grant more permissions in the cluster than it has.",
        says="The role can {verbs} cluster roles, and so grant itself every permission.",
    ),
    deny_rule(
        "escalation",
        "roles",
        ("escalate", "bind"),
        severity=Severity.CRITICAL,
        summary="No role can grant more permissions in a namespace than it has.",
        says="The role can {verbs} roles, and so grant itself every permission.",
        allowed_by_name=("bind",),
        controls=ESCALATION,
    ),
    deny_rule(
        "impersonation",
        "users",
        ("impersonate",),
        severity=Severity.CRITICAL,
        summary="No role can act as another user.",
        says="The role can {verbs} users.",
        controls=ESCALATION,
    ),
    deny_rule(
        "node-proxy",
        "nodes/proxy",
        ("get", "create"),
        severity=Severity.HIGH,
        summary="No role can reach the kubelets through the API server.",
        says="The role can {verbs} nodes/proxy, and so run commands in every pod.",
    ),
    deny_rule(
        "persistent-volumes",
        "persistentvolumes",
        ("create",),
        severity=Severity.HIGH,
        summary="No role can create persistent volumes.",
        says="The role can {verbs} persistent volumes, including ones that mount node directories.",
    ),
)
