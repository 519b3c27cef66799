"""HAProxy's sections for MySQL clients. mysql.lua has the protocol.

The client starts TLS only after a greeting, so it passes two frontends: one greets, and one ends
TLS and reads the login. Rules that wait for data start again from the top when more arrives.
"""

from clickhouse_byoc.components.kubernetes.platform.proxy_routing import admission
from clickhouse_byoc.contract.ingress import CERTIFICATE, IngressFiles, Table
from clickhouse_byoc.contract.mysql import MYSQL_USER_PREFIX
from clickhouse_byoc.contract.ports import MYSQL_PORT, MYSQL_TLS_PORT

PHASE = "tcp-request content"


def mysql_sections(files: IngressFiles, proxy_header: str) -> str:
    """A host name that belongs to a service wins over the user's name. A script that fails lets
    the client pass, so each check ends with a plain `reject`."""
    services = files.table(Table.MYSQL)
    return f"""\
frontend mysql
    bind "${{LISTEN_ADDRESS}}:{MYSQL_TLS_PORT}"{proxy_header}
    {PHASE} set-log-level silent
    acl has_certificate str({CERTIFICATE}),map_str({files.table(Table.STATE)}) -m found
    acl greeted var(sess.greeted) -m found
    acl wants_tls var(sess.wants_tls) -m found
    tcp-request inspect-delay 10s
    {PHASE} lua.mysql_refuse no_certificate if !has_certificate
    {PHASE} reject if !has_certificate
    {PHASE} lua.mysql_greet if !greeted
    {PHASE} lua.mysql_read_tls_request
    {PHASE} reject if !wants_tls WAIT_END
    default_backend mysql-tls

backend mysql-tls
    server login unix@{files.mysql_socket} send-proxy-v2

frontend mysql-login
    bind unix@{files.mysql_socket} mode 600 accept-proxy ssl crt {files.certificate}
    timeout client 24h
    .if version_atleast(2.9)
    timeout client-hs 10s
    .endif
    acl has_login var(sess.user) -m found
    acl known var(sess.service) -m found
    acl speaks_mysql str(on/),concat(,sess.service),map_str({services}) -m found
    tcp-request inspect-delay 10s
    {PHASE} lua.mysql_read_login if !has_login
    {PHASE} reject if !has_login WAIT_END
    {PHASE} set-var(sess.service) ssl_fc_sni,lower,map_str({files.table(Table.HOSTS)})
    {PHASE} set-var(sess.service) var(sess.user),field(1,_),map_str({services}) \
if !known {{ var(sess.user) -m beg {MYSQL_USER_PREFIX} }}
{admission(files, PHASE)}\
    {PHASE} lua.mysql_refuse unknown if !known
    {PHASE} lua.mysql_refuse not_admitted if !admitted
    {PHASE} lua.mysql_refuse off if !speaks_mysql
    {PHASE} reject if !admitted || !speaks_mysql
    default_backend mysql-services

backend mysql-services
    timeout server 24h
    filter lua.mysql_login
    {PHASE} set-dst var(sess.service),map_str_ip({files.table(Table.ADDRESSES)})
    {PHASE} set-dst-port int({MYSQL_PORT})
    server service 0.0.0.0:0
"""
