#include "engine/connectors/postgres/column_types.h"

#include <map>

namespace foreshard::cdc {

std::string sqlTypeOf(const TableColumn& column)
{
    static const std::map<std::string, std::string> kTypes = {
        {"bool", "BOOLEAN"},      {"int2", "INTEGER"},
        {"int4", "INTEGER"},      {"int8", "BIGINT"},
        {"oid", "BIGINT"},        {"float4", "DOUBLE"},
        {"float8", "DOUBLE"},     {"numeric", "NUMERIC"},
        {"date", "DATE"},         {"time", "TIME"},
        {"interval", "INTERVAL"}, {"timestamptz", "TIMESTAMPTZ"},
        {"bpchar", "BPCHAR"},     {"timestamp", "TIMESTAMP_NTZ"},
        {"uuid", "UUID"},         {"bytea", "BYTEA"},
        {"json", "JSON"},         {"jsonb", "JSONB"}};
    constexpr std::int64_t kModifierOffset = 4;
    constexpr std::int64_t kScaleMax = 76;
    std::string type = kTypes.contains(column.baseType) ? kTypes.at(column.baseType) : "TEXT";
    const std::int64_t digits = (column.modifier - kModifierOffset) / 0x10000;
    const std::int64_t scale = (column.modifier - kModifierOffset) % 0x10000;
    if (type == "NUMERIC" && digits > 0 && scale <= kScaleMax)
        type += '(' + std::to_string(digits) + ", " + std::to_string(scale) + ')';
    return column.isArray ? type + "[]" : type;
}

// All integers are stored with 64 bits. Release 0.4.0 inferred TIMESTAMP for timestamptz.
bool fitsInferredType(const TableColumn& column, const std::string& inferred)
{
    const std::string type = sqlTypeOf(column);
    return type == inferred || (type == "BIGINT" && inferred == "INTEGER")
           || (column.baseType == "timestamptz"
               && inferred == (column.isArray ? "TIMESTAMP[]" : "TIMESTAMP"));
}

}  // namespace foreshard::cdc
