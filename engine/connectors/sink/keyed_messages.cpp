#include "engine/connectors/sink/keyed_messages.h"

#include "engine/common/base/byte_writer.h"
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

class JsonObjects {
public:
    JsonObjects(std::vector<OutputColumn> columns, TimestampFormat timestamps)
        : columns_(std::move(columns)), timestamps_(timestamps)
    {
        for (const OutputColumn& column : columns_)
            names_.push_back((names_.empty() ? '{' : ',') + jsonString(column.name) + ':');
    }

    Bytes of(const OutputRow& row)
    {
        text_.clear();
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            text_.append(names_[i]);
            const Cell& cell = row.cells[columns_[i].place];
            if (std::holds_alternative<ExactNumber>(cell))
                text_.commit(writeScalar(text_.room(kScalarTextMax), cell));
            else
                text_.append(jsonValueOf(cell, columns_[i].type, timestamps_));
        }
        text_.append('}');
        return Bytes(text_.view());
    }

private:
    std::vector<OutputColumn> columns_;
    TimestampFormat timestamps_;
    std::vector<Bytes> names_;  // with the punctuation around them
    ByteWriter text_;
};

std::vector<KeyedMessage> pipelineMessages(OperatorLayout layout, const OutputBatch& batch,
                                           TimestampFormat timestamps)
{
    std::vector<OutputColumn> key = layout.columns;
    std::erase_if(key, [](const OutputColumn& column) { return !column.primary; });
    if (key.empty() && layout.effect == RowEffect::kChanges)
        layout.columns.insert(layout.columns.begin(), {std::string(kChangeColumn)});
    JsonObjects keys(key, timestamps);
    JsonObjects values(layout.columns, timestamps);
    std::vector<KeyedMessage> messages;
    std::unordered_map<Bytes, std::size_t> places;
    OutputUnpacker rows(batch.packed);
    for (OutputRow row; rows.next(row);) {
        if (key.empty()) {
            messages.push_back({std::nullopt, values.of(row)});
            // Equal rows share a partition, so that a deletion follows its insertion.
            if (layout.effect == RowEffect::kChanges)
                messages.back().key =
                    '{' + messages.back().value->substr(messages.back().value->find(',') + 1);
            continue;
        }
        // Only a key's last change is sent, so that an update has no tombstone.
        const auto [place, isNew] = places.emplace(keys.of(row), messages.size());
        if (isNew) messages.push_back({place->first, std::nullopt});
        std::optional<Bytes>& value = messages[place->second].value;
        value.reset();
        if (!isRetraction(layout.effect, row)) value = values.of(row);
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
