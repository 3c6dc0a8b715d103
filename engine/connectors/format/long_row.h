#pragma once
// LongRow finds the end of a row over the record limit before any of the row is stored. That tells
// a long quoted field from an unclosed quote, and keeps an endless line off the disk. Pure.
#include "engine/connectors/format/record_format.h"

namespace foreshard {

class LongRow {
public:
    static constexpr std::size_t kBytesMax = 64U << 20U;

    // `pending` starts with the row. `csv` is null if the row ends with its line. False: the end
    // has not arrived; call again with more bytes, unless isEndless().
    bool findEnd(BytesView pending, bool end, const RecordFormat* csv, std::size_t recordBytesMax);
    bool isWaiting() const { return waiting_; }
    bool isEndless() const { return endless_; }
    // A quote that is still open at the next findEnd() counts as unclosed.
    void giveUpQuote() { givenUp_ = waiting_; }

    // The rest of the row has several lines, and must be cut with nextPiece(). All its pieces
    // belong in one batch, because a resumed parser would read the remaining lines as rows.
    bool spansLines() const { return spansLines_; }
    RowCut nextPiece(BytesView window, bool rowStart) const;
    // The parser has cut so many bytes.
    void advance(std::size_t bytes);

private:
    ScanState scan_;
    std::size_t left_ = 0;  // to the end, once that is known
    bool waiting_ = false;
    bool endless_ = false;
    bool givenUp_ = false;
    bool spansLines_ = false;
};

}  // namespace foreshard
