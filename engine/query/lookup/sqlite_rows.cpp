#include "engine/common/model/plain_text.h"
#include "engine/common/sqlite/sqlite.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/lookup/table_kinds.h"

#include <sqlite3.h>

namespace foreshard::sql {
namespace {

class SqliteRows final : public DatabaseRows {
public:
    SqliteRows(LookupAddress address, LookupStep step)
        : address_(std::move(address)), step_(std::move(step))
    {
    }

    Status select(const std::string& keys, const TakeRow& take) override
    {
        return read(keys, take).during(address_.path);
    }

private:
    static Error explain(int code, const std::string& message)
    {
        if (code == SQLITE_BUSY || code == SQLITE_LOCKED || code == SQLITE_PROTOCOL)
            return {Errc::kUnavailable,
                    printable(message) + ": another program is writing: end its transaction"};
        return {Errc::kInvalid, printable(message) + ": check the path and its permissions"};
    }

    // The file is opened for each query, so that it can be replaced.
    Status read(const std::string& keys, const TakeRow& take) const
    {
        FS_TRY(const auto database,
               Sqlite::open(
                   address_.path,
                   {.readOnly = true, .lockWaitMs = 500, .explain = explain, .mayChange = true}));
        FS_TRY_STATUS(checkColumns(*database));
        FS_TRY(SqliteStatement rows, database->prepare(query()));
        std::vector<std::string> values(step_.columns.size());
        std::vector<BytesView> texts(values.size());
        return rows.bind(keys).eachRow([&] {
            for (std::size_t i = 0; i < values.size(); ++i) {
                const int column = static_cast<int>(i) + 1;
                texts[i] = kNullText;
                if (rows.isNull(column)) continue;
                const double number = rows.real(column);
                values[i] = rows.text(column);
                // SQLite's own text has only 15 digits.
                if (step_.columns[i].type.kind == TypeKind::kDouble && parseNumber(values[i]))
                    values[i] = plainDecimal(number);
                texts[i] = values[i];
            }
            take(static_cast<std::size_t>(rows.number(0)), texts);
        });
    }

    Status checkColumns(Sqlite& database) const
    {
        FS_TRY(SqliteStatement columns, database.prepare("SELECT name FROM pragma_table_xinfo(?)"));
        std::vector<std::string> names;
        FS_TRY_STATUS(
            columns.bind(address_.table).eachRow([&] { names.push_back(columns.text(0)); }));
        if (names.empty())
            return Error{Errc::kInvalid, "there is no table '" + address_.table
                                             + "': create it, or set the option 'table'"};
        FS_TRY_STATUS(locateColumns(step_.columns, names));
        return {};
    }

    // The column in the form that its key has in JSON.
    static std::string comparable(const Field& field)
    {
        std::string name = "t." + quotedIdentifier(field.name);
        if (field.type.kind == TypeKind::kDate) return "date(" + name + ", 'auto')";
        if (field.type.kind != TypeKind::kTimestamp) return name;
        return "strftime('%Y-%m-%dT%H:%M:%fZ', " + name + ", 'auto')";
    }

    // IN scans a table without an index only once. The join then pairs the few rows with their
    // keys, by the same affinity and collation.
    std::string query() const
    {
        std::string selected;
        for (const Field& field : step_.columns)
            appendListed(selected, "t." + quotedIdentifier(field.name));
        std::string columns = step_.keyColumns.empty() ? "1" : "";
        std::string keys = columns;
        std::string equal = "true";
        for (std::size_t i = 0; i < step_.keyColumns.size(); ++i) {
            const std::string column = comparable(step_.columns[step_.keyColumns[i]]);
            const std::string key = "k.value ->> " + std::to_string(i);
            const std::string name = "foreshard_key_" + std::to_string(i);
            appendListed(columns, column);
            appendListed(keys, key);
            appendListed(selected, column);
            selected.append(" AS ").append(name);
            equal.append(" AND m.").append(name).append(" = ").append(key);
        }
        const std::string limit = " LIMIT " + std::to_string(kRowsMax + 1);
        return "WITH foreshard_matches AS MATERIALIZED (SELECT "
               + (selected.empty() ? "1" : selected) + " FROM " + quotedIdentifier(address_.table)
               + " t WHERE (" + columns + ") IN (SELECT " + keys + " FROM json_each(?1) k)" + limit
               + ") SELECT k.key, m.* FROM json_each(?1) k CROSS JOIN foreshard_matches m ON "
               + equal + limit;
    }

    LookupAddress address_;
    LookupStep step_;
};

}  // namespace

std::unique_ptr<DatabaseRows> sqliteRows(LookupAddress address, LookupStep step)
{
    return std::make_unique<SqliteRows>(std::move(address), std::move(step));
}

}  // namespace foreshard::sql
