#include "engine/connectors/sink/table_record.h"

#include "engine/common/base/letter_case.h"
#include "engine/connectors/sink/sql_values.h"

namespace foreshard {

TableRecord::TableRecord(const std::string& records, const std::string& table)
    : prefix_(lowerCase(table) + '\t')
{
    for (const std::string& line : sql_values::piecesOf(records, '\n'))
        if (line.starts_with(prefix_)) facts_.insert(line);
}

bool TableRecord::has(const char* fact, const std::string& value) const
{
    return facts_.contains(prefix_ + fact + '\t' + value);
}

void TableRecord::add(const char* fact, const std::string& value)
{
    facts_.insert(prefix_ + fact + '\t' + value);
}

std::string TableRecord::replaceIn(const std::string& records) const
{
    std::string text;
    for (const std::string& line : sql_values::piecesOf(records, '\n'))
        if (!line.starts_with(prefix_)) text += line + '\n';
    for (const std::string& line : facts_)
        text += line + '\n';
    return text;
}

}  // namespace foreshard
