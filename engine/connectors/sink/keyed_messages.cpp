#include "engine/connectors/sink/keyed_messages.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/wire/output_codec.h"
#include "engine/connectors/sink/row_text.h"

#include <algorithm>
#include <unordered_map>

namespace foreshard {
namespace {

std::string jsonValueOf(const Cell& cell, CellType type, TimestampFormat timestamps)
{
    std::string text = jsonCell(cell);
    const bool isTime = std::holds_alternative<EventTime>(cell) || type == CellType::kLocalTime;
    if (timestamps == TimestampFormat::kSql && isTime) {
        std::ranges::replace(text, 'T', ' ');
        std::erase(text, 'Z');
    }
    return text;
}

Bytes jsonObjectOf(const std::vector<OutputColumn>& columns, const OutputRow& row,
                   TimestampFormat timestamps)
{
    Bytes object;
    for (const OutputColumn& column : columns)
        object.append(object.empty() ? "{" : ",")
            .append(jsonString(column.name))
            .append(":")
            .append(jsonValueOf(row.cells[column.place], column.type, timestamps));
    return object + '}';
}

std::vector<KeyedMessage> pipelineMessages(OperatorLayout layout, const OutputBatch& batch,
                                           TimestampFormat timestamps)
{
    std::vector<OutputColumn> key = layout.columns;
    std::erase_if(key, [](const OutputColumn& column) { return !column.primary; });
    if (key.empty() && layout.effect == RowEffect::kChanges)
        layout.columns.insert(layout.columns.begin(), {std::string(kChangeColumn)});
    std::vector<KeyedMessage> messages;
    std::unordered_map<Bytes, std::size_t> places;
    OutputUnpacker rows(batch.packed);
    for (OutputRow row; rows.next(row);) {
        if (key.empty()) {
            messages.push_back({std::nullopt, jsonObjectOf(layout.columns, row, timestamps)});
            // Equal rows share a partition, so that a deletion follows its insertion.
            if (layout.effect == RowEffect::kChanges)
                messages.back().key =
                    '{' + messages.back().value->substr(messages.back().value->find(',') + 1);
            continue;
        }
        // Only a key's last change is sent, so that an update has no tombstone.
        const auto [place, isNew] =
            places.emplace(jsonObjectOf(key, row, timestamps), messages.size());
        if (isNew) messages.push_back({place->first, std::nullopt});
        std::optional<Bytes>& value = messages[place->second].value;
        value.reset();
        if (!isRetraction(layout.effect, row))
            value = jsonObjectOf(layout.columns, row, timestamps);
    }
    return messages;
}

}  // namespace

Result<std::vector<KeyedMessage>> keyedMessagesOf(const OutputLayout& layout,
                                                  const OutputBatch& batch,
                                                  TimestampFormat timestamps)
{
    if (!layout.output.empty())
        return pipelineMessages(layout.operators.front(), batch, timestamps);
    FS_TRY(const Bytes text, rowsText(SinkFormat::kJsonl, batch));
    std::vector<KeyedMessage> messages;
    OutputUnpacker rows(batch.packed);
    std::size_t at = 0;
    for (OutputRow row; rows.next(row); at += messages.back().value->size() + 1)
        messages.push_back({Bytes(row.key), text.substr(at, text.find('\n', at) - at)});
    return messages;
}

}  // namespace foreshard
