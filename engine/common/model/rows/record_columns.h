#pragma once
// RecordColumns is a batch of records stored by column: the unit of work from the parser to the
// operator. Texts are views into bytes that the holder keeps alive. A RecordView is one row of it,
// for code that handles a record at a time. Pure; used by one thread at a time.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/rows/number_column.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/record_cost.h"
#include "engine/common/model/rows/sparse_column.h"

#include <iterator>
#include <optional>
#include <vector>

namespace foreshard {

// How many fields of each type the job's operators ask for.
struct FieldCounts {
    std::size_t numbers = 0;
    std::size_t texts = 0;
};

class RecordColumns {
public:
    std::vector<BytesView> raw;  // one for each row
    Offset firstOffset = 0;
    SparseColumn<std::uint64_t> skipped;  // offsets before the row that are not in the batch
    SparseColumn<RecordKind> kinds;
    SparseColumn<RejectReason> reasons;
    SparseColumn<std::uint8_t> sources;
    SparseColumn<std::int64_t> eventTimes;
    SparseColumn<std::int64_t> streamTimes{kNoTime};
    SparseColumn<BytesView> keys;
    SparseColumn<BytesView> types;
    // The job's fields. Without setFields() there is one number and no text.
    std::vector<NumberColumn> numbers = std::vector<NumberColumn>(1);
    std::vector<SparseColumn<BytesView>> texts;
    // The part of RecordView::moreValues that has no column.
    SparseColumn<BytesView> packedValues;
    bool decimals = true;  // see RecordView

    std::size_t size() const { return raw.size(); }
    bool empty() const { return raw.empty(); }
    // Keeps the memory, but not the fields.
    void clear();
    // Gives each field a column. REQUIRES: no data row so far, or the same counts as before; data
    // rows that follow have all these fields in their moreValues.
    void setFields(FieldCounts counts);

    Offset offset(std::size_t row) const { return firstOffset + row + skipped[row]; }
    bool isData(std::size_t row) const { return kinds[row] == RecordKind::kData; }
    // Of data, and of filtered rows that advance the stream time. kNoTime for all other rows.
    std::int64_t timeOf(std::size_t row) const
    {
        const std::int64_t ms = eventTimes[row];
        return ms != 0 || isData(row) ? ms : kNoTime;
    }
    // Numbers the rows without gaps.
    void renumber(Offset first);
    // As numberOf(), textIn() and lineOf() of more_values.h.
    double number(std::size_t field, std::size_t row) const;
    std::optional<BytesView> text(std::size_t numberCount, std::size_t field,
                                  std::size_t row) const;
    BytesView line(std::size_t row) const;
    // recordClassOf() of each row.
    void classify(std::vector<RecordClass>& classes) const;

    // These copy views, not bytes.
    void append(const RecordView& record);
    // All but the offset and the raw bytes.
    void setParsed(std::size_t row, const RecordView& record);

    // Its moreValues may lie in `scratch`.
    RecordView row(std::size_t row, Bytes& scratch) const;
    // Its moreValues live until clear(). Each call may take more memory.
    RecordView operator[](std::size_t row) const;
    RecordView front() const { return (*this)[0]; }
    RecordView back() const { return (*this)[size() - 1]; }

    struct Iterator {
        using iterator_category = std::input_iterator_tag;
        using difference_type = std::ptrdiff_t;
        using value_type = RecordView;
        using pointer = void;
        using reference = RecordView;

        RecordView operator*() const { return (*columns)[row]; }
        Iterator& operator++()
        {
            ++row;
            return *this;
        }
        friend bool operator==(const Iterator&, const Iterator&) = default;

        const RecordColumns* columns = nullptr;
        std::size_t row = 0;
    };
    Iterator begin() const { return {this, 0}; }
    Iterator end() const { return {this, size()}; }

private:
    bool hasFieldColumns() const { return numbers.size() > 1 || !texts.empty(); }

    mutable ByteArena rowValues_;
};

}  // namespace foreshard
