#include "engine/connectors/sink/real/postgres_connection.h"
#include "engine/query/lookup/table_kinds.h"
#include "engine/query/pipeline/scalar/json_view.h"

namespace foreshard::sql {
namespace {

// Keys and rows travel as JSON, whose forms do not depend on the session's settings.
class PostgresRows final : public DatabaseRows {
public:
    PostgresRows(LookupAddress address, LookupStep step)
        : address_(std::move(address)), step_(std::move(step))
    {
    }

    Status select(const std::string& keys, const TakeRow& take) override
    {
        const Result<std::string> answer = ask(keys);
        if (!answer) {
            connection_.reset();
            return forLookup(answer.error());
        }
        ValueContext context;
        std::vector<BytesView> texts(step_.columns.size());
        for (json::Items rows(*answer); rows.next();) {
            json::Items cells(rows.value());
            for (std::size_t i = 0; i < texts.size() && cells.next(); ++i) {
                const bool staysJson = staysJson_[i] && cells.value() != "null";
                texts[i] = staysJson ? cells.value() : json::textOf(cells.value(), context);
            }
            take(texts);
        }
        return {};
    }

private:
    struct Catalog {
        std::string table;  // quoted by the server
        std::vector<std::string> names = {};
        std::vector<std::string> types = {};
    };

    // The connection's advice is meant for a sink.
    static Error forLookup(const Error& error)
    {
        if (error.code == Errc::kGap)
            return {Errc::kUnavailable, "the table was altered or dropped: restore its columns"};
        if (error.code != Errc::kUnavailable) return error;
        return error.withAdvice("check that PostgreSQL is running and the table is not locked");
    }

    Result<std::string> ask(const std::string& keys)
    {
        const bool isNew = !connection_;
        if (isNew) {
            connection_ = postgresConnection(address_.connection);
            FS_TRY_STATUS(connection_->connect());
        }
        // The settings are local because a pooler may give each transaction another session.
        FS_TRY_STATUS(connection_->run({"BEGIN READ ONLY"}));
        FS_TRY_STATUS(connection_->run(
            {"SELECT set_config('statement_timeout', '30s', true), "
             "set_config('lock_timeout', '2s', true), set_config('timezone', 'UTC', true)"}));
        if (isNew) FS_TRY_STATUS(prepareQuery());
        FS_TRY(std::string answer, connection_->run({query_, {keys}}));
        FS_TRY_STATUS(connection_->run({"COMMIT"}));
        return answer;
    }

    Result<Catalog> readCatalog()
    {
        FS_TRY(const std::string table,
               connection_->run({"SELECT coalesce(to_regclass(quote_ident($1)), to_regclass($1))",
                                 {address_.table}}));
        if (table.empty())
            return Error{Errc::kInvalid, "there is no table '" + address_.table
                                             + "': create it, or set the option 'table'"};
        FS_TRY(const std::string columns,
               connection_->run(
                   {"SELECT json_object_agg(attname, atttypid::regtype) FROM pg_attribute "
                    "WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped",
                    {table}}));
        Catalog catalog{table};
        ValueContext context;
        for (json::Items items(columns); items.next();) {
            catalog.names.emplace_back(json::textOf(items.name(), context));
            catalog.types.emplace_back(json::textOf(items.value(), context));
        }
        return catalog;
    }

    // No value of a key may make the query fail, or the job would wait forever.
    static std::string keyExpression(std::size_t index, TypeKind kind, bool isUuid)
    {
        static constexpr std::array kServerTypes = {"text",   "boolean",     "bigint", "numeric",
                                                    "float8", "timestamptz", "date",   "interval",
                                                    "text",   "text"};
        const std::string key = "(k.value ->> " + std::to_string(index) + ")";
        if (isUuid)
            return "substring(" + key + ", '^[0-9a-f]{8}-(?:[0-9a-f]{4}-){3}[0-9a-f]{12}$')::uuid";
        return key + "::" + kServerTypes[static_cast<std::size_t>(kind)];
    }

    Status prepareQuery()
    {
        FS_TRY(const Catalog catalog, readCatalog());
        FS_TRY(const ColumnList positions, locateColumns(step_.columns, catalog.names));
        const auto typeOf = [&](std::size_t i) { return catalog.types[positions[i]]; };
        const auto columnSql = [&](std::size_t i) {
            const bool asText =
                step_.columns[i].type.kind == TypeKind::kText && typeOf(i) != "uuid";
            return "t." + quotedIdentifier(catalog.names[positions[i]]) + (asText ? "::text" : "");
        };
        std::string selected;
        staysJson_.clear();
        for (std::size_t i = 0; i < positions.size(); ++i) {
            appendListed(selected, columnSql(i));
            staysJson_.push_back(step_.columns[i].type.kind == TypeKind::kJson
                                 && typeOf(i).starts_with("json"));
        }
        std::string columns = step_.keyColumns.empty() ? "1" : "";
        std::string keys = columns;
        for (std::size_t k = 0; k < step_.keyColumns.size(); ++k) {
            const std::size_t i = step_.keyColumns[k];
            appendListed(columns, columnSql(i));
            appendListed(keys, keyExpression(k, step_.columns[i].type.kind, typeOf(i) == "uuid"));
        }
        query_ = "SELECT json_agg(r.*) FROM (SELECT " + selected + " FROM " + catalog.table
                 + " t WHERE (" + columns + ") IN (SELECT " + keys
                 + " FROM json_array_elements($1::json) k) LIMIT " + std::to_string(kRowsMax + 1)
                 + ") r";
        return {};
    }

    LookupAddress address_;
    LookupStep step_;
    std::unique_ptr<SqlConnection> connection_;
    std::string query_;
    std::vector<bool> staysJson_;  // by column
};

}  // namespace

std::unique_ptr<DatabaseRows> postgresRows(LookupAddress address, LookupStep step)
{
    return std::make_unique<PostgresRows>(std::move(address), std::move(step));
}

}  // namespace foreshard::sql
