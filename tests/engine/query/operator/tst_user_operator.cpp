// Scripts and plug-ins as operators: what they see, what they may not do, and what is said then.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/state/keyed_state.h"
#include "engine/query/operator/operator_set.h"
#include "engine/query/operator/user_operator.h"

#include <QProcess>
#include <QTemporaryDir>
#include <QTest>

#include <cmath>
#include <sys/stat.h>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

using namespace Qt::StringLiterals;

#define SAYS(answer, words)                                                                       \
    do {                                                                                          \
        const std::string said = (answer);                                                        \
        QVERIFY2(said.find(words) != std::string::npos, (said + " | lacks: " + (words)).c_str()); \
    } while (false)

struct Rows final : RowTaker {
    void take(Offset, BytesView key, const std::vector<Cell>& row) override
    {
        text += key;
        for (const Cell& cell : row)
            text += ',' + csvCell(cell);
        text += ';';
    }
    std::string text;
};

// Record 0 has neither of its two fields.
void feed(KeyedState& state, Offset offset, Rows* rows)
{
    const Bytes key = 'k' + std::to_string(offset % 7);
    const Bytes note(offset % 40, 'n');
    Bytes more;
    packValue(more, offset == 0 ? std::nullopt : std::optional<BytesView>(note));
    RecordView record;
    record.offset = offset;
    record.key = key;
    record.value = offset == 0 ? std::nan("") : static_cast<double>(offset * offset % 31);
    record.moreValues = more;
    record.eventTimeMs = 1234;
    record.raw = "the line\r\n";
    state.apply(record, rows);
}

// The rows and the packed state after 50 frames.
Bytes history(const KeyedOperator& keyed, bool restores)
{
    auto state = std::make_unique<KeyedState>(keyed);
    Rows rows;
    for (Offset offset = 0; offset < 1000; ++offset) {
        if (offset % 20 == 0 && restores) {
            const Bytes packed = state->packFull();
            state = std::make_unique<KeyedState>(keyed);
            FS_CHECK(state->load(packed).ok());
        }
        if (offset % 20 == 0) state->beginFrame();
        feed(*state, offset, &rows);
    }
    return rows.text + state->packFull();
}

Result<std::unique_ptr<KeyedOperator>> make(const Result<OperatorText>& text)
{
    StreamSchema schema;
    FS_TRY(schema.operators.emplace_back(), text);
    return makeOperator(schema);
}

// What comes of one record: its rows, "poison: ..." or "refused: ...".
std::string answer(const Result<OperatorText>& text, Offset offset = 2, bool sink = true)
{
    const auto keyed = make(text);
    if (!keyed.ok()) return "refused: " + keyed.error().message;
    KeyedState state(**keyed);
    Rows rows;
    try {
        feed(state, offset, sink ? &rows : nullptr);
    } catch (const std::exception& exception) {
        return rows.text + "poison: " + exception.what();
    }
    return rows.text;
}

struct Case {
    std::string code;
    std::string words;
    std::string before = {};
};

constexpr char kAbi[] = "uint32_t foreshard_abi(void) { return FORESHARD_ABI; }\n";
constexpr char kDescribe[] = R"(
    const char* foreshard_describe(const char* config, ForeshardOperator* self) {
        static const ForeshardColumn columns[] = {{"t", FORESHARD_TEXT}, {"u", 7}};
        self->columns = columns;
        self->column_count = *config ? *config - '0' : 1;
        self->context = "context";
        return NULL;
    })";

std::string pluginThat(const std::string& body)
{
    return std::string(kAbi) + kDescribe + "const char* foreshard_apply(const ForeshardCall* c) {"
           + body + "; return NULL; }";
}

}  // namespace

class UserOperatorTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void script_seesStateRecordAndConstants();
    void script_ofTheMostColumnsAndFields_runs();
    void script_thatIsUnfitOrKeepsState_isRefusedAtTheStart();
    void script_thatFailsOrOverreaches_poisonsTheRecord_withOrWithoutASink();
    void script_afterAFailure_goesOnAsIfNothingHadBeen();
    void examples_twiceRestoredAndInThreads_giveTheSameBytes();
    void state_withOtherTexts_isCorrupt();
    void plugin_hasItsTextsCopied_withinLimits();
    void plugin_thatIsUnfit_isRefused();
    void plugin_thatADirectoryNames_isLoadedOnlyWhenItIsTheSameAndSafe();
    void plugin_builtAgain_isNotTakenForTheOneInMemory();

