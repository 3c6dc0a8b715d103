-- Loads a user's script so that apply() is a function of state and record: the script sees only
-- what is listed here, and whatever its first run leaves behind becomes constant. It has no pcall,
-- so every error ends the call. Called by lua_code.cpp, which counts steps and memory.
local code, file, config, emit, fetch = ...
local util = require("jit.util")
local NAMES_MAX = 64
local NESTED_MAX = 16
local ADVICE = ", which would be lost in a restart and shared among keys: "
    .. "declare a column and keep it in state, or make it a local of apply"

local env = {}      -- the script's globals
local behind = {}   -- view -> the table that it shows
local keepsState = false

local function refuse(why) error(why, 0) end

-- Blames the nearest line of the script.
local function fail(why)
    for level = 2, 8 do
        local frame = debug.getinfo(level, "f")
        if frame and debug.getfenv(frame.func) == env then error(why, level) end
    end
    refuse(why)
end

-- Without an address.
local function show(value)
    if behind[value] or type(value) == "table" then return "table" end
    return type(value) == "function" and "function" or tostring(value)
end

-- A userdata, since the table library writes past a table's metatable.
local function viewOf(content, write)
    local view = newproxy(true)
    local meta = getmetatable(view)
    meta.__index, meta.__newindex, meta.__len = content, write, function() return #content end
    behind[view] = content
    return view
end

local function changesConstant()
    keepsState = true
    fail("it keeps state in a table outside of apply" .. ADVICE)
end

