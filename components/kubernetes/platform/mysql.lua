-- Routes the login of a MySQL client. The server speaks first in this protocol, but only the login
-- says which server is meant. So the proxy greets, and forwards the login without its answer to the
-- challenge. The server then sends a challenge of its own, and the proxy never needs a password.
--
--   client                 proxy                  server        (sequence numbers in brackets)
--            <- greeting [0]
--   TLS request [1] ->
--   login [2] ->             login [1] ->
--                                         <- greeting [0], dropped
--            <- challenge [3]             <- challenge [2]
--   answer [4] ->            answer [3] ->
--            <- OK [5]                    <- OK [4]             From here on, nothing is read.

local LONG_PASSWORD, WITH_DATABASE, PROTOCOL_41, TLS = 0x1, 0x8, 0x200, 0x800
local SECURE_CONNECTION, PLUGINS, LONG_ANSWERS, NO_EOF = 0x8000, 0x80000, 0x200000, 0x1000000
local REQUIRED = PROTOCOL_41 | SECURE_CONNECTION | PLUGINS
-- As ClickHouse offers them. Without LONG_PASSWORD, clients take the server for MariaDB.
local CAPABILITIES = REQUIRED | LONG_PASSWORD | WITH_DATABASE | LONG_ANSWERS | NO_EOF
local VERSION, UTF8, PLUGIN = "26.0.0-ClickHouse", 33, "mysql_native_password"
-- Clients cancel with KILL QUERY and this id, so it must not be that of another connection.
local CONNECTION_ID = 0x7FFFFFFF
local OK, CHALLENGE, ERROR, ACCESS_DENIED = 0x00, 0xFE, 0xFF, 1045
local HEADER_BYTES, TLS_REQUEST_BYTES, MAX_LOGIN_BYTES, MAX_ANSWER_BYTES = 4, 32, 4096, 250

local REFUSALS = {
    no_certificate = "The ingress has no certificate yet.",
    no_tls = "TLS is required.",
    bad_login = "The login is not supported. Use a client with the plugin " .. PLUGIN .. ".",
    unknown = "No service with the MySQL interface has this name. If your client sends no server"
        .. " name with TLS, log in as mysql4SERVICE or mysql4SERVICE_NAME.",
    not_admitted = "The allow-list of this service does not contain %s.",
    off = "The MySQL interface of this service is off.",
    other_plugin = "This user cannot log in with the MySQL protocol. Use mysql4SERVICE, or a user"
        .. " that is IDENTIFIED WITH double_sha1_password.",
}