private:
    std::string at(const std::string& name) const
    {
        return folder_.path().toStdString() + '/' + name;
    }
    Result<OperatorText> script(const std::string& body, const std::string& before = {})
    {
        return wholeScript("columns = {{a = 5}, {t = 'new'}} numbers = {'value'} texts = {'note'} "
                           + before + "\nfunction apply(state, record, out) " + body + " end");
    }
    Result<OperatorText> wholeScript(const std::string& code)
    {
        FS_TRY_STATUS(disk_.writeWhole(at("s.lua"), code));
        return describeOperator(disk_, "lua:" + at("s.lua") + "?config=a&b");
    }
    Result<OperatorText> plugin(const std::string& code, const std::string& more = {})
    {
        FS_TRY_STATUS(disk_.writeWhole(at("p.c"), "#include <foreshard/plugin.h>\n" + code));
        QProcess::execute(u"cc"_s,
                          {u"-shared"_s, u"-fPIC"_s, u"-Wl,-z,nodelete"_s,
                           QStringLiteral("-I" FORESHARD_SOURCE_DIR "/resources/include"), u"-o"_s,
                           folder_.filePath(u"p.so"_s), folder_.filePath(u"p.c"_s)});
        ::chmod(at("p.so").c_str(), 0755);
        return describeOperator(disk_, "mine=plugin:" + at("./p.so") + more);
    }
    Bytes example(const std::string& name)
    {
        return disk_.readWhole(FORESHARD_SOURCE_DIR "/resources/examples/" + name).value();
    }

    QTemporaryDir folder_;
    PosixDisk disk_;
};

void UserOperatorTest::script_seesStateRecordAndConstants()
{
    const Case cases[] = {
        {"out(state) state.a = record.value state.t = record.note out()", "k2,5,new;k2,4,nn;"},
        {"out{t = record.key .. record.line .. record.time .. record.offset}",
         "k2,,k2the line12342;"},
        {"out{t = config, a = 1 / 0} out{a = 0 / 0}", "k2,inf,a&b;k2,,;"},
        {"for k in pairs{z = 1, b = 1, [3] = 1, m = 1} do out{t = '' .. k} end",
         "k2,,3;k2,,b;k2,,m;k2,,z;"},
        {"out{t = tostring({}) .. ('%s%s%d%%p'):format(out, state, 7)}",
         "k2,,tablefunctiontable7%p;"},
        {"for _, v in ipairs(L) do out{a = v + #L, t = table.concat(L) .. type(L)} end",
         "k2,3,12table;k2,4,12table;", "local L = {2} table.insert(L, 1) table.sort(L)"},
        {"local n = 0 record.note:gsub('.', function() n = n + G.G.one end) out{a = n}", "k2,2,;",
         "G = {one = 1} G.G = G"},
        {"out{a = f(4)}", "k2,24,;",
         "local max = math.max local function f(n) return n > 0 and max(n, 1) * f(n - 1) or 1 end"},
        {"for i = 1, 9990000 do end out()", "k2,5,new;"}};
    for (const Case& one : cases)
        QCOMPARE(answer(script(one.code, one.before)).c_str(), one.words.c_str());
    SAYS(answer(script("out{t = type(record.value) .. type(record.note)}"), 0), "nilnil");
}

void UserOperatorTest::script_ofTheMostColumnsAndFields_runs()
{
    const std::string most =
        "for i = 1, 64 do columns[i] = {['c' .. i] = i} end for i = 1, 63 do texts[i] = 'f\"#%' .. "
        "i end ";
    SAYS(answer(script("out()", most)), ",63,64;");
    SAYS(answer(script("", most + "columns[65] = {x = 0}")), "up to 64");
    SAYS(answer(script("", most + "texts[64] = 'x'")), "at most 64");
}

