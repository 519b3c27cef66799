"""Names of the MySQL interface that the platform, the controller and the ingress agree on."""

MYSQL_FACT = "mysql"
"""This fact exists in a deployment whose load balancers have the MySQL port."""
MYSQL_ENDPOINT = "ingress-mysql"
MYSQL_USER_PREFIX = "mysql4"
"""The prefix is the same as in ClickHouse Cloud. For clients that send no host name,
`mysql4SERVICE` and `mysql4SERVICE_NAME` name the service."""
MYSQL_PROFILE = "mysql"


def mysql_user(service: str) -> str:
    """This user has the password and the rights of `default`."""
    return MYSQL_USER_PREFIX + service
