#pragma once
// The fields of a record that its operator asks for, but for the first number, which stands in the
// record itself: the other numbers, then the texts, packed one behind the other (wire/FORMAT.md).
// Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/model/rows/record.h"

#include <cstddef>
#include <optional>

namespace foreshard {

// Packs in order: numbers first. A missing number is NaN.
void packValue(Bytes& out, double number);
void packValue(Bytes& out, std::optional<BytesView> text);

// Number `index` (from 1 on: 0 is RecordView::value). NaN when the record has none.
double numberIn(BytesView moreValues, std::size_t index);

// A row that was rejected, and is fed again. Its record has no `raw`, so that the stream rebuilds
// to the input: this is packed behind its values instead.
struct RetriedRow {
    Offset offset = 0;  // of the rejected record
    BytesView raw;
};
void packValue(Bytes& out, const RetriedRow& row);
std::optional<RetriedRow> retriedRowOf(const RecordView& record);

// The record as it is written, without its line end.
BytesView lineOf(const RecordView& record);

// As numberIn(), from 0 on.
inline double numberOf(const RecordView& record, std::size_t index)
{
    return index == 0 ? record.value : numberIn(record.moreValues, index);
}

// Text `index` behind `numbers` numbers, RecordView::value among them. Nothing when the record has
// none.
std::optional<BytesView> textIn(BytesView moreValues, std::size_t numbers, std::size_t index);

}  // namespace foreshard
