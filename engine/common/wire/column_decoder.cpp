// The half of column_codec.h that decodes.
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/column_layout.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/record_codec.h"
#include "engine/common/wire/stage_mark.h"

#include <algorithm>

namespace foreshard {
namespace {

using namespace column_layout;

constexpr std::size_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kFieldsMax = std::size_t{1} << 16U;

// An encoded integer column. Loading a word from any cell is safe: the floor follows all columns.
struct Cells {
    std::int64_t operator[](std::size_t row) const
    {
        const std::uint64_t code = loadNumber<std::uint64_t>(bytes + row * width) & mask;
        return static_cast<std::int64_t>(base + (code == 0 ? zeroStandsFor : code));
    }
    bool allAre(std::int64_t value) const { return width == 0 && (*this)[0] == value; }

    const char* bytes = nullptr;
    std::size_t width = 0;
    std::uint64_t mask = 0;
    std::uint64_t base = 0;
    std::uint64_t zeroStandsFor = 0;  // the absent value less `base`, where the column has one
};

class ColumnDecoder {
public:
    // REQUIRES: `packed` holds the magic and the floor.
    ColumnDecoder(BytesView packed, RecordColumns& out)
        : reader_(packed.substr(kWord, packed.size() - 2 * kWord)),
          floorMs_(loadNumber<std::int64_t>(packed.end() - kWord)),
          safeWord_(packed.data()),
          out_(out)
    {
    }

    // Null, or what is wrong.
    const char* decode();

private:
    void require(bool holds, const char* otherwise)
    {
        if (!holds && damage_ == nullptr) damage_ = otherwise;
    }
    std::uint64_t takeVarint();
    [[gnu::always_inline]] inline Cells takeCells(std::int64_t absent, std::int64_t defaultValue);
    // Returns the highest value, taken as unsigned.
    template <class T>
    std::uint64_t take(SparseColumn<T>& column, std::int64_t absent);
    void takeRaw();
    void takeTexts(SparseColumn<BytesView>& column, std::size_t bytesMax = SIZE_MAX);
    void takeNumbers(NumberColumn& column);

