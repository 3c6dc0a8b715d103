// The sandbox's pattern functions: LuaJIT's results, with bounded work.
#include "engine/query/operator/lua_patterns.h"
#include "engine/query/operator/script_function.h"

#include <QTest>

#include <lua.hpp>

namespace foreshard {
namespace {

constexpr char kComparison[] = R"lua(
local items = {'a', 'b', ' ', '.', '%s', '%a', '%W', '[ab]', '[^a]', '[a-c%d]', '[]-]', '(', ')',
    '()', '(.-)', '(a*)', '.*', '%s*', 'b+', '*', '+', '-', '?', '^', '$', '%1', '%2', '%b()',
    '%baa', '%f[%w]', '%f', '%', '[', ']', '%z', '\0', '[\128-\255]'}
local letters = {'a', 'a', 'a', 'b', 'b', ' ', ' ', '(', ')', '1', '-', ']', '^', '\0', '\200'}
local replacements = {'', '<%0>', '%1%%', '%2', 'x%', 7, {a = 'A', b = false, [' '] = {}}, true,
    function(_, second) return second end}
local function pick(list) return list[math.random(#list)] end
local function draw(list, most)
    local text = ''
    for _ = 1, math.random(0, most) do text = text .. pick(list) end
    return text
end
local function shown(ok, ...)
    if not ok then return 'error' end
    local text = ''
    for i = 1, select('#', ...) do
        local value = select(i, ...)
        if type(value) == 'function' then
            for _ = 1, 5 do text = text .. shown(pcall(value)) .. ';' end
        else
            text = text .. type(value) .. ' ' .. tostring(value) .. ','
        end
    end
    return text
end
local function compare(name, ...)
    local wanted, got = shown(pcall(own[name], ...)), shown(pcall(string[name], ...))
    if got ~= wanted then error(('%s: %q, not %q, for %q %q'):format(name, got, wanted, ...)) end
end
local bytes = ''
for byte = 0, 255 do bytes = bytes .. string.char(byte) end
for byte = 0, 255 do compare('gsub', bytes, '%' .. string.char(byte), '') end
math.randomseed(1)
for _ = 1, 40000 do
    local text, pattern = draw(letters, 12), draw(items, 6)
    compare('find', text, pattern, math.random(-14, #text + 1), math.random(9) == 1)
    compare('match', text, pattern)
    compare('gmatch', text, pattern)
    compare('gsub', text, pattern, pick(replacements), math.random(-1, 20))
end
)lua";

// The error, if any. The table `own` has LuaJIT's functions.
QByteArray runWithSteps(std::int64_t steps, const std::string& code)
{
    const std::unique_ptr<lua_State, void (*)(lua_State*)> lua(luaL_newstate(), lua_close);
    luaL_openlibs(lua.get());
    FS_CHECK(!luaL_dostring(lua.get(), "own = {} for k, f in pairs(string) do own[k] = f end"));
    openBoundedPatterns(lua.get(), steps);
    return luaL_dostring(lua.get(), code.c_str()) ? lua_tostring(lua.get(), -1) : "";
}

}  // namespace

class LuaPatternsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void randomPatterns_giveTheResultsOfLuaJit()
    {
        QCOMPARE(runWithSteps(INT64_MAX, kComparison), "");
    }

    void usualPatterns_onALongRun_takeLinearWork()
    {
        for (const std::string claim : {"s:match('^%s*(.-)%s*$') == s", "s:gsub('%s+$', '') == s",
                                        "not s:find('.-x')", "not s:gmatch('(.*) (.*) (.*)x')()"})
            QCOMPARE(
                runWithSteps(500'000, "s = 'a' .. (' '):rep(1e4) .. 'b' assert(" + claim + ')'),
                "");
    }

    void everyKindOfWork_isCounted()
    {
        for (const std::string code :
             {"s:match(('.?'):rep(50) .. 'x')", "s:find('%b()')", "s:gmatch('(.*)(.*)%1x')()",
              "s:gsub('(x?)', ('%1'):rep(1e4))", "s:find('[' .. ('x'):rep(1e4) .. ']')",
              "for i = 1, 1e4 do s:find('x', 1, true) end"})
            QVERIFY2(runWithSteps(500'000, "s = ('('):rep(1e4) " + code).contains("exceeded"),
                     code.c_str());
    }

    void depthAndCaptures_areBounded()
    {
        QVERIFY(runWithSteps(1000, "string.find('', ('a*'):rep(300))").contains("too complex"));
        QVERIFY(runWithSteps(1000, "string.find('', ('()'):rep(33))").contains("too many"));
    }

    void function_getsNewStepsForEachCall()
    {
        using enum ScriptFunction::Kind;
        const char* const code =
            "function(n) local s = ('a'):rep(16e4) for i = 1, n do s:find('b') end end";
        const auto function = ScriptFunction::load("f", code, {kNumber}, kNumber).value();
        const auto call = [&](ScriptFunction::Value n) { return function->call({&n, 1}); };
        QVERIFY(call(11'000.0).ok());
        QVERIFY(call(11'000.0).ok());
        QVERIFY(call(21'000.0).error().message.find("200 million steps") != std::string::npos);
    }
};

}  // namespace foreshard

QTEST_GUILESS_MAIN(foreshard::LuaPatternsTest)
#include "tst_lua_patterns.moc"
