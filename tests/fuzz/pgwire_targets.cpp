// What a client of --pg-listen sends, before and after its login.
#include "engine/connectors/broker/whole_writes.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/server/pgwire/catalog/system_tables.h"
#include "engine/server/pgwire/login.h"
#include "engine/server/pgwire/row_input.h"
#include "engine/server/pgwire/session.h"
#include "engine/server/pgwire/values.h"
#include "engine/server/tables/row_codec.h"
#include "engine/server/views/view_messages.h"
#include "tests/fuzz/fuzz_target.h"

namespace foreshard::fuzz {
namespace {

using namespace std::string_literals;

class ScriptedClient final : public pg::Channel {
public:
    explicit ScriptedClient(std::vector<Bytes> script) : script_(std::move(script)) {}

    Status read(Bytes& to) override
    {
        if (next_ == script_.size()) return Error{Errc::kIo, "closed"};
        to += script_[next_++];
        return {};
    }
    Status write(BytesView /*bytes*/) override { return {}; }
    Status checkOpen() override { return {}; }
    Status startTls() override { return {}; }

private:
    std::vector<Bytes> script_;
    std::size_t next_ = 0;
};

sql::Output sampleView()
{
    using enum sql::TypeKind;
    return {
        "v", {{"k", {kBigint}}, {"s", {kText}}, {"d", {kDecimal, 2}}, {"t", {kTimestamp}}}, {0}};
}

class SampleStore final : public ViewStore {
public:
    Result<ViewList> views(const MayWait& /*mayWait*/) override { return views_; }
    sql::SqlDialect dialect() const override { return sql::SqlDialect::kPostgres; }
    Result<sql::RowPages> read(const sql::Output& view, const sql::WantedKeys& /*keys*/,
                               const MayWait& /*mayWait*/) override
    {
        return pg::pagesOfTexts(view.columns,
                                {{"1", "a,\"", "-0.05", "2026-01-01 10:00:00"}, {"2", "", "", ""}});
    }
    Result<ViewSnapshot> snapshot(const sql::Output& view, const MayWait& mayWait) override
    {
        return ViewSnapshot(
            [rows = read(view, {}, mayWait).value()](const sql::WantedKeys&) { return rows; });
    }
    Result<ViewChanges> subscribe(const sql::Output& view, std::size_t /*lagBytesMax*/,
                                  const MayWait& mayWait) override
    {
        return ViewChanges([rows = read(view, {}, mayWait)](const MayWait&) mutable {
            return std::exchange(rows, Error{Errc::kBusy, "ended"});
        });
    }
    Result<std::vector<ClusterSnapshot>> status(const MayWait& /*mayWait*/) override
    {
        return std::vector<ClusterSnapshot>(1);
    }

private:
    ViewList views_ = std::make_shared<std::vector<sql::Output>>(1, sampleView());
};

Bytes withLength(BytesView body, std::size_t counted = 4)
{
    Bytes packet;
    pg::putNumber(packet, 4, body.size() + counted);
    return packet.append(body);
}

void runPgLogin(BytesView input)
{
    const std::vector<BytesView> packets = pieces(input);
    ScriptedClient client({packets.begin(), packets.end()});
    pg::Wire wire(client);
    Result<pg::Startup> startup = pg::readStartup(wire, true);
    if (!startup.ok()) return;
    static_cast<void>(pg::Settings::of(startup->parameters));
    pg::Users users;
    const Bytes key = Bytes(43, 'A') + '=';
    FS_CHECK(users.add("u", "SCRAM-SHA-256$4096:c2FsdA==$" + key + ':' + key).ok());
    FS_CHECK(!users.authenticate(wire, startup->parameters["user"]).ok());
}

std::vector<Bytes> pgLoginSeeds()
{
    return {joined({withLength("\x04\xd2\x16\x2f"),
                    withLength("\0\3\0\0user\0u\0options\0-c statement_timeout=5s\0_pq_.a\0b\0\0"s),
                    'p' + withLength("SCRAM-SHA-256\0"s + withLength("n,,n=,r=abc", 0)),
                    'p' + withLength("c=biws,r=abc,p=" + Bytes(43, 'A') + '=')}),
            joined({withLength("\x04\xd2\x16\x2e........")})};
}

// Each line is a message without its length, so that a mutation rarely breaks the framing.
void runPgSession(BytesView input)
{
    std::vector<Bytes> script;
    while (!input.empty()) {
        const BytesView line = input.substr(0, input.find('\n', 1));
        script.push_back(line[0] + withLength(line.substr(1)));
        input.remove_prefix(std::min(input.size(), line.size() + 1));
    }
    ScriptedClient client(std::move(script));
    pg::Wire wire(client);
    SampleStore store;
    pg::QueryMemory memory{4U << 20U};
    std::atomic<bool> isCancelled{false};
    static_cast<void>(pg::runSession({client, wire, store, memory, isCancelled, 1s},
                                     pg::Settings::of({}).value()));
    FS_CHECK(memory.bytes == 0);
}

std::vector<Bytes> pgSessionSeeds()
{
    std::vector<Bytes> seeds = {
        "Ps\0select * from v where k = $1 limit $2\0\0\1\0\0\0\x15\nDSs\0\n"
        "B\0s\0\0\2\0\1\0\0\0\2\0\0\0\2\0\1\0\0\0\0019\0\1\0\1\n"
        "DP\0\nE\0\0\0\0\1\nH\nCSs\0\nS\nX"s,
        "P\0select case when $1 then d * $2 end, substr(s, $3) "
        "from v where k = any($4)\0\0\0\nDS\0"s};
    for (const char* query :
         {"select a.s, sum(b.d) from public.v a left join v b using (k) group by 1 order by "
          "min(a.t)",
          "select rank() over (order by d), (select max(k) from v) from v where k in (1, 2) offset "
          "1",
          "set names 'sjis'; select array[array[s], array[null]], array[t], array[d] from v",
          "begin; declare c cursor for subscribe to v; fetch 1 from c; close all; rollback",
          "set local time zone 'UTC'; set a.b to 1, 2; reset a.b; show all; discard all",
          "copy (select now(), current_user) to stdout (format csv, header); copy v to stdout",
          "begin isolation level repeatable read; copy foreshard.public.v (d, k) to stdout binary",
          "select 'v'::regclass, col_description(1, 2), (select x from pg_catalog.pg_index)",
          "explain select name::name collate \"C\" from pg_settings, foreshard.shards"})
        seeds.push_back('Q' + pg::terminated(query));
    return seeds;
}

void runPgValue(BytesView input)
{
    for (const pg::PgType& type : pg::allTypes())
        for (const std::int64_t oid : {type.oid, type.arrayOid})
            static_cast<void>(pg::textOfBinary(input, oid));
}

std::vector<Bytes> pgValueSeeds()
{
    return {"\0\2\0\0\x40\0\0\2\0\1\x13\x88"s, "\0\2\1\1\1\1\1\1"s,
            "\0\0\0\1\0\0\0\0\0\0\0\x17\0\0\0\1\0\0\0\1\0\0\0\4\0\0\0\7"s};
}

// The first byte chooses the form. What a table accepts must come back from its stream unchanged.
void runPushedRows(BytesView input)
{
    if (input.empty()) return;
    const auto form = static_cast<unsigned char>(input[0]);
    pg::RowInput rows;
    rows.format.isCsv = form % 4 == 1;
    rows.format.isBinary = form % 4 == 2;
    rows.format.hasHeader = rows.isHeaderBinding = rows.format.isCsv && (form & 4U) != 0;
    rows.isJson = form % 4 == 3;
    if ((form & 16U) != 0) rows.format.escape = '\\';
    sql::Output table = sampleView();
    table.columns.push_back({"j", {sql::TypeKind::kJson, 0, sql::TypeForm::kJsonb}});
    if ((form & 32U) != 0)
        table.columns = {{"at", sql::arrayOf(sql::preciseType(sql::TypeKind::kTimestamp))},
                         {"clock", sql::preciseType(sql::TypeKind::kTime)},
                         {"span", sql::postgresIntervalType()}};
    if ((form & 40U) != 0) table.primaryKey.clear();
    const RowCodec codec(table);
    const auto take = [&codec](const std::vector<pg::InputValue>& values) -> Status {
        using Kind = pg::InputValue::Kind;
        Bytes row;
        for (std::size_t i = 0; i < values.size(); ++i) {
            const auto& [kind, text] = values[i];
            FS_TRY(const Bytes cell, kind == Kind::kText   ? codec.cellOfText(i, text, {})
                                     : kind == Kind::kJson ? codec.cellOfJson(i, text, {})
                                                           : codec.nullCell(i));
            row += cell;
        }
        FS_CHECK(codec.editOf(WriteMark().text() + codec.messageAfterMark({{}, row})).value().after
                 == row);
        return {};
    };
    static_cast<void>(pg::readInputRows(rows, input.substr(1), table.columns, take));
    static_cast<void>(codec.editOf(input.substr(1)));
    static_cast<void>(WriteMark::of(input.substr(1)));
}

std::vector<Bytes> pushedRowSeeds()
{
    return {
        "\x20{\"Jul 4, 2026 1:30:00.5 PM +01\",2026/07/01,NULL}\t10:00 EST\t1 day -30 hours\r",

        "01\ta\\tb\\x41\\101\t1.5\t2026-01-01 10:00\t\\N\n\\.\n",
        "5s,k,j\r\n\"a\"\"\n\",1,\"{\"\"a\"\": 1}\"\r\n",
        '2' + Bytes(pg::kBinaryCopySignature) + "\0\5\0\0\0\x08\0\0\0\0\0\0\0\7"s
            + Bytes(18, '\xFF'),
        R"(;{"k": 1, "s": "\u00e9", "j": {"a": [null]}} [{"d": "2.5", "t": "2026-01-01T10:00Z"}])",
        R"(0{"_write":"1 2 0","op":"d","before":{"k":1,"s":"","d":null,"t":null,"j":"[]"}})"};
}

void runViewMessage(BytesView input)
{
    const std::optional<ViewMessage> message = decodeViewMessage(input);
    if (!message) return;
    for (const sql::Output& view : decodeViews(message->body))
        FS_CHECK(encodeView(decodeViews(encodeView(view)).at(0)) == encodeView(view));
    FS_CHECK(sizeOf(sql::pagesOfRows(sql::rowsOfPages({message->body}))) <= message->body.size());
}

std::vector<Bytes> viewMessageSeeds()
{
    return {encodeViewMessage({.body = encodeView(sampleView())})};
}

}  // namespace

std::vector<FuzzTarget> pgwireTargets()
{
    return {{"pg-login", runPgLogin, pgLoginSeeds},
            {"pg-session", runPgSession, pgSessionSeeds},
            {"pushed-rows", runPushedRows, pushedRowSeeds},
            {"pg-value", runPgValue, pgValueSeeds},
            {"view-message", runViewMessage, viewMessageSeeds}};
}

}  // namespace foreshard::fuzz
