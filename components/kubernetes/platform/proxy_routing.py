"""HAProxy's rules that choose a replica for each HTTP request, and recognize schema statements."""

from urllib.parse import urlencode

from clickhouse_byoc.contract.ingress import IngressFiles, Table
from clickhouse_byoc.sql.deduplication import ASKING_INSERT, DEDUPLICATING, ON, SWITCH, TOKEN
from clickhouse_byoc.sql.recognition import NEEDS_TRANSLATOR, OWN_ROWS, STATEMENT_START_BYTES

BLOCK_COMMENT = r"(?<comment>/\*(?:[^*/]++|(?&comment)|\*(?!/)|/(?!\*))*+\*/)"
BLANKS = rf"(?:\s|\xef\xbb\xbf|(?:--|//|#)[^\n]*+\n|{BLOCK_COMMENT})*+"
"""White space and comments, which nest."""
SCHEMA_STATEMENT = rf"^{BLANKS}{NEEDS_TRANSLATOR}"
DECIDED = rf"^{BLANKS}(?:{OWN_ROWS}\W|(?!INSERT|WITH)[(a-z]\w*+\W)"
"""Enough of the body has arrived to recognize the statement."""
NO_REPLICA = (
    'return status 503 content-type text/plain string "No replica is known to have your latest'
    ' rows yet, so the request has not run. Try again.\\n"'
)


def admission(files: IngressFiles, phase: str) -> str:
    """Defines `admitted`: the allow-list of sess.service contains the client."""
    return f"""\
    acl admitted var(sess.client),map_beg({files.table(Table.CLIENTS)}) -m found
    {phase} set-var-fmt(sess.client) "%[var(sess.service)]/%[src,hex,length]/%[src,hex]"
"""


def choose_replica(files: IngressFiles, phase: str, condition: str) -> str:
    """Sets txn.replica from the number txn.draw. It stays unset if no replica serves."""
    table = files.table(Table.REPLICAS)
    return f"""\
    {phase} set-var(txn.count) var(sess.service),map_str({table}) if {condition}
    {phase} set-var(txn.index) var(txn.draw),mod(txn.count) if {condition}
    {phase} set-var(txn.replica) var(sess.service),concat(/,txn.index),map_str({table}) \
if {condition}
    {phase} set-var(txn.address) {address_of_replica(files)} if {condition}
"""


def address_of_replica(files: IngressFiles) -> str:
    return f"var(sess.service),concat(/id/,txn.replica),map_str({files.table(Table.REPLICAS)})"


def destination(files: IngressFiles, phase: str) -> str:
    """Without a replica, the address of the service leads to the activator."""
    return f"""\
    {phase} set-var(txn.address) var(sess.service),map_str({files.table(Table.ADDRESSES)}) \
if !placed
    {phase} set-dst var(txn.address)
    {phase} set-dst-port var(sess.port)
"""


def http_rules(files: IngressFiles) -> str:
    """The replica is chosen last, because clients may move while the proxy waits for a body."""
    phase = "http-request"
    return RECOGNITION + use_slot(files, phase) + sticky_replica(files) + destination(files, phase)


def use_slot(files: IngressFiles, phase: str) -> str:
    """Sets txn.address, unless the clients of this host name are spread. A client that waits in
    vain is refused, because another replica may lack its rows."""
    refuse = NO_REPLICA if phase == "http-request" else "reject"
    return f"""\
    {phase} set-var(txn.slots) var(sess.service),concat(/,sess.suffix)
    {phase} set-var(txn.hash) var(sess.origin),crc32(1)
    {phase} lua.use_slot if {{ var(txn.slots),map_str({files.table(Table.SLOTS)}) -m found }}
    {phase} {refuse} if {{ var(txn.held) -m found }}
"""


def sticky_replica(files: IngressFiles) -> str:
    """Spreads the requests that have no slot. A session, or else a connection, keeps its replica
    while that serves. New sessions are placed by a hash, so that all ingress pods agree."""
    return f"""\
    acl in_session url_param(session_id) -m len 1:
    http-request set-var-fmt(txn.session) %[var(sess.service)]/%[url_param(session_id)] \
if in_session
    # The threads of dbt have a session each, and read what the others have just written.
    http-request set-var-fmt(txn.session) %[var(sess.service)]/%[var(sess.origin)] \
if {{ url_param(session_id) -m beg dbt }}
    http-request unset-var(txn.session) if placed
    acl sticky var(txn.session) -m found
    http-request track-sc0 var(txn.session),sha1 table sessions if sticky
    http-request set-var(txn.replica) sc_get_gpt0(0) if sticky
    http-request set-var(txn.replica) var(sess.replica) if !sticky
    http-request set-var(txn.address) {address_of_replica(files)} if !placed
    http-request set-var(txn.draw) var(txn.session),crc32(1) if sticky !placed
    http-request set-var(txn.draw) rand if !sticky !placed
{choose_replica(files, "http-request", "!placed")}\
    http-request sc-set-gpt0(0) var(txn.replica) if sticky placed
    http-request set-var(sess.replica) var(txn.replica) if !sticky placed
    http-request set-var(txn.waking) bool(1) if !placed
    # The response names the replica that the activator has chosen.
    acl woke var(txn.waking) -m found
    http-response set-var(sess.replica) res.fhdr(X-ClickHouse-Server-Display-Name),crc32 if woke
    http-response sc-set-gpt0(0) var(sess.replica) if woke sticky
"""


RECOGNITION = f"""\
    acl in_url url_param(query) -m len 1:
    acl decided req.body -i -m reg '{DECIDED}'
    acl compressed req.hdr(content-encoding) -m found
    acl compressed url_param(decompress) -m str 1
    http-request wait-for-body time 24h at-least 1 if METH_POST !in_url !compressed
    http-request wait-for-body time 24h at-least {STATEMENT_START_BYTES} \
if METH_POST !in_url !compressed !decided
    acl schema_in_url url_param(query),url_dec(1) -i -m reg '{SCHEMA_STATEMENT}'
    acl schema_in_body req.body -i -m reg '{SCHEMA_STATEMENT}'
    http-request set-var(txn.translated) bool(1) \
if METH_POST schema_in_url || METH_POST !in_url !compressed schema_in_body
    acl wants_progress url_param(send_progress_in_http_headers) -i -m str 1 true
    # The translator reads a short compressed body, and passes on all other statements.
    acl readable req.hdr(content-encoding) -i -m str gzip deflate zstd lz4
    acl readable url_param(decompress) -m str 1
    http-request wait-for-body time 24h at-least {STATEMENT_START_BYTES} \
if METH_POST !in_url readable !wants_progress
    http-request set-var(txn.translated) bool(1) \
if METH_POST !in_url readable !wants_progress {{ req.body_len lt {STATEMENT_START_BYTES} }}
    acl translated var(txn.translated) -m found
    # The server ignores a token unless deduplication is on. The client's own parameters win.
    acl asks_in_url url_param({TOKEN}) -m len 1:
    acl asks_in_url url_param({SWITCH}) -i -m str {" ".join(ON)}
    acl asks_in_url url_param(query),url_dec(1) -i -m reg '^{BLANKS}{ASKING_INSERT}'
    acl asks_in_body req.body -i -m reg '^{BLANKS}{ASKING_INSERT}'
    http-request set-query {urlencode(DEDUPLICATING)}&%[query] \
if METH_POST asks_in_url || METH_POST !in_url !compressed asks_in_body
"""
