#include "engine/connectors/postgres/session.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/broker/handle.h"

#include <libpq-fe.h>
#include <poll.h>

namespace foreshard::cdc {
namespace {

using QueryResult = Handle<PGresult, PQclear>;

// By SQLSTATE: appendix A of PostgreSQL's manual.
Error errorOfSession(PGconn* connection, const PGresult* result = nullptr)
{
    const auto field = [result](int code) {
        const char* const text = PQresultErrorField(result, code);
        return printable(text == nullptr ? "" : text);
    };
    const std::string state = field(PG_DIAG_SQLSTATE);
    if (state.empty()) {
        const BytesView text = PQerrorMessage(connection);
        return {Errc::kUnavailable, text.empty() ? "PostgreSQL has ended the stream"
                                                 : printable(text.substr(0, text.find('\n')))};
    }
    std::string words = field(PG_DIAG_MESSAGE_PRIMARY);
    for (const char code : {PG_DIAG_MESSAGE_DETAIL, PG_DIAG_MESSAGE_HINT})
        if (!field(code).empty()) words.append(" (").append(field(code)) += ')';
    // Connection, deadlock, resources, a slot in use, locks, shutdown, the server's files; a slot
    // or publication that another session has created or dropped since it was checked.
    for (const char* passing : {"08", "40", "53", "55006", "55P03", "57", "58", "42710", "42704"})
        if (state.starts_with(passing)) return {Errc::kUnavailable, words};
    return Error{Errc::kInvalid, words}.withAdvice(
        "see the requirements in docs/reference/connectors/postgres_source.md");
}

void readSingleRow(const PGresult* result, Tuple& row)
{
    row.clear();
    for (int i = 0; i < PQnfields(result); ++i) {
        TupleValue& value = row.emplace_back();
        if (PQgetisnull(result, 0, i) == 0)
            value = {TupleValue::Kind::kText, PQgetvalue(result, 0, i)};
    }
}

}  // namespace

Status Session::open(const PostgresSettings& settings)
{
    FS_TRY(connection_, logInToPostgres(settings));
    // The log ignores row security, so a snapshot must fail rather than omit rows.
    FS_TRY_STATUS(
        rows("SET DateStyle = 'ISO, YMD'; SET IntervalStyle = iso_8601; SET TimeZone = 'UTC';"
             "SET extra_float_digits = 3; SET bytea_output = hex; SET row_security = off;"
             "SET standard_conforming_strings = on; SET jit = off; SET statement_timeout = 0;"
             "SET idle_in_transaction_session_timeout = 0; SET lock_timeout = 0;"
             "SELECT set_config(name, '0', false) FROM pg_settings "
             "WHERE name IN ('transaction_timeout', 'idle_session_timeout')"));
    return {};
}

Status Session::openForReplication(PostgresSettings settings)
{
    settings["replication"] = "database";
    return open(settings);
}

int Session::majorVersion() const { return PQserverVersion(connection_.get()) / 10000; }

Status Session::forEachRow(const std::string& sql, const std::function<Status(const Tuple&)>& take)
{
    PGconn* const server = connection_.get();
    if (PQsendQuery(server, sql.c_str()) == 0 || PQsetSingleRowMode(server) == 0)
        return errorOfSession(server);
    Tuple row;
    while (const QueryResult result{PQgetResult(server)}) {
        const ExecStatusType status = PQresultStatus(result.get());
        if (status == PGRES_COPY_BOTH) break;
        if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) continue;
        if (status != PGRES_SINGLE_TUPLE) return errorOfSession(server, result.get());
        readSingleRow(result.get(), row);
        FS_TRY_STATUS(take(row));
    }
    return {};
}

Result<std::vector<Session::Row>> Session::rows(const std::string& sql)
{
    std::vector<Row> all;
    FS_TRY_STATUS(forEachRow(sql, [&all](const Tuple& tuple) {
        Row& row = all.emplace_back();
        for (const TupleValue& one : tuple)
            row.emplace_back(one.text);
        return Status{};
    }));
    return all;
}

Result<std::string> Session::value(const std::string& sql)
{
    FS_TRY(const std::vector<Row> all, rows(sql));
    return all.empty() ? std::string() : all.front().at(0);
}

Result<BytesView> Session::receive(Nanos patience)
{
    PGconn* const server = connection_.get();
    char* data = nullptr;
    int size = PQgetCopyData(server, &data, 1);
    if (size == 0) {
        pollfd readable{PQsocket(server), POLLIN, 0};
        ::poll(&readable, 1, static_cast<int>(patience / 1ms));
        if (PQconsumeInput(server) == 0) return errorOfSession(server);
        size = PQgetCopyData(server, &data, 1);
    }
    if (size < 0) return errorOfSession(server, QueryResult(PQgetResult(server)).get());
    message_.reset(data, PQfreemem);
    return BytesView(data, static_cast<std::size_t>(size));
}

Status Session::send(BytesView message)
{
    PGconn* const server = connection_.get();
    if (PQputCopyData(server, message.data(), static_cast<int>(message.size())) == 1
        && PQflush(server) == 0)
        return {};
    return errorOfSession(server);
}

void Session::endStream()
{
    if (PQputCopyEnd(connection_.get(), nullptr) != 1) return;
    while (receive(1s).ok()) {
    }
}

}  // namespace foreshard::cdc