local function packet(sequence, body)
    return string.pack("<I3B", #body, sequence) .. body
end

local function error_packet(sequence, text)
    return packet(sequence, string.pack("<BI2", ERROR, ACCESS_DENIED) .. "#28000" .. text)
end

-- The size and the sequence number of the packet at this place, once its header has arrived.
local function header(channel, at)
    if channel:input() >= at + HEADER_BYTES then
        return string.unpack("<I3B", channel:data(at, HEADER_BYTES))
    end
end

local function refuse(txn, reason)
    local sequence = txn:get_var("sess.sequence") or 0
    txn.res:send(error_packet(sequence, REFUSALS[reason]:format(txn.f:src())))
    txn:done() -- act.DONE would only end the rules, and the login would reach the server
end

-- The answer to this challenge is never used. But a client without TLS sends it in the clear, and
-- with a fixed one, a table made in advance would give the password.
local function greet(txn)
    local bytes = {}
    for index = 1, 20 do
        bytes[index] = string.char(37 + txn.f:rand(90))
    end
    local challenge, offered = table.concat(bytes), CAPABILITIES | TLS
    txn:set_var("sess.greeted", 1)
    txn.res:send(packet(0, string.pack(
        "<BzI4zI2BI2I2Bc10zz", 10, VERSION, CONNECTION_ID, challenge:sub(1, 8), offered & 0xFFFF,
        UTF8, 0, offered >> 16, #challenge + 1, "", challenge:sub(9), PLUGIN
    )))
end

local function read_tls_request(txn)
    local size = header(txn.req, 0)
    if not size or size <= MAX_LOGIN_BYTES and txn.req:input() < HEADER_BYTES + size then
        return
    end
    if size ~= TLS_REQUEST_BYTES then
        txn:set_var("sess.sequence", 2)
        return refuse(txn, "no_tls")
    end
    txn.req:remove(0, HEADER_BYTES + size)
    txn:set_var("sess.wants_tls", 1)
end

-- Returns the user, and the login for the server. Raises an error if it is malformed.
local function translate_login(body)
    local asked, limits, user, answer, rest = string.unpack("<I4c5xxxxxxxxxxxxxxxxxxxxxxxzs1", body)
    assert(asked & REQUIRED == REQUIRED and #answer <= MAX_ANSWER_BYTES)
    local database = asked & WITH_DATABASE ~= 0 and string.unpack("z", body, rest) .. "\0" or ""
    local start = string.pack("<I4c28zB", asked & CAPABILITIES, limits, user, 0)
    return user, start .. database .. "none\0"
end

local function read_login(txn)
    local size = header(txn.req, 0)
    if not size or size <= MAX_LOGIN_BYTES and txn.req:input() < HEADER_BYTES + size then
        return
    end
    txn:set_var("sess.sequence", 3)
    if size == 0 or size > MAX_LOGIN_BYTES then
        return refuse(txn, "bad_login")
    end
    local is_valid, user, login = pcall(translate_login, txn.req:data(HEADER_BYTES, size))
    if not is_valid then
        return refuse(txn, "bad_login")
    end
    txn.req:set(packet(1, login), 0, HEADER_BYTES + size)
    txn:set_var("sess.user", user)
end

core.register_action("mysql_greet", { "tcp-req" }, greet)
core.register_action("mysql_read_tls_request", { "tcp-req" }, read_tls_request)
core.register_action("mysql_read_login", { "tcp-req" }, read_login)
core.register_action("mysql_refuse", { "tcp-req" }, refuse, 1)

-- The filter between the client and the server, until the server has accepted or refused.
local Login = { id = "mysql_login", flags = 0 }
Login.__index = Login

function Login:new()
    return setmetatable({}, Login)
end

function Login:start_analyze(_, channel)
    filter.register_data_filter(self, channel)
end

-- Both return how many bytes the packet has now.
function Login:from_client(channel, at, size, sequence)
    if self.has_sent_login then
        channel:set(string.char(sequence - 1 & 0xFF), at + 3, 1)
    end
    self.has_sent_login = true
    return HEADER_BYTES + size
end

function Login:from_server(channel, at, size, sequence)
    local body = size > 0 and channel:data(at + HEADER_BYTES, size) or ""
    local kind, forwarded = body:byte(), packet(sequence + 1 & 0xFF, body)
    if not self.is_greeted and kind ~= ERROR then
        self.is_greeted = true
        channel:remove(at, HEADER_BYTES + size)
        return 0
    elseif not self.is_greeted then
        forwarded = packet(3, body) -- instead of a greeting, such as "too many connections"
    elseif kind == CHALLENGE and body:sub(2, #PLUGIN + 1) ~= PLUGIN then
        -- With sha256_password, the client would send its password, which the server cannot use:
        -- it sees no TLS, and expects RSA.
        kind, forwarded = ERROR, error_packet(3, REFUSALS.other_plugin)
    end
    self.is_over = kind == OK or kind == ERROR
    channel:set(forwarded, at, HEADER_BYTES + size)
    return #forwarded
end

-- Returns how many bytes to forward; nothing means all.
function Login:tcp_payload(_, channel)
    local at, handle = 0, channel:is_resp() and self.from_server or self.from_client
    while not self.is_over do
        local size, sequence = header(channel, at)
        if not size or channel:input() < at + HEADER_BYTES + size then
            return at
        end
        at = at + handle(self, channel, at, size, sequence)
    end
    filter.unregister_data_filter(self, channel)
end

core.register_filter("mysql_login", Login, function(login)
    return login
end)
