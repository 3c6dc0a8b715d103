#include "engine/connectors/sink/real/postgres_connection.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/env/real/files/cluster_folders.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/handle.h"
#include "engine/common/model/password_text.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/bulk_rows.h"
#include "engine/connectors/sink/sql_values.h"
#include "engine/connectors/sink/table_binding.h"

#include <cstring>
#include <algorithm>
#include <bit>
#include <condition_variable>
#include <libpq-fe.h>
#include <mutex>
#include <thread>

namespace foreshard {
namespace {

// A value in the binary form of the protocol: exact, whatever the session's settings are.
struct Binary {
    Oid type = 0;  // 0: the server chooses
    std::string bytes = {};
    bool isNull = false;
    bool isText = false;  // in the text form instead
};

Binary bigEndian(Oid type, std::int64_t value)
{
    Binary binary{type};
    for (int shift = 56; shift >= 0; shift -= 8)
        binary.bytes.push_back(static_cast<char>(value >> shift));
    return binary;
}

Binary binaryOf(const SqlValue& value)
{
    static constexpr Oid kInt8 = 20;
    static constexpr Oid kText = 25;
    static constexpr Oid kFloat8 = 701;
    static constexpr Oid kTimestampTz = 1184;
    static constexpr std::int64_t kYear2000Ms = 946'684'800'000;
    return std::visit(
        Overloaded{
            [](std::monostate) { return Binary{.isNull = true}; },
            [](const SqlTypedText& typed) {
                return Binary{typed.type, typed.text.value_or(""), !typed.text, true};
            },
            [](const std::string& text) {
                return Binary{kText, text};
            },
            [](std::int64_t whole) { return bigEndian(kInt8, whole); },
            [](double number) { return bigEndian(kFloat8, std::bit_cast<std::int64_t>(number)); },
            [](std::chrono::milliseconds time) {
                return bigEndian(kTimestampTz, (time.count() - kYear2000Ms) * 1000);
            }},
        value);
}

std::string reasonOf(const PGconn* connection)
{
    const std::string_view text = PQerrorMessage(connection);
    return printable(text.substr(0, text.find('\n')));
}

// With the detail and hint, and the reasons of further hosts.
std::string fullReasonOf(const PGconn* connection)
{
    const std::vector<std::string_view> lines = splitAt(PQerrorMessage(connection), '\n');
    std::string reason = printable(lines.front());
    for (const std::string_view line : std::span(lines).subspan(1))
        if (line.starts_with("DETAIL:") || line.starts_with("HINT:")
            || line.find("FATAL:") != std::string_view::npos)
            reason.append(" (").append(printable(line)).append(")");
    return reason;
}

// A verbose message has the SQLSTATE in every language: too few resources, a shutdown, or a
// database that is closed for now. PgBouncer's limit and target_session_attrs have no such code.
bool mayLogInLater(const PGconn* connection)
{
    const std::string_view text = PQerrorMessage(connection);
    const auto signs = {":  53", ":  57", ":  55000", "no more connections allowed",
                        "session is read-only", "server is in hot standby mode"};
    return std::ranges::any_of(
        signs, [text](const char* sign) { return text.find(sign) != std::string_view::npos; });
}

Error serverAway(const PGconn* connection)
{
    return Error{Errc::kUnavailable, fullReasonOf(connection)}.withAdvice(
        "check that PostgreSQL is running there, accepts writes, and supports the sslmode");
}

class PostgresConnection final : public SqlConnection {
public:
    explicit PostgresConnection(PostgresSettings settings) : settings_(std::move(settings)) {}

    SqlDialect dialect() const override
    {
        return {{"bigint", "double precision", "text", "timestamptz", "numeric", "boolean", "date",
                 "text", "timestamp", "time", "bytea"},
                true,
                2000,
                63,
                {"tableoid", "xmin", "cmin", "xmax", "cmax", "ctid"}};
    }

    Status connect() override
    {
        heartbeat_ = {};
        connection_.reset();
        FS_TRY(connection_, logInToPostgres(settings_));
        FS_TRY(const std::string encoding, run({"SHOW server_encoding"}));
        if (encoding != "UTF8" && encoding != "SQL_ASCII")
            return Error{Errc::kInvalid,
                         "the database cannot store all text: its encoding is "
                             + printable(encoding)
                             + ": use one created with `createdb -E UTF8 -T template0`"};
        return {};
    }

