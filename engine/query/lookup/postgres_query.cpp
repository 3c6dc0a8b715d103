#include "engine/query/lookup/postgres_query.h"

#include "engine/query/pipeline/scalar/json/json_view.h"

namespace foreshard::sql {
namespace {

// Tries the exact name, the name as SQL, an exact "schema.table", and the only one in any case.
constexpr char kFindLookupTable[] = R"sql(
    WITH named AS (
        SELECT c.oid, n.nspname || '.' || c.relname = $1::text AS exact
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f')
          AND (lower(n.nspname || '.' || c.relname) = lower($1::text)
               OR lower(c.relname) = lower($1::text) AND pg_table_is_visible(c.oid)))
    SELECT coalesce(to_regclass(quote_ident($1::text)),
                    CASE WHEN $1::text ~ '^("[^"]*"|[^" ])+$' THEN to_regclass($1::text) END,
                    (SELECT min(oid)::regclass FROM named WHERE exact),
                    (SELECT min(oid)::regclass FROM named HAVING count(*) = 1)))sql";

// The members of ServerColumn. A domain is replaced by its base type.
constexpr char kDescribeLookupColumns[] = R"sql(
    WITH RECURSIVE a AS (
        SELECT attnum, attname, atttypid FROM pg_attribute
        WHERE attrelid = $1::text::regclass AND attnum > 0 AND NOT attisdropped
        UNION ALL
        SELECT attnum, attname, typbasetype FROM a JOIN pg_type t ON t.oid = atttypid
        WHERE typtype = 'd')
    SELECT json_agg(json_build_array(attname, format_type(t.oid, -1), typcategory,
        CASE WHEN NOT has_schema_privilege(typnamespace, 'USAGE') THEN NULL
             WHEN typtype IN ('e', 'r', 'm') OR t.oid = 'cidr'::regtype THEN 'pg_catalog'
             ELSE (SELECT min(opcnamespace::regnamespace::text)
                   FROM pg_opclass o JOIN pg_am m ON m.oid = opcmethod
                   WHERE opcintype = t.oid AND opcdefault AND amname = 'btree') END)
        ORDER BY attnum)
    FROM a JOIN pg_type t ON t.oid = atttypid WHERE typtype <> 'd')sql";

struct ServerColumn {
    std::string name;
    std::string type;            // without a length or scale, to which a cast would round a key
    std::string category;        // pg_type.typcategory
    std::string equalitySchema;  // of the type's operator =; empty if none can be used

    std::string sql() const { return "t." + quotedIdentifier(name); }
    bool isInteger() const { return type == "smallint" || type == "integer" || type == "bigint"; }
};

struct KeyComparison {
    std::string left;  // the column and the operator
    std::string key;
    bool mayFail = false;  // for some values of the key
};

// `key` is an expression of type text.
KeyComparison compareLookupKey(const ServerColumn& column, TypeKind declared,
                               const std::string& key)
{
    const std::string plain = column.sql() + " = ";
    const bool isNumber = DataType{declared}.isNumber();
    if (column.isInteger() && declared == TypeKind::kBigint) return {plain, key + "::bigint"};
    if (column.isInteger() && declared == TypeKind::kBoolean)
        return {plain, key + "::boolean::int"};
    if (column.isInteger() && isNumber)
        return {plain,
                "CASE WHEN " + key + "::numeric % 1 = 0 THEN " + key + "::numeric::bigint END",
                true};
    if (column.type == "money" && isNumber)
        return {column.sql() + "::numeric = ", key + "::numeric"};
    if (declared == TypeKind::kNumeric) declared = TypeKind::kDecimal;
    if (declared < TypeKind::kText && column.category != "S"
        && !(isNumber && column.category == "N")) {
        // The server compares dates with timestamps, and refuses types that cannot be compared.
        static constexpr std::array kServerTypes = {"text",   "boolean",   "bigint", "numeric",
                                                    "float8", "timestamp", "date",   "interval"};
        const bool zoned = column.type == "timestamp with time zone"
                           && (declared == TypeKind::kTimestamp || declared == TypeKind::kDate);
        return {
            plain,
            key + "::" + (zoned ? "timestamptz" : kServerTypes[static_cast<std::size_t>(declared)]),
            declared > TypeKind::kDouble};
    }
    // A cast to name or "char" would shorten the key.
    if (column.equalitySchema.empty() || column.type == "name" || column.type == "\"char\"")
        return {column.sql() + "::text = ", key};
    return {column.sql() + "::" + column.type + " OPERATOR(" + column.equalitySchema + ".=) ",
            key + "::" + column.type, column.category != "S"};
}

