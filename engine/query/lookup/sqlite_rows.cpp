#include "engine/common/model/plain_text.h"
#include "engine/common/sqlite/sqlite.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/lookup/table_kinds.h"
#include "engine/query/pipeline/scalar/stored_text.h"

#include <sqlite3.h>

namespace foreshard::sql {
namespace {

// How a key column is compared.
enum class SqliteKeyForm : std::uint8_t {
    kPlain,
    kTrimmed,       // COLLATE RTRIM
    kNumberAsText,  // a fraction in a column that does not convert texts to numbers
    kNumberAsBlob   // as the SQLite sink stores a wide decimal
};

// The column's affinity is TEXT or BLOB, by section 3.1 of sqlite.org/datatype3.html.
constexpr const char* kSqliteKeepsTexts = R"(
SELECT count(*) FROM pragma_table_xinfo(?1) WHERE name = ?2 COLLATE NOCASE AND type NOT LIKE '%int%'
  AND (type LIKE '%char%' OR type LIKE '%clob%' OR type LIKE '%text%' OR type LIKE '%blob%'
       OR lower(type) IN ('', 'any')))";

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
        std::vector<SqliteKeyForm> forms;
        for (const std::size_t column : step_.keyColumns) {
            FS_TRY(forms.emplace_back(), formOf(*database, step_.columns[column]));
        }
        FS_TRY(SqliteStatement rows, database->prepare(query(forms)));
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
            if (hasEqualDigits(rows, texts)) take(static_cast<std::size_t>(rows.number(0)), texts);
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

    Result<SqliteKeyForm> formOf(Sqlite& database, const Field& field) const
    {
        const TypeKind kind = field.type.kind;
        if (kind == TypeKind::kDate || kind == TypeKind::kTimestamp) return SqliteKeyForm::kPlain;
        if (kind == TypeKind::kNumeric) {
            // BLOBs sort after all other values, so an index finds them.
            FS_TRY(
                const std::int64_t hasBlobs,
                database.number("SELECT EXISTS (SELECT 1 FROM " + quotedIdentifier(address_.table)
                                + " t WHERE t." + quotedIdentifier(field.name) + " >= x'')"));
            if (hasBlobs != 0) return SqliteKeyForm::kNumberAsBlob;
        }
        if (field.type.isNumber() && kind != TypeKind::kBigint) {
            FS_TRY(SqliteStatement keepsTexts, database.prepare(kSqliteKeepsTexts));
            FS_TRY_STATUS(keepsTexts.bind(address_.table).bind(field.name).step());
            return keepsTexts.number(0) > 0 ? SqliteKeyForm::kNumberAsText : SqliteKeyForm::kPlain;
        }
        // No pragma has a column's collation, but a UNION uses that of its first operand.
        FS_TRY(const std::int64_t distinct,
               database.number("SELECT count(*) FROM (SELECT t." + quotedIdentifier(field.name)
                               + " FROM " + quotedIdentifier(address_.table)
                               + " t WHERE 0 UNION SELECT 'a' UNION SELECT 'a ')"));
        return distinct == 1 ? SqliteKeyForm::kTrimmed : SqliteKeyForm::kPlain;
    }

    // SQLite compares doubles and milliseconds, which cannot tell all values apart. The last
    // columns of a result row have the key for each such value that is stored as text, and
    // otherwise NULL.
    bool hasEqualDigits(const SqliteStatement& row, std::span<const BytesView> texts) const
    {
        const std::size_t parts = step_.keyColumns.size();
        for (std::size_t i = 0; i < parts; ++i) {
            const auto key = static_cast<int>(1 + texts.size() + parts + i);
            if (row.isNull(key)) continue;
            Column both{step_.columns[step_.keyColumns[i]].type};
            ValueContext values;
            if (appendParsedValue(both, texts[step_.keyColumns[i]], values)
                && (!appendParsedValue(both, row.text(key), values) || !both.isEqualAt(0, 1)))
                return false;
        }
        return true;
    }

    // The column in the form that its key has in JSON.
    static std::string comparable(const Field& field, SqliteKeyForm form)
    {
        std::string name = "t." + quotedIdentifier(field.name);
        // A cast turns any text into a number, but only a numeral equals its cast.
        const std::string number = "CAST(" + name + " AS NUMERIC)";
        if (form == SqliteKeyForm::kNumberAsBlob)
            return "iif(typeof(" + name + ") <> 'text' OR " + name + " = " + number + ", " + number
                   + ", NULL)";
        if (form == SqliteKeyForm::kNumberAsText)
            return "iif(" + name + " = " + number + ", " + number + ", NULL)";
        if (field.type.kind == TypeKind::kDate) return "date(" + name + ", 'auto')";
        if (field.type.form == TypeForm::kUuid) return "lower(" + name + ")";
        if (field.type.form == TypeForm::kChar) return "rtrim(" + name + ", ' ')";
        return field.type.kind == TypeKind::kTimestamp ? inMillis(name) : name;
    }

    static std::string inMillis(const std::string& time)
    {
        return "strftime('%Y-%m-%dT%H:%M:%fZ', " + time + ", 'auto')";
    }

    // IN scans a table without an index only once. The join then pairs the few rows with their
    // keys, by the same affinity and collation.
    std::string query(const std::vector<SqliteKeyForm>& forms) const
    {
        std::string selected;
        for (const Field& field : step_.columns)
            appendListed(selected, "t." + quotedIdentifier(field.name));
        std::string columns = step_.keyColumns.empty() ? "1" : "";
        std::string keys = columns;
        std::string equal = "true";
        std::string digits;
        for (std::size_t i = 0; i < step_.keyColumns.size(); ++i) {
            const Field& field = step_.columns[step_.keyColumns[i]];
            const std::string column = comparable(field, forms[i]);
            const bool isTime = field.type.kind == TypeKind::kTimestamp;
            const std::string written = "k.value ->> " + std::to_string(i);
            const std::string key = isTime ? inMillis(written) : written;
            const std::string name = "foreshard_key_" + std::to_string(i);
            // In SQLite 3.40, the join's Bloom filter takes texts of different lengths as unequal.
            const auto joined = [&](const std::string& value) {
                return forms[i] == SqliteKeyForm::kTrimmed ? "rtrim(" + value + ", ' ')" : value;
            };
            appendListed(columns, column);
            appendListed(keys, key);
            appendListed(selected, joined(column));
            selected.append(" AS ").append(name);
            equal.append(" AND m.").append(name).append(" = ").append(joined(key));
            const bool isDecimal = field.type.isExact() && field.type.kind != TypeKind::kBigint;
            digits += isDecimal || (isTime && field.type.scale > 0)
                          ? ", iif(typeof(m." + quotedIdentifier(field.name)
                                + ") IN ('text', 'blob'), "
                                + (isTime ? written : "k.value -> " + std::to_string(i)) + ", NULL)"
                          : ", NULL";
        }
        const std::string limit = " LIMIT " + std::to_string(kRowsMax + 1);
        return "WITH foreshard_matches AS MATERIALIZED (SELECT "
               + (selected.empty() ? "1" : selected) + " FROM " + quotedIdentifier(address_.table)
               + " t WHERE (" + columns + ") IN (SELECT " + keys + " FROM json_each(?1) k)" + limit
               + ") SELECT k.key, m.*" + digits
               + " FROM json_each(?1) k CROSS JOIN foreshard_matches m ON " + equal + limit;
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