    NumberReader reader_;
    std::int64_t floorMs_;
    const char* safeWord_;  // what columns without bytes load
    RecordColumns& out_;
    std::size_t rows_ = 0;
    const char* damage_ = nullptr;
};

std::uint64_t ColumnDecoder::takeVarint()
{
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        const auto byte = reader_.take<std::uint8_t>();
        value |= std::uint64_t{byte & 0x7FU} << shift;
        if (byte < 0x80) return value;
    }
    require(false, "a number is not terminated");
    return 0;
}

Cells ColumnDecoder::takeCells(std::int64_t absent, std::int64_t defaultValue)
{
    const Cells constant{.bytes = safeWord_, .base = static_cast<std::uint64_t>(defaultValue)};
    const auto head = reader_.take<std::uint8_t>();
    if (head == kAllDefault) return constant;
    const std::size_t width = head & kWidthBits;
    require(width <= kWord && (head & ~(kWidthBits | kHasAbsent)) == 0, "unknown column encoding");
    const std::uint64_t zigzag = takeVarint();
    const BytesView bytes = reader_.takeBytes(rows_ * width);
    require(reader_.ok(), "a column is truncated");
    if (damage_ != nullptr) return constant;
    const std::uint64_t base = zigzag >> 1U ^ (0 - (zigzag & 1U));
    return {
        .bytes = bytes.data(),
        .width = width,
        .mask = width == kWord ? UINT64_MAX : (std::uint64_t{1} << 8 * width) - 1,
        .base = base,
        .zeroStandsFor = (head & kHasAbsent) != 0 ? static_cast<std::uint64_t>(absent) - base : 0};
}

template <class T>
std::uint64_t ColumnDecoder::take(SparseColumn<T>& column, std::int64_t absent)
{
    const auto defaultValue = static_cast<std::int64_t>(column.defaultValue());
    const Cells cells = takeCells(absent, defaultValue);
    if (cells.allAre(defaultValue)) return 0;
    const std::size_t rows = rows_;
    T* const to = column.materialize(rows);
    std::uint64_t highest = 0;
    for (std::size_t row = 0; row < rows; ++row) {
        const std::int64_t cell = cells[row];
        to[row] = static_cast<T>(cell);
        highest = std::max(highest, static_cast<std::uint64_t>(cell));
    }
    return highest;
}

void ColumnDecoder::takeRaw()
{
    const std::uint64_t bytes = takeVarint();
    const BytesView rest = reader_.rest();
    require(reader_.ok() && bytes <= rest.size(), "more raw bytes than there are");
    if (damage_ != nullptr) return;
    BytesView raw = rest.substr(rest.size() - bytes);
    reader_ = NumberReader(rest.substr(0, rest.size() - bytes));
    const Cells lengths = takeCells(0, 0);
    out_.raw.resize(rows_);
    std::size_t row = 0;
    for (BytesView& one : out_.raw) {
        const auto length = static_cast<std::size_t>(lengths[row++]);
        if (length > raw.size()) return require(false, "a row ends after the raw bytes");
        one = {raw.data(), length};
        raw.remove_prefix(length);
    }
    require(raw.empty(), "raw bytes belong to no row");
}

void ColumnDecoder::takeTexts(SparseColumn<BytesView>& column, std::size_t bytesMax)
{
    const bool allNull = reader_.rest().starts_with(static_cast<char>(kAllDefault));
    const Cells places = takeCells(kNullPlace, kNullPlace);
    if (allNull) return;
    const Cells lengths = takeCells(0, 0);
    if (damage_ != nullptr || places.allAre(kNullPlace)) return;
    const std::size_t rows = rows_;
    const BytesView* const raw = out_.raw.data();
    BytesView* const to = column.materialize(rows);
    for (std::size_t row = 0; row < rows; ++row) {
        const std::int64_t place = places[row];
        const auto at = static_cast<std::size_t>(place);
        const auto length = static_cast<std::size_t>(lengths[row]);
        if (length > bytesMax) return require(false, "a text is too long");
        if (at <= raw[row].size() && length <= raw[row].size() - at)
            to[row] = {raw[row].data() + at, length};
        else if (place == kHeapPlace)
            to[row] = reader_.takeBytes(length);
        else if (place != kNullPlace)
            return require(false, "a text lies outside its row");
    }
}

void ColumnDecoder::takeNumbers(NumberColumn& column)
{
    const std::uint64_t scale = takeVarint();
    require(scale <= kDecimalScaleMax || scale == NumberColumn::kDoubles, "unknown number type");
    if (damage_ != nullptr) return;
    const std::uint64_t highest =
        take(column.reset(static_cast<unsigned>(scale)), NumberColumn::kNull);
    if (column.holdsDoubles() || highest < kDecimalDigitsEnd) return;
    bool fits = true;
    for (const std::int64_t cell : std::span(column.materialize(0), column.cells().stored()))
        fits &=
            cell < kDecimalDigitsEnd && (cell > -kDecimalDigitsEnd || cell == NumberColumn::kNull);
    require(fits, "a decimal has too many digits");
}

const char* ColumnDecoder::decode()
{
    rows_ = takeVarint();
    const FieldCounts fields{takeVarint(), takeVarint()};
    out_.firstOffset = takeVarint();
    // Each field takes a byte at least, so a short input cannot ask for many.
    const std::size_t fieldsMax = std::min(kFieldsMax, reader_.rest().size());
    if (rows_ == 0 || rows_ > kFrameRowsMax || fields.numbers == 0 || fields.numbers > fieldsMax
        || fields.texts > fieldsMax || rows_ * (fields.numbers + fields.texts) > kFrameCellsMax)
        return "impossible counts of rows and fields";
    out_.setFields(fields);
    takeRaw();
    if (damage_ != nullptr) return damage_;

    take(out_.skipped, 0);
    require(take(out_.kinds, 0) <= static_cast<unsigned>(RecordKind::kRejected), "unknown kind");
    require(take(out_.reasons, 0) < kRejectReasonCount, "unknown reject reason");
    require(take(out_.sources, 0) <= UINT8_MAX, "unknown source");
    take(out_.eventTimes, 0);
    take(out_.streamTimes, kNoTime);
    takeTexts(out_.keys);
    takeTexts(out_.types, UINT8_MAX);
    takeTexts(out_.packedValues);
    for (SparseColumn<BytesView>& column : out_.texts)
        takeTexts(column);
    for (NumberColumn& column : out_.numbers)
        takeNumbers(column);
    require(reader_.ok(), "a column is truncated");
    require(reader_.rest().size() < kWord, "bytes belong to no column");

    if (floorMs_ != kNoTime) {
        for (std::int64_t& ms : std::span(out_.streamTimes.materialize(rows_), rows_))
            ms = std::max(ms, floorMs_);
    }
    return damage_;
}

}  // namespace

bool isColumnar(BytesView packed)
{
    if (isStageFrame(packed)) return true;
    return packed.size() >= 2 * kWord && loadNumber<std::uint64_t>(packed.data()) == kMagic;
}

Status decodeRecords(BytesView packed, RecordColumns& out)
{
    out.clear();
    if (isStageFrame(packed)) return {};
    if (!isColumnar(packed)) {
        out.decimals = false;
        RecordUnpacker rows(packed);
        for (RecordView record; rows.next(record);)
            out.append(record);
        return rows.status();
    }
    const char* const damage = packed.size() % kWord != 0 ? "the length is not a multiple of 8"
                                                          : ColumnDecoder(packed, out).decode();
    if (damage == nullptr) return {};
    out.clear();
    return Error{Errc::kCorrupt,
                 std::string("decode record columns: ") + damage + ": the frame is damaged"}
        .withAdvice("`foreshard verify` lists all damaged files");
}

}  // namespace foreshard
