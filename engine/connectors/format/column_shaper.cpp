#include "engine/connectors/format/column_shaper.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/short_numbers.h"
#include "engine/connectors/format/utf8.h"

#include <algorithm>
#include <bit>
#include <limits>

namespace foreshard {
namespace {

// Of the key and all texts of a row together. The row parser has the exact limit, which is higher.
constexpr std::size_t kTextBytesMax = 16U << 20U;
// Of one let in one run. The row parser, which holds one value at a time, reads the other rows.
constexpr std::size_t kLetBytesMax = 4U << 20U;

// One bit for each of at most 64 rows.
std::uint64_t fastRowsOf(std::span<const RowPath> paths)
{
    static_assert(static_cast<int>(RowPath::kFast) == 0 && static_cast<int>(RowPath::kSlow) < 4
                  && static_cast<int>(RowPath::kFiltered) < 4 && sizeof(RowPath) == 1);
    constexpr std::uint64_t kLowBits = 0x0101'0101'0101'0101;
    constexpr std::uint64_t kGather = 0x0102'0408'1020'4080;  // moves them into the top byte
    const char* const bytes = reinterpret_cast<const char*>(paths.data());
    std::uint64_t mask = 0;
    std::size_t row = 0;
    for (; row + 8 <= paths.size(); row += 8) {
        const auto word = loadNumber<std::uint64_t>(bytes + row);
        mask |= ((~(word | word >> 1U) & kLowBits) * kGather >> 56U) << row;
    }
    for (; row < paths.size(); ++row)
        mask |= std::uint64_t{paths[row] == RowPath::kFast} << row;
    return mask;
}

// Calls `read` for each kFast row; the row becomes kSlow when it returns false. It follows the set
// bits of a mask, because a branch on a filter's decisions is hard to predict.
template <class Read>
void forFastRows(std::span<RowPath> paths, Read read)
{
    constexpr std::size_t kMaskRows = 64;
    for (std::size_t first = 0; first < paths.size(); first += kMaskRows) {
        const auto some = paths.subspan(first, std::min(kMaskRows, paths.size() - first));
        for (std::uint64_t mask = fastRowsOf(some); mask != 0; mask &= mask - 1) {
            const std::size_t row = first + static_cast<std::size_t>(std::countr_zero(mask));
            if (!read(row)) paths[row] = RowPath::kSlow;
        }
    }
}

bool mayLoadWord(BytesView field, BytesView block)
{
    return liesWithin({field.data(), 1 + sizeof(std::uint64_t)}, block);
}

}  // namespace

ColumnShaper::ColumnShaper(ColumnPlan plan)
    : plan_(std::move(plan)), columns_(plan_.lets.size() + plan_.inputs.size())
{
}

void ColumnShaper::shape(const RowRun& run, ParsedBatch& out)
{
    ByteArena scratch;
    const Target target{run.block.text, run.paths, run.firstRecord(), out, scratch};
    if (plan_.forms.hasNullWords()) applyNullWords(target);
    for (const ColumnPlan::TimeCopy& copy : plan_.timeCopies) {
        forFastRows(target.paths, [&](std::size_t row) {
            BytesView& text = columns_[copy.place][row];
            return isNull(text) || plan_.forms.convertTime(text, copy.form, out.arena);
        });
    }
    computeLets(true, target);
    const bool timesFirst = plan_.timeUse == TimeUse::kDataAndFiltered;
    if (timesFirst) readTimes(target);
    if (plan_.where) plan_.where->expression.filter(fieldsOf(*plan_.where), run.paths);
    computeLets(false, target);

    if (plan_.key.size() == 1)
        readKeys(target);
    else if (!plan_.key.empty())
        joinKeys(target);
    if (!timesFirst) readTimes(target);
    readTexts(plan_.type, UINT8_MAX, out.records.types, target);
    for (std::size_t field = 0; field < plan_.numbers.size(); ++field)
        readNumbers(field, target);
    const std::size_t bytesMax = kTextBytesMax / (plan_.texts.size() + 1);
    for (std::size_t field = 0; field < plan_.texts.size(); ++field)
        readTexts(plan_.texts[field], bytesMax, out.records.texts[field], target);
}

std::vector<const TextColumn*> ColumnShaper::fieldsOf(const ColumnPlan::Step& step) const
{
    std::vector<const TextColumn*> fields;
    fields.reserve(step.places.size());
    for (const std::size_t place : step.places)
        fields.push_back(&columns_[place]);
    return fields;
}

void ColumnShaper::applyNullWords(const Target& target)
{
    for (TextColumn& column : inputs()) {
        forFastRows(target.paths, [&](std::size_t row) {
            if (plan_.forms.isNull(column[row])) column[row] = kNullText;
            return true;
        });
    }
}

void ColumnShaper::computeLets(bool forWhere, const Target& target)
{
    for (std::size_t i = 0; i < plan_.lets.size(); ++i) {
        ColumnPlan::Step& let = plan_.lets[i];
        if (let.forWhere != forWhere) continue;
        let.expression.compute(fieldsOf(let), target.paths, columns_[i],
                               let.kept ? target.out.arena : target.scratch, kLetBytesMax);
    }
}

void ColumnShaper::readKeys(const Target& target)
{
    const BytesView* const from = columns_[plan_.key.front()].data();
    BytesView* const to = target.cellsOf(target.out.records.keys);
    const std::size_t bytesMax = kTextBytesMax / (plan_.texts.size() + 1);
    const bool computed = plan_.key.front() < plan_.lets.size();
    const bool mayBeNull = plan_.nullKeyIsEmpty;
    forFastRows(target.paths, [=](std::size_t row) {
        const BytesView key = to[row] = from[row];
        return (mayBeNull || !isNull(key)) && key.size() <= bytesMax && (!computed || isUtf8(key));
    });
}

void ColumnShaper::joinKeys(const Target& target)
{
    BytesView* const to = target.cellsOf(target.out.records.keys);
    Bytes key;
    forFastRows(target.paths, [&](std::size_t row) {
        key.clear();
        for (const std::size_t place : plan_.key) {
            const BytesView part = columns_[place][row];
            if (isNull(part) && !plan_.nullKeyIsEmpty) return false;
            key.append(csvField(part)) += ',';
        }
        key.pop_back();
        to[row] = target.out.arena.store(key);
        return key.size() <= kTextBytesMax / (plan_.texts.size() + 1) && isUtf8(key);
    });
}

void ColumnShaper::computeTimes(const Target& target)
{
    const std::vector<std::size_t>& fields = plan_.computedTime->fields();
    std::vector<TextColumn> texts(fields.size());
    forFastRows(target.paths, [&](std::size_t row) {
        for (std::size_t i = 0; i < fields.size(); ++i)
            texts[i].push_back(columns_[plan_.texts[fields[i]]][row]);
        return true;
    });
    const std::vector<std::int64_t> times = plan_.computedTime->timesOf(texts);
    RecordColumns& records = target.out.records;
    std::int64_t* const to = target.cellsOf(records.eventTimes);
    std::int64_t* const streamTimes =
        plan_.timeUse == TimeUse::kNone ? to : target.cellsOf(records.streamTimes);
    const std::int64_t* next = times.data();
    forFastRows(target.paths, [&](std::size_t row) {
        const std::int64_t ms = *next++;
        if (ms != kNoTime) to[row] = streamTimes[row] = ms;
        return ms != kNoTime || !plan_.computedTime->isRequired();
    });
}

void ColumnShaper::readTimes(const Target& target)
{
    if (plan_.computedTime) return computeTimes(target);
    const bool timed = plan_.timeUse != TimeUse::kNone;
    if (plan_.time == ColumnPlan::kAbsent) {
        if (timed) forFastRows(target.paths, [](std::size_t) { return false; });
        return;
    }
    RecordColumns& records = target.out.records;
    const BytesView* const from = columns_[plan_.time].data();
    std::int64_t* const to = target.cellsOf(records.eventTimes);
    std::int64_t* const streamTimes = timed ? target.cellsOf(records.streamTimes) : nullptr;
    const bool usualForms = plan_.forms.hasPlainTimes();
    std::int64_t plainMinute = kNoTime;
    ShortTimes usual;
    forFastRows(target.paths, [=, &usual, &plainMinute, &forms = plan_.forms](std::size_t row) {
        std::int64_t ms = 0;
        if (!usualForms || !usual.read(from[row], ms)) {
            const auto time = isNull(from[row]) ? std::nullopt : forms.time(from[row]);
            if (!time) return false;
            ms = *time;
            if (timed && !usualForms && forms.repeatsAfter(from[row], ms, plainMinute) != 0)
                return false;
        }
        to[row] = ms;
        if (streamTimes == nullptr) return true;
        streamTimes[row] = ms;
        return isEventTime(ms);
    });
}

void ColumnShaper::readNumbers(std::size_t field, const Target& target)
{
    NumberColumn& to = target.out.records.numbers[field];
    std::int64_t* const cells = target.cellsOf(to);
    const std::size_t place = plan_.numbers[field];
    const BytesView* const from = place == ColumnPlan::kAbsent ? nullptr : columns_[place].data();
    const bool required = field == 0 && plan_.required;
    const BytesView block = target.text;
    const std::size_t first = target.first;
    unsigned scale = to.scale();
    forFastRows(target.paths, [=, &to, &scale](std::size_t row) {
        const BytesView text = from == nullptr ? kNullText : from[row];
        Decimal decimal;
        const bool isShort = readShortDecimal(text, mayLoadWord(text, block), decimal);
        if (isShort && decimal.scale == scale) [[likely]] {
            cells[row] = decimal.digits;
            return true;
        }
        double value = std::numeric_limits<double>::quiet_NaN();
        if (isShort)
            to.set(first + row, decimal);
        else if (trimmed(text).empty() ? !required : readValue(text, value) == RejectReason::kNone)
            to.set(first + row, value);
        else
            return false;
        scale = to.scale();
        return true;
    });
}

void ColumnShaper::readTexts(std::size_t place, std::size_t bytesMax, SparseColumn<BytesView>& to,
                             const Target& target)
{
    if (place == ColumnPlan::kAbsent) return;
    const BytesView* const from = columns_[place].data();
    BytesView* const texts = target.cellsOf(to);
    const bool emptyIsNull = !plan_.key.empty();
    forFastRows(target.paths, [=](std::size_t row) {
        texts[row] = emptyIsNull && from[row].empty() ? kNullText : from[row];
        return from[row].size() <= bytesMax;
    });
}

}  // namespace foreshard
