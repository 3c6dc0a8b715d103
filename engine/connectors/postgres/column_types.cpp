#include "engine/connectors/postgres/column_types.h"

#include "engine/common/model/job/sql_lexer.h"
#include "engine/connectors/postgres/database_table.h"

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <map>

namespace foreshard::cdc {
namespace {

constexpr std::int64_t kModifierOffset = 4;
constexpr std::size_t kEnumLabelsMax = 500;  // keeps a definition within the size of a statement

std::string enumTypeOf(const std::vector<std::string>& labels, std::size_t count)
{
    std::string type = "OPEN_ENUM(";
    for (std::size_t i = 0; i < count; ++i)
        type.append(i == 0 ? "" : ", ") += inQuotes(labels[i], '\'');
    return type + ')';
}

// A negative scale is stored in 11 bits, so it also exceeds the limit. NUMERIC holds any scale.
std::string numericTypeOf(std::int64_t modifier)
{
    constexpr std::int64_t kScaleMax = 76;
    const std::int64_t digits = (modifier - kModifierOffset) / 0x10000;
    const std::int64_t scale = (modifier - kModifierOffset) % 0x10000;
    if (digits <= 0 || scale > kScaleMax) return "NUMERIC";
    return "NUMERIC(" + std::to_string(std::max(digits, scale)) + ", " + std::to_string(scale)
           + ')';
}

std::string elementTypeOf(const TableColumn& column)
{
    static const std::map<std::string, std::string> kTypes = {{"bool", "BOOLEAN"},
                                                              {"int2", "INTEGER"},
                                                              {"int4", "INTEGER"},
                                                              {"int8", "BIGINT"},
                                                              {"oid", "BIGINT"},
                                                              {"float4", "REAL"},
                                                              {"float8", "DOUBLE"},
                                                              {"date", "DATE"},
                                                              {"time", "TIME"},
                                                              {"interval", "CALENDAR_INTERVAL"},
                                                              {"timestamptz", "TIMESTAMPTZ"},
                                                              {"bpchar", "BPCHAR"},
                                                              {"timestamp", "TIMESTAMP_NTZ"},
                                                              {"uuid", "UUID"},
                                                              {"bytea", "BYTEA"},
                                                              {"json", "JSON"},
                                                              {"jsonb", "JSONB"},
                                                              {"citext", "CITEXT"},
                                                              {"inet", "INET"},
                                                              {"cidr", "INET"},
                                                              {"macaddr", "MACADDR"},
                                                              {"macaddr8", "MACADDR"},
                                                              {"money", "MONEY"}};
    const std::string& name = column.baseType;
    const auto isIn = [&name](BytesView names) {
        return names.find(' ' + name + ' ') != BytesView::npos;
    };
    if (!column.isDeterministic)
        return "INCOMPARABLE(" + inQuotes(name + " with a nondeterministic collation", '\'') + ')';
    if (!column.labels.empty() && column.labels.size() <= kEnumLabelsMax)
        return enumTypeOf(column.labels, column.labels.size());
    if (name == "numeric") return numericTypeOf(column.modifier);
    if (name == "bpchar" && column.modifier > kModifierOffset)
        return "BPCHAR(" + std::to_string(column.modifier - kModifierOffset) + ')';
    if (kTypes.contains(name)) return kTypes.at(name);
    if (isIn(" text varchar name char bit varbit xml ")) return "TEXT";
    // Equal values of these types may have different texts.
    const bool isIncomparable = isIn(" numrange nummultirange box circle line lseg path ");
    return (isIncomparable ? "INCOMPARABLE(" : "UNORDERED(") + inQuotes(name, '\'') + ')';
}

// An open enum sorts the labels that it does not know last, by their bytes.
bool keepsEnumOrder(const std::vector<std::string>& labels, const std::string& inferred)
{
    for (std::size_t known = labels.size(); known > 0; --known) {
        if (enumTypeOf(labels, known) == inferred) return true;
        if (known < labels.size() && labels[known - 1] > labels[known]) break;
    }
    return false;
}

// The types of one family hold each other's values. Release 0.4.0 inferred the second names.
std::string familyOfType(const std::string& type)
{
    if (type == "TIMESTAMPTZ") return "TIMESTAMP";
    if (type == "CALENDAR_INTERVAL") return "INTERVAL";
    return type == "INTEGER" ? "BIGINT" : type.substr(0, type.find('('));
}

}  // namespace

std::string sqlTypeOf(const TableColumn& column)
{
    return elementTypeOf(column) + (column.isArray ? "[]" : "");
}

bool comparesAsText(const TableColumn& column) { return elementTypeOf(column) == "TEXT"; }

std::string limitOfInferredType(const TableColumn& column)
{
    const std::string& before = column.inferredType;
    if (before.starts_with("INTEGER") && column.baseType == "int8")
        return "the job still computes with it as an INTEGER, whose overflow is a value error";
    const auto scaleOf = [](const std::string& type) {
        const std::size_t comma = type.find(',');
        return comma == std::string::npos ? LONG_MAX
                                          : std::strtol(type.c_str() + comma + 1, nullptr, 10);
    };
    if (before.starts_with("NUMERIC(") && scaleOf(sqlTypeOf(column)) > scaleOf(before))
        return "the job stops at the first value with more places than " + before;
    return {};
}

bool fitsInferredType(const TableColumn& column, const std::string& inferred)
{
    if (column.isArray != inferred.ends_with("[]")) return false;
    const std::string element = inferred.substr(0, inferred.size() - (column.isArray ? 2 : 0));
    const std::string before = familyOfType(element);
    const std::string now = familyOfType(elementTypeOf(column));
    if (before == "DOUBLE" && now == "REAL") return true;
    if (element == kAnyEnum) return column.baseKind == 'e' || now == "TEXT";
    if (before == "OPEN_ENUM") return keepsEnumOrder(column.labels, element);
    // Release 0.4.0 inferred TEXT for these.
    constexpr BytesView kOnceText = " OPEN_ENUM CITEXT INET MACADDR MONEY UNORDERED INCOMPARABLE ";
    return before == now
           || (before == "TEXT" && kOnceText.find(' ' + now + ' ') != BytesView::npos);
}

}  // namespace foreshard::cdc
