#include "engine/query/pipeline/batch_codec.h"

#include "engine/common/base/append_computed.h"
#include "engine/common/base/short_copy.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::uint8_t kAbsentColumn = 0xFF;
constexpr std::size_t kEncodedRowsMax = 1U << 24U;

template <class Code>
void writeCodes(std::span<const std::int64_t> cells, std::uint64_t base, char* to)
{
    for (const std::int64_t cell : cells) {
        storeNumber(
            to, static_cast<Code>(cell == kNullCell ? 0 : static_cast<std::uint64_t>(cell) - base));
        to += sizeof(Code);
    }
}

// Width 0 is a constant. Otherwise the code 0 is NULL, and any other is added to the base.
void appendCodes(std::span<const std::int64_t> cells, Bytes& out)
{
    std::int64_t below = INT64_MAX;  // one less than the lowest value; NULL wraps to the maximum
    std::int64_t highest = kNullCell;
    std::int64_t differences = 0;
    for (const std::int64_t cell : cells) {
        below = std::min(below, static_cast<std::int64_t>(static_cast<std::uint64_t>(cell) - 1));
        highest = std::max(highest, cell);
        differences |= cell ^ cells.front();
    }
    const auto base = static_cast<std::uint64_t>(differences == 0 ? highest : below);
    const std::uint64_t range = static_cast<std::uint64_t>(highest) - base;
    const std::size_t width =
        range == 0 ? 0 : std::bit_ceil(static_cast<std::size_t>(std::bit_width(range) + 7) / 8);
    appendNumber(out, static_cast<std::uint8_t>(width));
    appendNumber(out, base);
    out.resize(out.size() + width * cells.size());
    char* const to = out.data() + out.size() - width * cells.size();
    if (width == 1) writeCodes<std::uint8_t>(cells, base, to);
    if (width == 2) writeCodes<std::uint16_t>(cells, base, to);
    if (width == 4) writeCodes<std::uint32_t>(cells, base, to);
    if (width == 8) writeCodes<std::uint64_t>(cells, base, to);
}

struct EncodedCells {
    std::uint8_t width = 0;
    std::uint64_t base = 0;
    const char* codes = nullptr;
    std::size_t rows = 0;

    // False: the column is damaged.
    bool take(NumberReader& reader, std::size_t count)
    {
        rows = count;
        width = reader.take<std::uint8_t>();
        if (width == kAbsentColumn) return true;
        base = reader.take<std::uint64_t>();
        codes = reader.takeBytes(width * rows).data();
        return reader.ok() && width <= 8 && std::popcount(width) <= 1;
    }
    template <class Code>
    auto readerOf() const
    {
        return [own = *this](std::size_t row) {
            const auto code = loadNumber<Code>(own.codes + row * sizeof(Code));
            return code == 0 ? kNullCell : static_cast<std::int64_t>(own.base + code);
        };
    }
    // Calls `loop` with a function from row to cell.
    template <class Loop>
    void withReader(Loop loop) const
    {
        if (width == 1) return loop(readerOf<std::uint8_t>());
        if (width == 2) return loop(readerOf<std::uint16_t>());
        if (width == 4) return loop(readerOf<std::uint32_t>());
        if (width == 8) return loop(readerOf<std::uint64_t>());
        loop([cell = static_cast<std::int64_t>(base)](std::size_t /*row*/) { return cell; });
    }
    template <class T>
    void appendTo(std::vector<T>& to) const
    {
        withReader([&](auto cellAt) { appendComputed(to, rows, cellAt); });
    }
    template <class T>
    void appendTo(SparseColumn<T>& to, std::size_t first) const
    {
        if (width == kAbsentColumn) return;
        withReader([cells = to.materialize(first + rows) + first, count = rows](auto cellAt) {
            for (std::size_t row = 0; row < count; ++row)
                cells[row] = static_cast<T>(cellAt(row));
        });
    }
};

void readTexts(const EncodedCells& lengths, NumberReader& reader, TextColumn& out)
{
    lengths.withReader([&](auto lengthAt) {
        appendComputed(out, lengths.rows, [lengthAt, &reader](std::size_t row) {
            const std::int64_t length = lengthAt(row);
            return length == kNullCell ? kNullText
                                       : reader.takeBytes(static_cast<std::uint64_t>(length));
        });
    });
}

Error damagedBatch()
{
    return {Errc::kCorrupt,
            "the rows of a stage do not match the job's plan: the data is damaged: run `foreshard "
            "verify`"};
}

}  // namespace

