#include "engine/connectors/format/table_fields.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_traits.h"

#include <algorithm>

namespace foreshard {

std::optional<TableFields> TableFields::of(const StreamSchema& schema, std::size_t source)
{
    if (!traitsOf(schema).declaresTables) return std::nullopt;
    TableFields table;
    const std::string prefix = std::to_string(source) + ':';
    for (const std::string& field : schema.operators.front().texts) {
        if (field == connectMark(source)) table.readsConnectJson = true;
        if (field == timeMark(source)) table.computesTime = true;
        if (!field.starts_with(prefix) || field.size() < prefix.size() + 2) continue;
        table.kinds.push_back(static_cast<Kind>(field[prefix.size()]));
        table.names.push_back(field.substr(prefix.size() + 2));
    }
    return table;
}

std::string TableFields::stored(std::size_t source, Kind kind, const std::string& name)
{
    return std::to_string(source) + ':' + static_cast<char>(kind) + ':' + name;
}

std::string TableFields::connectMark(std::size_t source)
{
    return "connect:" + std::to_string(source);
}

std::string TableFields::timeMark(std::size_t source) { return "time:" + std::to_string(source); }

bool TableFields::has(const std::string& name, Kind kind) const
{
    for (std::size_t i = 0; i < names.size(); ++i)
        if (kinds[i] == kind && names[i] == name) return true;
    return false;
}

bool mayHaveEventTime(const StreamSchema& schema, std::size_t source)
{
    const std::optional<TableFields> table = TableFields::of(schema, source);
    if (!table || table->computesTime) return true;
    const Result<StreamSchema> own = schemaOfSource(schema, source);
    return own.ok() && !own->timeField.empty()
           && std::ranges::count(table->kinds, TableFields::Kind::kEnvelope) == 0;
}

}  // namespace foreshard