-- The order of a hash table differs from one interpreter to the next.
local function sortedPairs(t)
    if type(behind[t] or t) ~= "table" then fail("pairs needs a table, not " .. show(t)) end
    local keys, names = {}, {}
    for key in next, behind[t] or t do
        local list = type(key) == "number" and keys or type(key) == "string" and names
            or fail("a table's keys have no order: use numbers and strings as keys")
        list[#list + 1] = key
    end
    table.sort(keys)
    table.sort(names)
    for i = 1, #names do keys[#keys + 1] = names[i] end
    local i = 0
    return function()
        repeat i = i + 1 until keys[i] == nil or t[keys[i]] ~= nil
        if keys[i] ~= nil then return keys[i], t[keys[i]] end
    end
end

local function nextItem(t, i)
    if t[i + 1] ~= nil then return i + 1, t[i + 1] end
end

local function reading(f) return function(t, ...) return f(behind[t] or t, ...) end end

local function writing(f)
    return function(t, ...)
        if behind[t] then changesConstant() end
        return f(t, ...)
    end
end

-- LuaJIT does not watch the C stack, which grows when a library calls the script back. An error
-- leaves the count wrong, but is the end of this interpreter.
local nested = 0
local function callingBack(f)
    return function(...)
        nested = nested + 1
        if nested > NESTED_MAX then fail("gsub and sort are nested too deeply: use a loop") end
        local result, count = f(...)
        nested = nested - 1
        return result, count
    end
end

local function gsub(text, form, by, most) return string.gsub(text, form, behind[by] or by, most) end

local function format(form, ...)
    for letter in string.gmatch(form, "%%[^%a%%]*(.)") do
        if letter == "p" then fail("%p is an address, which differs from run to run: use %s") end
    end
    local values, count = {...}, select("#", ...)
    for i = 1, count do
        if type(values[i]) ~= "number" then values[i] = show(values[i]) end
    end
    return string.format(form, unpack(values, 1, count))
end

local frozen = {}  -- table or function -> what stands for it from now on

local function library(from, names, own)
    for name in string.gmatch(names, "%S+") do own[name] = from[name] end
    for _, value in next, own do
        if type(value) == "function" then frozen[value] = value end
    end
    return own
end

local builtIn = library(_G, "assert error select tonumber", {
    config = config, tostring = show, pairs = sortedPairs, unpack = reading(unpack),
    ipairs = function(t) return nextItem, t, 0 end,
    type = function(value) return behind[value] and "table" or type(value) end,
    math = library(math, "abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp huge "
        .. "ldexp log log10 max min modf pi pow rad sin sinh sqrt tan tanh", {}),
    bit = library(bit, "arshift band bnot bor bswap bxor lshift rol ror rshift tobit tohex", {}),
    string = library(string, "byte char find gmatch len lower match rep reverse sub upper", {
        format = format, gsub = callingBack(gsub)}),
    table = library(table, "", {
        concat = reading(table.concat), insert = writing(table.insert),
        remove = writing(table.remove), sort = writing(callingBack(table.sort))})})
for name, value in next, builtIn do env[name] = value end
getmetatable("").__index = builtIn.string

local strict = {__index = function(_, name)
    fail("there is no '" .. show(name) .. "': check its spelling; a script has no files, clock, "
        .. "randomness, modules, metatables or pcall")
end}
setmetatable(env, strict)
setmetatable(builtIn.math, strict)

-- The numbers of instructions differ between versions of LuaJIT, so samples tell them.
local function opcodeOf(sample, at)
    local f = loadstring("local u; return function(v) " .. sample .. " end")()
    return bit.band(util.funcbc(f, at), 255)
end
local SETS_GLOBAL = opcodeOf("g = v", 1)
local SETS_UPVALUE = {}
for _, value in ipairs{"v", "''", "1", "nil"} do
    SETS_UPVALUE[opcodeOf("u = " .. value, 1)] = true
end

local function forConstants(f, visit)
    for i = 1, util.funcinfo(f).gcconsts do visit(util.funck(f, -i)) end
end

-- 1LL and 1i are objects of the ffi.
local function checkLiteral(constant)
    if type(constant) == "proto" then forConstants(constant, checkLiteral) end
    if type(constant) == "cdata" then
        refuse("it has a number of the ffi: write it without LL or i")
    end
end

-- `outer`: which upvalues of the function around it outlive a call; nil: all of its own do.
local function checkAssignments(f, outer)
    local info, lasting = util.funcinfo(f), {}
    for i = 0, info.upvalues - 1 do
        local name = util.funcuvname(f, i)
        lasting[name] = not outer or outer[name]
    end
    for at = 1, info.bytecodes - 1 do
        local instruction = util.funcbc(f, at)
        local opcode, what = bit.band(instruction, 255), nil
        if opcode == SETS_GLOBAL then
            what = "global '" .. util.funck(f, -1 - bit.rshift(instruction, 16))
        elseif SETS_UPVALUE[opcode] then
            local name = util.funcuvname(f, bit.band(bit.rshift(instruction, 8), 255))
            what = lasting[name] and "outer local '" .. name
        end
        if what then
            refuse(file .. ":" .. util.funcinfo(f, at).currentline .. ": it keeps state in the "
                .. what .. "'" .. ADVICE)
        end
    end
    forConstants(f, function(inner)
        if type(inner) == "proto" then checkAssignments(inner, lasting) end
    end)
end

local function freeze(value)
    if frozen[value] then return frozen[value] end
    if type(value) == "table" then
        frozen[value] = viewOf(value, changesConstant)
        for key, item in sortedPairs(value) do value[key] = freeze(item) end
    elseif type(value) == "function" then
        if debug.getfenv(value) ~= env then refuse("it keeps state in an iterator" .. ADVICE) end
        frozen[value] = value
        checkAssignments(value)
        for i = 1, util.funcinfo(value).upvalues do
            debug.setupvalue(value, i, freeze((select(2, debug.getupvalue(value, i)))))
        end
    end
    return frozen[value] or value
end

local function listOf(name, kind, example)
    local given, list = rawget(env, name) or {}, {}
    local wrong = name .. " is no list of up to 64 such items: write " .. name .. " = " .. example
    if type(given) ~= "table" then refuse(wrong) end
    for i, item in sortedPairs(given) do
        if i ~= #list + 1 or i > NAMES_MAX or type(item) ~= kind then refuse(wrong) end
        list[i] = item
    end
    return list
end

local script, why = loadstring(code, "@" .. file, "t")
if not script then refuse(why .. ": give the text of a script in Lua 5.1") end
forConstants(script, checkLiteral)
setfenv(script, env)()

local apply = rawget(env, "apply")
if type(apply) ~= "function" then
    refuse("it has no global function apply: write function apply(state, record, out) ... end")
end

local COLUMNS = '{ {count = 0}, {last = ""} }'
local names, initials, isColumn = {}, {}, {}
for i, column in ipairs(listOf("columns", "table", COLUMNS)) do
    local name, value = next(column)
    if type(name) ~= "string" or next(column, name) ~= nil
        or type(value) ~= "number" and type(value) ~= "string" then
        refuse("column " .. i .. " is not one name with a number or string: write columns = "
            .. COLUMNS)
    end
    names[i], initials[i], isColumn[name] = name, value, true
end
if #names == 0 then refuse("it declares no state: write columns = " .. COLUMNS) end

local numbers = listOf("numbers", "string", '{ "total" }')
local texts = listOf("texts", "string", '{ "item" }')
local fields, isField = {}, {}
for _, list in ipairs{numbers, texts} do
    for _, name in ipairs(list) do
        if isField[name] then refuse("it asks for the field " .. name .. " twice: name it once") end
        fields[#fields + 1], isField[name] = name, true
    end
end
if #fields > NAMES_MAX then refuse("it asks for too many fields: declare at most 64") end

freeze(builtIn.string)  -- strings lead to it, even if the global is gone
freeze(env)

local function noColumn(_, name)
    if isColumn[name] then fail("column " .. name .. " was set to nil: give it a value") end
    fail("there is no column '" .. show(name) .. "': declare it in columns")
end
local ofState = setmetatable({}, {__index = noColumn, __newindex = noColumn})
local state = viewOf(ofState, ofState)

local PARTS = {key = 0, line = 1, time = 2, offset = 3}
local ofRecord = setmetatable({}, {__index = function(_, name)
    if isField[name] then return nil end
    if PARTS[name] then return fetch(PARTS[name]) end
    fail("the record has no field '" .. show(name) .. "': declare it in numbers or texts")
end})
local record = viewOf(ofRecord, function() fail("a record cannot be changed: use a local") end)

-- The path of every record is written out for these names, so that it has no loop and no new table.
local function spelled(list, form, between)
    local parts = {}
    for i, name in ipairs(list) do
        parts[i] = string.format((string.gsub(form, "#", i)), name)
    end
    return table.concat(parts, between)
end
local cells = spelled(names, "S[%q]", ",")
local cellsOf = loadstring("local S = ... return " .. cells, "=engine")

local function out(row)
    if row == nil or row == state then return emit(cellsOf(ofState)) end
    row = behind[row] or row
    if type(row) ~= "table" then
        fail("out takes state, or a table of columns: write out(state)")
    end
    for name in next, row do
        if not isColumn[name] then noColumn(row, name) end
    end
    return emit(cellsOf(row))
end

local call = loadstring("local S, R, apply, state, record, out = ... return function("
    .. spelled(names, "s#", ",") .. spelled(fields, ",f#", "") .. ") "
    .. spelled(names, "S[%q] = s# ", "") .. spelled(fields, "R[%q] = f# ", "")
    .. "apply(state, record, out) return " .. cells .. " end", "=engine")(
    ofState, ofRecord, apply, state, record, out)

for i, name in ipairs(names) do rawset(ofState, name, initials[i]) end

-- Writing to a table shows only when it is done, so a made-up record is tried. Any other failure
-- may be that record's fault.
local function try()
    for i, name in ipairs(fields) do ofRecord[name] = i <= #numbers and 1 or "1" end
    local _, failure = pcall(apply, state, record, function() end)
    return keepsState and failure
end

return call, try, names, initials, numbers, texts
