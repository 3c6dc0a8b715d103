-- An example of a script for Foreshard. It counts how often the field `value` of a key was higher
-- than the time before, keeps the field `note` of that record, and puts a row out each time.
--
--     foreshard run --source csv:FILE --key FIELD --data DIR --operator lua:rises.lua
--
-- To see what the engine does about bad code, give 'lua:rises.lua?config=hang:KEY', or fail:KEY.
columns = { {records = 0}, {rises = 0}, {last = 0/0}, {note = "none"} }
numbers = { "value" }
texts = { "note" }

local drill, victim = config:match("^(%a+):(.*)")

function apply(state, record, out)
    local rose = record.value and record.value > state.last
    state.records = state.records + 1
    state.last = record.value or state.last
    if rose then
        state.rises = state.rises + 1
        state.note = record.note or ""
        out(state)
    end

    if drill and record.key == victim then
        while drill == "hang" do end
        error("it fails on purpose")
    end
end