    // The settings are local because a pooler may give each transaction another session. The
    // timeout releases the locks of a writer that freezes.
    Status beginTransaction() override
    {
        const std::lock_guard lock(mutex_);
        refusal_.reset();
        const Handle<PGresult, PQclear> result(
            PQexec(connection_.get(),
                   "BEGIN; SET LOCAL idle_in_transaction_session_timeout='10s'; "
                   "SET LOCAL timezone='UTC'; SET LOCAL datestyle='ISO,YMD'; "
                   "SET LOCAL intervalstyle='postgres'; "
                   "SELECT set_config('synchronous_commit','on',true) "
                   "WHERE current_setting('synchronous_commit')='off'"));
        if (PQresultStatus(result.get()) != PGRES_TUPLES_OK) return errorOf(result.get());
        return {};
    }

    void allowPauses() override
    {
        heartbeat_ = std::jthread([this](const std::stop_token& stop) { sendHeartbeats(stop); });
    }

    Result<std::string> run(const SqlStatement& statement) override
    {
        const std::lock_guard lock(mutex_);
        refusal_.reset();
        std::vector<Binary> binaries(statement.values.size());
        std::transform(statement.values.begin(), statement.values.end(), binaries.begin(),
                       binaryOf);
        std::vector<Oid> types;
        std::vector<const char*> values;
        std::vector<int> lengths;
        std::vector<int> areBinary;
        for (const Binary& binary : binaries) {
            types.push_back(binary.type);
            values.push_back(binary.isNull ? nullptr : binary.bytes.data());
            areBinary.push_back(binary.isText ? 0 : 1);
            lengths.push_back(static_cast<int>(binary.bytes.size()));
        }
        const Handle<PGresult, PQclear> result(
            PQexecParams(connection_.get(), statement.text.c_str(), static_cast<int>(values.size()),
                         types.data(), values.data(), lengths.data(), areBinary.data(), 0));
        const ExecStatusType status = PQresultStatus(result.get());
        if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) return errorOf(result.get());
        const auto rows = static_cast<std::size_t>(PQntuples(result.get()));
        if (statement.expected && rows != statement.expected->count) {
            refusal_ = SqlRefusal{statement.expected->otherwise.message};
            return statement.expected->otherwise;
        }
        return std::string(rows > 0 ? PQgetvalue(result.get(), 0, 0) : "");
    }

    bool appendsInBulk() const override { return true; }

    Status appendRows(const SqlTable& table, std::span<const OutputBatch> batches) override
    {
        const std::lock_guard lock(mutex_);
        refusal_.reset();
        const std::string copy = "COPY " + table.target.sql + " ("
                                 + sql_values::columnList(table.columns) + ") FROM STDIN";
        Handle<PGresult, PQclear> result(PQexec(connection_.get(), copy.c_str()));
        if (PQresultStatus(result.get()) == PGRES_COPY_IN) {
            if (!sendRows(BulkRows(table, batches))) return away();
            result.reset(PQgetResult(connection_.get()));
            while (PQstatus(connection_.get()) == CONNECTION_OK
                   && Handle<PGresult, PQclear>(PQgetResult(connection_.get()))) {
            }
            if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) return {};
        }
        // An INSERT decides whether it was a row, the statement, or COPY as such.
        const Error error = errorOf(result.get());
        if (error.code == Errc::kInvalid) refusal_ = SqlRefusal{error.message};
        return error;
    }

    std::optional<SqlRefusal> refusal() const override { return refusal_; }

private:
    // Each empty statement restarts the timeout of beginTransaction().
    void sendHeartbeats(const std::stop_token& stop)
    {
        std::condition_variable_any stopped;
        std::unique_lock lock(mutex_);
        while (!stopped.wait_for(lock, stop, std::chrono::seconds(1),
                                 [&stop] { return stop.stop_requested(); })) {
            if (PQtransactionStatus(connection_.get()) != PQTRANS_INTRANS) continue;
            PQclear(PQexec(connection_.get(), ""));
            // The COMMIT of a cancelled transaction would succeed, and roll it back.
            if (PQtransactionStatus(connection_.get()) == PQTRANS_INERROR) connection_.reset();
        }
    }

    // In parts, so that the server loads one while the next is formatted.
    bool sendRows(BulkRows rows)
    {
        constexpr std::size_t kPartBytes = 64U << 10U;
        for (ByteWriter part; rows.left() > 0; part.clear()) {
            while (rows.left() > 0 && part.size() < kPartBytes) {
                rows.next();
                rows.writeForCopy(part);
            }
            const BytesView text = part.view();
            if (PQputCopyData(connection_.get(), text.data(), static_cast<int>(text.size())) != 1)
                return false;
        }
        return PQputCopyEnd(connection_.get(), nullptr) == 1;
    }

