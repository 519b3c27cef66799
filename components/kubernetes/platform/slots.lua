-- Sets txn.address to the replica in the client's slot, and waits while that slot is on hold.
-- txn.held stays set if the wait ends without a replica.
-- HAProxy has no rule that waits for a table to change. No bytes of the client pass through here.

local slots = Map.new(os.getenv("SLOTS_TABLE"), Map._str)
local HOLD, POLL_MS, MAX_POLLS = "hold", 50, 560

local function address_in(row, hash)
    local addresses = {}
    for address in row:gmatch("[^,]+") do
        addresses[#addresses + 1] = address
    end
    return addresses[hash % #addresses + 1]
end

core.register_action("use_slot", { "tcp-req", "http-req" }, function(txn)
    for _ = 1, MAX_POLLS do
        local row = slots:lookup(txn:get_var("txn.slots"))
        local address = row and address_in(row, txn:get_var("txn.hash"))
        if address ~= HOLD then
            txn:unset_var("txn.held")
            if address then
                txn:set_var("txn.address", address)
            end
            return
        end
        txn:set_var("txn.held", true)
        core.msleep(POLL_MS)
    end
end)
