#pragma once
// The Kafka messages for a batch of outputs; see FORMAT.md. Pure.
#include "engine/common/model/rows/output.h"
#include "engine/common/model/rows/output_layout.h"

namespace foreshard {

struct KeyedMessage {
    std::optional<Bytes> key;
    std::optional<Bytes> value;  // nothing: a tombstone
};

// Of a SQL job's timestamps.
enum class TimestampFormat : std::uint8_t {
    kIso,  // 2026-03-01T10:00:05.000Z
    kSql   // 2026-03-01 10:00:05.000, the default of Flink's JSON format
};

// REQUIRES: the batch is sound.
Result<std::vector<KeyedMessage>> keyedMessagesOf(
    const OutputLayout& layout, const OutputBatch& batch,
    TimestampFormat timestamps = TimestampFormat::kIso);

inline bool isRetraction(RowEffect effect, const OutputRow& row)
{
    const auto* const word = std::get_if<BytesView>(&row.cells.front());
    return effect == RowEffect::kChanges && word != nullptr && *word == kDeleteWord;
}

}  // namespace foreshard