template <class CellAt>
void BatchEncoder::addCells(CellAt cellAt)
{
    std::ranges::transform(rows_, cells_.data(), [cellAt](std::uint32_t row) {
        return static_cast<std::int64_t>(cellAt(row));
    });
    appendCodes(cells_, head_);
}

template <class T>
void BatchEncoder::addSparse(const SparseColumn<T>& column)
{
    if (column.empty()) return appendNumber(head_, kAbsentColumn);
    column.withReader(batch_->size(), [this](auto valueAt) { this->addCells(valueAt); });
}

std::size_t BatchEncoder::prepare(const RowBatch& batch, RowList rows)
{
    FS_CHECK(rows.size() <= kEncodedRowsMax);
    batch_ = &batch;
    rows_ = rows;
    cells_.resize(rows.size());
    head_.clear();
    appendNumber(head_, static_cast<std::uint32_t>(rows.size()));
    appendNumber(head_, static_cast<std::uint32_t>(batch.columns.size()));
    addCells([origins = batch.origins.data()](std::uint32_t row) { return origins[row]; });
    addSparse(batch.retracts);
    addSparse(batch.slots);
    addSparse(batch.watermarks);
    std::size_t textBytes = 0;
    for (const Column& column : batch.columns) {
        FS_CHECK((column.type.isText() ? column.texts.size() : column.cells.size())
                 >= batch.size());
        appendNumber(head_, static_cast<std::uint8_t>(column.type.kind));
        if (!column.type.isText()) {
            addCells([cells = column.cells.data()](std::uint32_t row) { return cells[row]; });
            continue;
        }
        addCells([texts = column.texts.data()](std::uint32_t row) {
            return isNull(texts[row]) ? kNullCell : std::ssize(texts[row]);
        });
        for (const std::int64_t length : cells_)
            textBytes += static_cast<std::uint32_t>(length);
    }
    return head_.size() + textBytes;
}

void BatchEncoder::write(char* to) const
{
    FS_CHECK(batch_ != nullptr);
    to += head_.copy(to, head_.size());
    for (const Column& column : batch_->columns) {
        if (!column.type.isText()) continue;
        constexpr std::size_t kRowsAhead = 16;
        const BytesView* const texts = column.texts.data();
        for (RowList rows = rows_; !rows.empty(); rows = rows.subspan(1)) {
            if (rows.size() > kRowsAhead) __builtin_prefetch(texts[rows[kRowsAhead]].data());
            to = copyShort(to, texts[rows.front()]);
        }
    }
}

Bytes encodeBatch(const RowBatch& batch)
{
    const std::vector<std::uint32_t> rows = allRows(batch.size());
    BatchEncoder encoder;
    Bytes bytes(encoder.prepare(batch, rows), '\0');
    encoder.write(bytes.data());
    return bytes;
}

Status decodeBatch(BytesView& bytes, RowBatch& out)
{
    NumberReader reader(bytes);
    const std::size_t rows = reader.take<std::uint32_t>();
    if (rows > kEncodedRowsMax || reader.take<std::uint32_t>() != out.columns.size())
        return damagedBatch();
    std::array<EncodedCells, 4> marks;
    for (EncodedCells& encoded : marks)
        if (!encoded.take(reader, rows)) return damagedBatch();
    std::vector<EncodedCells> columns(out.columns.size());
    for (std::size_t i = 0; i < columns.size(); ++i) {
        const auto kind = static_cast<TypeKind>(reader.take<std::uint8_t>());
        if (kind != out.columns[i].type.kind || !columns[i].take(reader, rows))
            return damagedBatch();
    }
    marks[1].appendTo(out.retracts, out.size());
    marks[2].appendTo(out.slots, out.size());
    marks[3].appendTo(out.watermarks, out.size());
    marks[0].appendTo(out.origins);
    for (std::size_t i = 0; i < columns.size(); ++i) {
        Column& column = out.columns[i];
        column.type.isText() ? readTexts(columns[i], reader, column.texts)
                             : columns[i].appendTo(column.cells);
    }
    if (!reader.ok()) return damagedBatch();
    bytes = reader.rest();
    return {};
}

std::uint32_t rowsOfOutput(BytesView packed) { return NumberReader(packed).take<std::uint32_t>(); }

Status decodeOutput(BytesView packed, std::uint32_t count, RowBatch& out, Failures& failures)
{
    const std::uint32_t rows = rowsOfOutput(packed);
    if (rows > std::min(count, kOutputRowsMax)) return damagedBatch();
    FS_TRY_STATUS(decodeBatch(packed, out));
    FS_TRY_STATUS(takeFailures(packed, count - rows, failures));
    return packed.empty() ? Status{} : damagedBatch();
}

}  // namespace foreshard::sql