    std::string reason() const { return reasonOf(connection_.get()); }
    Error away() const { return serverAway(connection_.get()); }

    // By SQLSTATE: appendix A of PostgreSQL's manual.
    Error errorOf(const PGresult* result)
    {
        const char* const state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
        if (state == nullptr || PQstatus(connection_.get()) != CONNECTION_OK) return away();
        const auto isOf =
            [code = std::string_view(state)](std::initializer_list<const char*> classes) {
                return std::any_of(classes.begin(), classes.end(),
                                   [code](const char* one) { return code.starts_with(one); });
            };
        // Connection, a standby, deadlock, resources, locks, shutdown, the server's files.
        if (isOf({"08", "25", "40", "53", "55P03", "57", "58"})) return away();
        // Two sessions have made the same table at once.
        const char* const schema = PQresultErrorField(result, PG_DIAG_SCHEMA_NAME);
        if (isOf({"42P07", "42710"})
            || (schema != nullptr && std::string_view(schema) == "pg_catalog"))
            return away();
        if (isOf({"42P01", "42703", "42804", "42P10"})) return tableChanged(reason());
        const auto field = [result](int code) {
            const char* const text = PQresultErrorField(result, code);
            return std::string(text == nullptr ? "" : text);
        };
        std::string words = printable(field(PG_DIAG_MESSAGE_PRIMARY));
        for (const int code : {PG_DIAG_MESSAGE_DETAIL, PG_DIAG_MESSAGE_HINT})
            if (!field(code).empty()) words += " (" + printable(field(code)) + ')';
        // Equal keys, a value, a constraint, a view's check, a row's size, a trigger's exception.
        // The codes of a policy's check, of RAISE and of some types' input functions are not
        // specific. The context of a failed conversion names the parameter, as in $1.
        const std::string function = field(PG_DIAG_SOURCE_FUNCTION);
        const bool inParameter = isOf({"42601", "42622", "XX000"})
                                 && field(PG_DIAG_CONTEXT).find('$') != std::string::npos
                                 && field(PG_DIAG_INTERNAL_QUERY).empty();
        if (isOf({"21", "22", "23", "44", "54000", "P0"}) || inParameter
            || function == "ExecWithCheckOptions" || function == "exec_stmt_raise")
            refusal_ = {words, field(PG_DIAG_COLUMN_NAME), field(PG_DIAG_CONSTRAINT_NAME)};
        return {Errc::kInvalid,
                words + ": PostgreSQL refused the statement: fix the cause, and restart"};
    }

    PostgresSettings settings_;
    std::shared_ptr<PGconn> connection_;
    std::optional<SqlRefusal> refusal_;
    std::mutex mutex_;  // guards the connection against the heartbeat
    std::jthread heartbeat_;
};

bool isPostgresHost(std::string_view host)
{
    if (host.starts_with('/') || host.starts_with('@'))  // a socket
        return host.find_first_of("=;&?") == std::string_view::npos;
    return host.find_first_of("=;&?@ ") == std::string_view::npos
           && std::ranges::count(host, ':') != 1;
}

// After a wrong separator, libpq takes a password for a part of another value. Values appear in
// the sink's name and in the messages of libpq and the server.
bool isMistyped(const std::string& name, const std::string& value)
{
    const auto contains = [&value](const char* characters) {
        return value.find_first_of(characters) != std::string::npos;
    };
    if (name == "password" || name == "sslpassword") return false;
    if (name.ends_with("application_name")) return mayContainPassword(value) && contains("=");
    if (mayContainPassword(value)) return true;
    if (name == "port") return value.find_first_not_of("0123456789, ") != std::string::npos;
    if (name.starts_with("host")) return !std::ranges::all_of(splitAt(value, ','), isPostgresHost);
    if (name == "user") return contains("=;&?:,");
    return contains(name == "options" || value.starts_with('/') ? ";&?" : "=;&?:");
}

Error mistypedSetting(const std::string& name)
{
    return {Errc::kInvalid,
            "the postgres: address is invalid: the value of " + name
                + " contains a separator, and is not shown as it may include a password: write "
                  "'postgres:host=H dbname=D user=U password=P?table=T' or "
                  "postgres://U:P@H/D?table=T; if the value is correct, set it in libpq's "
                  "environment instead (PGUSER, PGDATABASE and so on)"};
}

}  // namespace