std::string lookupKeysSql()
{
    return std::string("json_array_elements(current_setting('") + kLookupKeysSetting + "')::json)";
}

// Before PostgreSQL 16, only an exception shows that a cast fails. Keys are tried one by one only
// if the batch fails. The input functions of extensions also report syntax and internal errors.
std::string statementToDropUnfitKeys(const std::string& casts)
{
    const std::string onFailure =
        " EXCEPTION WHEN data_exception OR syntax_error OR name_too_long OR program_limit_exceeded "
        "OR feature_not_supported OR internal_error THEN ";
    return "DO $foreshard$ DECLARE one json; kept json[]; BEGIN PERFORM " + casts + " FROM "
           + lookupKeysSql() + " k;" + onFailure + "FOR one IN SELECT * FROM " + lookupKeysSql()
           + " LOOP BEGIN PERFORM " + casts + " FROM (SELECT one AS value) k;" + onFailure
           + "one := NULL; END; kept := array_append(kept, one); END LOOP; PERFORM set_config('"
           + kLookupKeysSetting + "', array_to_json(kept)::text, true); END $foreshard$";
}

// In the order of `wanted`.
Result<std::vector<ServerColumn>> readServerColumns(SqlConnection& connection,
                                                    const std::string& table, const Fields& wanted)
{
    FS_TRY(const std::string answer, connection.run({kDescribeLookupColumns, {table}}));
    std::vector<ServerColumn> all;
    std::vector<std::string> names;
    ValueContext context;
    for (json::Items items(answer); items.next();) {
        const auto part = [&](std::int64_t i) {
            return std::string(json::textOf(json::element(items.value(), i), context));
        };
        all.push_back({part(0), part(1), part(2), part(3)});
        names.push_back(part(0));
    }
    FS_TRY(const ColumnList positions, locateColumns(wanted, names));
    std::vector<ServerColumn> columns;
    columns.reserve(positions.size());
    for (const std::size_t position : positions)
        columns.push_back(all[position]);
    return columns;
}

}  // namespace

Result<PostgresLookupQuery> PostgresLookupQuery::make(SqlConnection& connection,
                                                      const std::string& table,
                                                      const LookupStep& step)
{
    FS_TRY(const std::string quoted, connection.run({kFindLookupTable, {table}}));
    if (quoted.empty())
        return Error{Errc::kInvalid,
                     "there is no table '" + table + "': create it, or set the option 'table'"};
    FS_TRY(const auto columns, readServerColumns(connection, quoted, step.columns));
    PostgresLookupQuery query;
    std::string selected = "k.n - 1 AS n";
    for (std::size_t i = 0; i < columns.size(); ++i) {
        const TypeKind kind = step.columns[i].type.kind;
        const bool isMoney = columns[i].type == "money";
        // A cast to text would append /32 to an address.
        const bool isInet = columns[i].type == "inet" && step.columns[i].type.hasOwnOrder();
        appendListed(selected, columns[i].sql()
                                   + (isInet                    ? ""
                                      : kind == TypeKind::kText ? "::text"
                                      : isMoney                 ? "::numeric"
                                                                : ""));
        query.staysJson.push_back(kind == TypeKind::kJson && columns[i].type.starts_with("json"));
    }
    std::string casts;
    std::string equal = "true";
    bool mayFail = false;
    for (std::size_t k = 0; k < step.keyColumns.size(); ++k) {
        const std::size_t i = step.keyColumns[k];
        const std::string number = std::to_string(k);
        const KeyComparison comparison =
            compareLookupKey(columns[i], step.columns[i].type.kind, "(k.value ->> " + number + ")");
        appendListed(casts, comparison.key + " AS k" + number);
        equal.append(" AND ").append(comparison.left).append("k.k").append(number);
        mayFail = mayFail || comparison.mayFail;
    }
    if (mayFail) query.dropUnfitKeys = statementToDropUnfitKeys(casts);
    appendListed(casts, "k.n");
    // The inner limit tells the planner when there are few keys.
    query.select = "SELECT json_agg(r.*) FROM (SELECT " + selected + " FROM (SELECT " + casts
                   + " FROM " + lookupKeysSql()
                   + " WITH ORDINALITY k(value, n) LIMIT $1::bigint) k JOIN " + quoted + " t ON "
                   + equal + " LIMIT " + std::to_string(DatabaseRows::kRowsMax + 1) + ") r";
    return query;
}

}  // namespace foreshard::sql
