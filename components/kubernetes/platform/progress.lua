-- With send_progress_in_http_headers, ClickHouse adds a line to its unfinished response header
-- from time to time, so that the client does not time out. HAProxy forwards only whole headers.
-- This filter turns those lines into "100 Continue" responses, which it forwards at once.

local STATUS, CONTINUE = "HTTP/1.1 ", "HTTP/1.1 100 Continue\r\n\r\n"
local Progress = { id = "progress", flags = 0 }
Progress.__index = Progress

function Progress:new()
    return setmetatable({ header_is_due = false }, Progress)
end

function Progress:start_analyze(_, channel)
    filter.register_data_filter(self, channel)
end

-- Returns how many bytes to forward; nothing means all.
function Progress:tcp_payload(_, channel)
    if not channel:is_resp() then
        self.header_is_due = self.header_is_due or channel:input() > 0
        return
    end
    if not self.header_is_due or channel:input() == 0 then
        return
    end
    local text = channel:data(0, math.min(channel:input(), 16384))
    if text == CONTINUE then
        return
    end
    local is_header = text:sub(1, #STATUS) == STATUS
    if not is_header or #text == 16384 or text:find("\r\n\r\n", 1, true) or not channel:may_recv() then
        self.header_is_due = false
        return
    end
    local rest, lines = text:gsub("X%-ClickHouse%-Progress: [^\r]*\r\n", "")
    if lines == 0 then
        return 0
    end
    channel:set(CONTINUE .. rest, 0, #text)
    return #CONTINUE
end

core.register_filter("progress", Progress, function(progress)
    return progress
end)
