"""Names that the log store, its clients and the layer that installs them share."""

from clickhouse_byoc.contract.names import LOG_STORE, NAMESPACE

TABLE = "default.logs"
CONTAINER, EVENT, AUDIT = "container", "event", "audit"
"""Sources of lines: output of containers, Kubernetes events, and the log of access requests."""

ADDRESS = f"{LOG_STORE}-{LOG_STORE}.{NAMESPACE}.svc"
CREDENTIALS = f"{LOG_STORE}-credentials"
"""The Secret that the controller creates for the warehouse."""

AGENT = "log_agent"
"""The database user of the agents."""
AGENT_SECRET, PASSWORD_KEY = "log-agent", "password"

RETENTION_VARIABLE, EVENTS_VARIABLE = "LOG_RETENTION_DAYS", "LOG_EVENTS"