void UserOperatorTest::script_thatIsUnfitOrKeepsState_isRefusedAtTheStart()
{
    const Case cases[] = {
        {"if record.offset == 99 then n = 1 end", "s.lua:2: it keeps state in the global 'n'"},
        {"n = n + 1", "outer local 'n'", "local n = 0"},
        {"local function f() n = true end", "outer local 'n'", "local n"},
        {"T.f()", "outer local 'n'", "local T = {} do local n function T.f() n = 'x' end end"},
        {"", "outer local 'n'", "local n function string.f() n = 1 end string = nil"},
        {"seen[record.key] = true", "s.lua:2: it keeps state in a table", "local seen = {}"},
        {"table.insert(G.all, 1)", "keeps state in a table", "G = {all = {}}"},
        {"math.pi = 3", "keeps state in a table"},
        {"word()", "keeps state in an iterator", "local word = config:gmatch('.')"},
        {"", "keys have no order", "G = {[{}] = 1}"},
        {"local n = 1LL", "ffi"},
        {"if", "s.lua:2: unexpected symbol"},
        {"", "10 million steps", "while true do end"},
        {"", "declares no state", "columns = nil"},
        {"", "columns is no list", "columns = {a = 0}"},
        {"", "column 1 is not one name", "columns = {{a = 0, b = 0}}"},
        {"", "cannot be named 'a'", "columns[3] = {a = 0}"},
        {"", "cannot be named 'a b'", "columns[3] = {['a b'] = 0}"},
        {"", "above 1 MiB", "columns[3] = {b = ('x'):rep(2^20 + 1)}"},
        {"", "value twice", "texts = {'value'}"},
        {"", "256 KiB", std::string(256U << 10U, ' ')}};
    for (const Case& one : cases) {
        const auto text = script(one.code, one.before);
        SAYS(answer(text), one.words);
        QVERIFY2(!text.ok(), one.words.c_str());
    }
    for (const std::string name : {"io",           "os",         "ffi",
                                   "jit",          "debug",      "require",
                                   "package",      "load",       "loadstring",
                                   "dofile",       "pcall",      "xpcall",
                                   "coroutine",    "_G",         "getfenv",
                                   "rawset",       "next",       "setmetatable",
                                   "getmetatable", "newproxy",   "collectgarbage",
                                   "print",        "math.random"})
        SAYS(answer(script("", "local x = " + name)), "s.lua:1: there is no '");
    SAYS(answer(wholeScript("\033LJ\002")), "give the text of a script");
    SAYS(answer(wholeScript("")), "no global function apply");
    SAYS(answer(describeOperator(disk_, "lua:" + at("none.lua"))), "refused: --operator lua:");
}

void UserOperatorTest::script_thatFailsOrOverreaches_poisonsTheRecord_withOrWithoutASink()
{
    const Case cases[] = {
        {"out() error('no\\n')", "s.lua:2: no\\"},
        {"error({})", "without a message"},
        {"for i = 1, 10000000 do end", "10 million steps"},
        {"table.sort({1, 2}, function() while true do end end)", "10 million steps"},
        {"local function f() return f() end f()", "10 million steps"},
        {"local function f() return 1 + f() end f()", "stack overflow"},
        {"local function f() config:gsub('.', f) end f()", "too deeply"},
        {"local function f() table.sort({1, 2}, f) end f()", "too deeply"},
        {"local s = 'x' while true do s = s .. s end", "64 MiB"},
        {"local t while true do t = {t} end", "64 MiB"},
        {"config:rep(5e8)", "64 MiB"},
        {"state.t = ('x'):rep(2^20 + 1)", "exceeds 1 MiB"},
        {"for i = 1, 200000 do out() end", "more than 4 MiB"},
        {"state.a = '1'", "column a is a number, and was given a string"},
        {"out{t = 1}", "column t is a string"},
        {"state.a = nil", "set to nil"},
        {"state.b = 1", "no column 'b'"},
        {"out{b = 1}", "no column 'b'"},
        {"state.a = record.other", "no field 'other'"},
        {"record.value = 1", "cannot be changed"},
        {"state.t = ('%5p'):format('')", "address"},
        {"config.dump(apply)", "dump"},
        {"if record.offset == 2 then T[1] = 2 end", "keeps state in a table", "local T = {1}"}};
    for (const Case& one : cases) {
        const auto text = script("if record.key == 'k2' then " + one.code + " end", one.before);
        const std::string got = answer(text);
        SAYS(got, one.words);
        QVERIFY2(got.starts_with("poison: "), got.c_str());
        QCOMPARE(answer(text, 2, false), got);
    }
}

void UserOperatorTest::script_afterAFailure_goesOnAsIfNothingHadBeen()
{
    const auto keyed =
        make(script("for i = 1, 6e6 do end out() if record.offset == 7 then state.a = nil end"))
            .value();
    KeyedState state(*keyed);
    Rows rows;
    QVERIFY_THROWS_EXCEPTION(std::runtime_error, feed(state, 7, &rows));
    feed(state, 14, &rows);
    feed(state, 21, &rows);
    QCOMPARE(rows.text.c_str(), "k0,5,new;k0,5,new;");
}

