#include "engine/connectors/format/long_row.h"

namespace foreshard {

bool LongRow::findEnd(BytesView pending, bool end, const RecordFormat* csv,
                      std::size_t recordBytesMax)
{
    if (left_ > 0) return true;
    const BytesView text = pending.substr(0, kBytesMax);
    const bool over = pending.size() > kBytesMax;
    Beyond beyond = over || givenUp_ ? Beyond::kMore : Beyond::kUnknown;
    if (end && !over) beyond = Beyond::kNothing;
    const RowEnd found =
        csv != nullptr ? csv->findEnd(text, scan_, beyond) : findLineEnd(text, scan_);
    waiting_ = found.length == BytesView::npos && beyond != Beyond::kNothing;
    endless_ = waiting_ && over;
    if (waiting_) return false;
    const std::size_t length = std::min(found.length, text.size());
    const std::size_t firstLine = std::min(text.find('\n'), length - 1) + 1;
    spansLines_ = length > recordBytesMax && firstLine < length;
    left_ = spansLines_ ? length : firstLine;
    return true;
}

RowCut LongRow::nextPiece(BytesView window, bool rowStart) const
{
    std::size_t length = std::min(left_, window.size());
    // Readers take a piece that ends with a line feed for the last one of its row.
    const std::size_t last = window.find_last_not_of('\n');
    if (length < left_ && last != BytesView::npos) length = last + 1;
    return {length, RejectReason::kTooLong, rowStart, false};
}

void LongRow::advance(std::size_t bytes)
{
    left_ -= std::min(left_, bytes);
    if (left_ == 0) *this = {};
}

}  // namespace foreshard
