#pragma once
// What csv, jsonl and lines do differently: where a record ends and where its fields are.
// RecordParser does what they share. Pure; each is used by one thread at a time.
#include "engine/common/base/result.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/format/row_block.h"
#include "engine/common/model/rows/record.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

class RowShaper;

// How far the search for the end of the first pending record has come.
struct ScanState {
    std::size_t at = 0;   // everything in front has been looked at
    bool quoted = false;  // within a quoted field, which began at `opened`
    bool broken = false;  // text stood behind a closing quote: the row ends with its line
    bool lines = false;   // some quoted field holds a line feed
    std::size_t opened = 0;
    std::size_t depth = 0;      // json: open objects and arrays
    std::uint64_t objects = 0;  // a bit for each of the innermost: it is an object
};

// What follows the bytes at hand?
enum class Beyond : std::uint8_t {
    kUnknown,
    kNothing,  // the source ends behind them
    kMore,     // the record is longer than the limit
};

// One past the end of the first record; `length` is BytesView::npos when the end has not come yet.
struct RowEnd {
    std::size_t length = BytesView::npos;
    RejectReason reason = RejectReason::kNone;  // why these bytes are no record
};

// From findEnd(): the rows behind this one have their columns in another order.
inline constexpr RejectReason kOtherHeader = RejectReason::kFieldTwice;

class RecordFormat {
public:
    virtual ~RecordFormat() = default;
    // The end of the first record of `pending`; without one `state` remembers how far the search
    // went, for a longer `pending`.
    virtual RowEnd findEnd(BytesView pending, ScanState& state, Beyond beyond) const = 0;
    // Does the first record say what the columns are?
    virtual bool hasHeader() const = 0;
    // The length of the header record at the start of `text`, with any lines above the header.
    // 0: it is incomplete. Nothing: findEnd() decides.
    virtual std::optional<std::size_t> headerEnd(BytesView /*text*/, Beyond /*beyond*/) const
    {
        return std::nullopt;
    }
    // The fields that the header lacks, with Dialect::unionByName.
    virtual std::vector<std::string> missingColumns() const { return {}; }
    // kInvalid: a field of the schema is no column. REQUIRES: hasHeader().
    virtual Status readHeader(BytesView raw) = 0;
    // Fills type, key, value and eventTimeMs of `record`; their bytes are in `raw` or in out.arena.
    // Counts an unreadable time in out.timesUnreadable. RecordParser checks that the key is UTF-8.
    // REQUIRES: `raw` outlives the arena.
    virtual RejectReason parse(BytesView raw, RecordView& record, ParsedBatch& out) = 0;
    // The fields that parse() packs into a record, where it has a column for each.
    virtual FieldCounts fields() const { return {}; }
    // What evaluates the job's expressions in parse(); null: there are none.
    virtual RowShaper* rowShaper() = 0;

    // The vector path. Nothing: only findEnd() can cut these rows.
    virtual std::optional<RowSyntax> rowSyntax() const { return std::nullopt; }
    // Whether a row that the scan has cut must go to findEnd() and parse() after all.
    virtual bool mayBeHeader(BytesView /*row*/) const { return false; }
    // No longer row may be a header.
    virtual std::size_t headerBytesMax() const { return 0; }
    // As parse(), for the kFast rows of the run; rows that it cannot decide become kSlow.
    // REQUIRES: those rows are valid UTF-8 without NUL.
    virtual void parseColumns(const RowRun& run, ParsedBatch& /*out*/)
    {
        std::ranges::fill(run.paths, RowPath::kSlow);
    }

    // The same format for another thread.
    virtual std::unique_ptr<RecordFormat> copy() const = 0;
    // A field that is asked for and that no record had, be it read here or by a copy; empty: there
    // is none.
    virtual std::string absentField() const { return {}; }
};

// Ends a record at every line feed.
RowEnd findLineEnd(BytesView pending, ScanState& state);

// kInvalid when the schema makes no sense for the format (a bad pattern, an unknown group).
Result<std::unique_ptr<RecordFormat>> makeCsvFormat(const StreamSchema& schema, std::size_t source);
Result<std::unique_ptr<RecordFormat>> makeJsonlFormat(const StreamSchema& schema,
                                                      std::size_t source);
Result<std::unique_ptr<RecordFormat>> makeJsonFormat(const StreamSchema& schema,
                                                     std::size_t source);
Result<std::unique_ptr<RecordFormat>> makeLinesFormat(const StreamSchema& schema,
                                                      std::size_t source);

}  // namespace foreshard