Result<PostgresSettings> parsePostgres(const std::string& conninfo, const std::string& query)
{
    const Error wrong{Errc::kInvalid,
                      "the postgres: address is invalid: a name is unknown, or a value is not "
                      "quoted: write 'postgres:host=H dbname=D user=U?table=T', or "
                      "postgres://U@H/D?table=T with %XX for each of / ? & @ % in a password"};
    // Else libpq would take a part of a password for the host or the database.
    if (const std::size_t url = conninfo.find("//"); url < conninfo.find('=')) {
        const std::size_t at = conninfo.rfind('@');
        if (at != std::string::npos && conninfo.find_first_of("@/", url + 2) != at) return wrong;
    }
    PostgresSettings settings;
    for (const std::string& text :
         {(conninfo.starts_with("//") ? "postgres:" : "") + conninfo, "postgres://?" + query}) {
        const Handle<PQconninfoOption, PQconninfoFree> options(
            PQconninfoParse(text.c_str(), nullptr));
        if (!options) return wrong;
        for (const PQconninfoOption* option = options.get(); option->keyword != nullptr; ++option)
            if (option->val != nullptr) settings[option->keyword] = option->val;
    }
    for (const auto& [name, value] : settings)
        if (isMistyped(name, value)) return mistypedSetting(name);
    for (const auto& [name, value] : settings)
        if (name.ends_with("file") || name.ends_with("cert") || name == "sslkey"
            || name.starts_with("sslcrl"))
            FS_TRY_STATUS(refuseClusterFolder(value));
    return settings;
}

std::string publicConninfo(const PostgresSettings& settings)
{
    std::string text;
    for (const char* name : {"service", "host", "hostaddr", "port", "dbname", "user", "options"}) {
        const auto found = settings.find(name);
        if (found == settings.end() || found->second.empty()) continue;
        text.append(text.empty() ? "" : " ").append(name).append("=");
        for (const char c : found->second)
            text.append(c == ' ' || c == '\'' || c == '\\' ? "\\" : "").push_back(c);
    }
    return text;
}

Result<std::shared_ptr<pg_conn>> logInToPostgres(PostgresSettings settings)
{
    // The connection to an unresponsive host times out within 30 seconds.
    settings.insert({{"connect_timeout", "5"},
                     {"keepalives_idle", "10"},
                     {"keepalives_interval", "5"},
                     {"tcp_user_timeout", "30000"},
                     {"fallback_application_name", "foreshard"}});
    settings["client_encoding"] = "UTF8";
    std::vector<const char*> names;
    std::vector<const char*> values;
    for (const auto& [name, value] : settings) {
        names.push_back(name.c_str());
        values.push_back(value.c_str());
    }
    names.push_back(nullptr);
    values.push_back(nullptr);
    std::shared_ptr<PGconn> connection(PQconnectdbParams(names.data(), values.data(), 0), PQfinish);
    PQsetNoticeProcessor(
        connection.get(), [](void*, const char*) {}, nullptr);
    const std::string reason = fullReasonOf(connection.get());
    // libpq gives no code for a failed login, except in the message of a verbose repetition. The
    // failure is a refusal only if the server takes connections before it and after it.
    for (int tries = 1; PQstatus(connection.get()) != CONNECTION_OK; ++tries) {
        const PGPing ping = PQpingParams(names.data(), values.data(), 0);
        if (ping == PQPING_REJECT || ping == PQPING_NO_RESPONSE)
            return serverAway(connection.get());
        if (mayLogInLater(connection.get()))
            return Error{Errc::kUnavailable, reason}.withAdvice(
                "if this persists, check the server's state and its connection limits");
        if (tries == 3) break;
        PQsetErrorVerbosity(connection.get(), PQERRORS_VERBOSE);
        PQreset(connection.get());
        PQsetErrorVerbosity(connection.get(), PQERRORS_DEFAULT);
    }
    if (PQstatus(connection.get()) == CONNECTION_OK) return connection;
    const char* const password = PQpass(connection.get());
    const bool hasPassword = password != nullptr && *password != '\0';
    // The server looks for the database only after it has accepted the login.
    const bool lacksDatabase = std::strstr(PQerrorMessage(connection.get()), ":  3D000") != nullptr;
    return Error{
        Errc::kInvalid,
        reason + ": check database, user, password and the other settings",
        hasPassword || lacksDatabase ? ErrorReason::kUnspecified : ErrorReason::kNoCredentials};
}

std::unique_ptr<SqlConnection> postgresConnection(PostgresSettings settings)
{
    return std::make_unique<PostgresConnection>(std::move(settings));
}

}  // namespace foreshard