void UserOperatorTest::examples_twiceRestoredAndInThreads_giveTheSameBytes()
{
    const Result<OperatorText> texts[] = {wholeScript(example("rises.lua")),
                                          plugin(example("rises.c"))};
    const Bytes expected = history(**make(texts[0]), false);
    QVERIFY(expected.starts_with("k1,2,1,2,nnnnnnnn;"));
    for (const auto& text : texts) {
        const auto keyed = make(text).value();
        std::array<Bytes, 8> got;
        std::vector<std::jthread> threads;
        for (std::size_t i = 0; i < got.size(); ++i)
            threads.emplace_back([&, i] { got[i] = history(*keyed, i % 2 == 0); });
        threads.clear();
        for (const Bytes& one : got)
            QVERIFY(one == expected);
    }
}

void UserOperatorTest::state_withOtherTexts_isCorrupt()
{
    const auto keyed = make(script("")).value();
    const char* fixed = keyed->initial().data();
    QVERIFY(keyed->check({fixed, BytesView("\1\0\0\0x", 5)}).ok());
    QVERIFY(!keyed->check({fixed, BytesView("\2\0\0\0x", 5)}).ok());
    QVERIFY(!keyed->check({fixed, Bytes(8, '\0')}).ok());
}

void UserOperatorTest::plugin_hasItsTextsCopied_withinLimits()
{
    const auto text = plugin(pluginThat(R"(
        char own[] = "ab";
        ForeshardValue row = {0, {own, 2}};
        c->state[0].text = c->copy(c, own, c->offset == 3 ? (size_t)-1 : 1);
        c->out(c, &row);
        own[0] = 'x';
        c->out(c, c->state);
        if (c->offset == 4) return c->context)"));
    SAYS(answer(text), "k2,ab;k2,a;");
    SAYS(answer(text, 3), "more than 1 MiB");
    QCOMPARE(answer(text, 4).c_str(), "poison: context");
}

void UserOperatorTest::plugin_thatIsUnfit_isRefused()
{
    SAYS(answer(plugin("uint32_t foreshard_abi(void) { return 99; }")), "ABI version 99");
    SAYS(answer(plugin("int other;")), "no function foreshard_abi");
    SAYS(answer(plugin(kAbi)), "no function foreshard_apply");
    SAYS(answer(plugin(pluginThat("void absent(void); absent()"))), "(undefined symbol: absent)");
    SAYS(answer(plugin(pluginThat(""), "?config=0")), "no columns");
    SAYS(answer(plugin(pluginThat(""), "?config=2")), "column u has an unknown type");
    SAYS(answer(plugin(example("rises.c"), "?config=x")), "failed to start: its config is");
    SAYS(answer(describeOperator(disk_, "plugin:" + at("p.c"))), "not a shared library");
    SAYS(answer(describeOperator(disk_, "plugin:" + at("none.so"))), "cannot be read");
    SAYS(answer(describeOperator(disk_, "plugin:" + at(""))), "is not a regular file");
}

void UserOperatorTest::plugin_thatADirectoryNames_isLoadedOnlyWhenItIsTheSameAndSafe()
{
    const OperatorText good = plugin(pluginThat("")).value();
    QCOMPARE(answer(good).c_str(), "");
    SAYS(answer(OperatorText{"plugin:" + at("./p.so"), good.code}), "not canonical");
    SAYS(answer(OperatorText{good.text, ""}), "has changed");
    SAYS(answer(OperatorText{good.text, good.code, {"value"}}), "different fields");
    ::chmod(at("p.so").c_str(), 0775);
    SAYS(answer(good), "chmod go-w");
    if (::chown(at("p.so").c_str(), 4711, 0) == 0) SAYS(answer(good), "another user");
}

void UserOperatorTest::plugin_builtAgain_isNotTakenForTheOneInMemory()
{
    const auto first = plugin(pluginThat("return \"first\""));
    SAYS(answer(first), "poison: first");
    SAYS(answer(plugin(pluginThat("return \"second\""))), "poison: second");
    SAYS(answer(first), "has changed");
}

}  // namespace foreshard

QTEST_GUILESS_MAIN(foreshard::UserOperatorTest)
#include "tst_user_operator.moc"
