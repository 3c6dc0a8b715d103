#include "engine/common/model/rows/record_columns.h"

#include "engine/common/base/check.h"
#include "engine/common/model/rows/more_values.h"

#include <algorithm>
#include <array>

namespace foreshard {
namespace {

BytesView nullIfEmpty(BytesView text) { return text.empty() ? kNullText : text; }

}  // namespace

void RecordColumns::clear()
{
    raw.clear();
    firstOffset = 0;
    skipped.clear();
    kinds.clear();
    reasons.clear();
    sources.clear();
    eventTimes.clear();
    streamTimes.clear();
    keys.clear();
    types.clear();
    numbers.resize(1);
    numbers.front().reset(0);
    texts.clear();
    packedValues.clear();
    decimals = true;
    rowValues_ = {};
}

void RecordColumns::setFields(FieldCounts counts)
{
    numbers.resize(std::max<std::size_t>(1, counts.numbers));
    texts.resize(counts.texts);
}

void RecordColumns::renumber(Offset first)
{
    firstOffset = first;
    skipped.clear();
}

double RecordColumns::number(std::size_t field, std::size_t row) const
{
    return field < numbers.size() ? numbers[field][row] : numberIn(packedValues[row], field);
}

std::optional<BytesView> RecordColumns::text(std::size_t numberCount, std::size_t field,
                                             std::size_t row) const
{
    if (field >= texts.size()) return textIn(packedValues[row], numberCount, field);
    const BytesView found = texts[field][row];
    return isNull(found) ? std::nullopt : std::optional(found);
}

BytesView RecordColumns::line(std::size_t row) const
{
    RecordView record;
    record.raw = raw[row];
    record.moreValues = packedValues[row];
    return lineOf(record);
}

void RecordColumns::classify(std::vector<RecordClass>& classes) const
{
    // Size classes change at multiples of 32 bytes.
    constexpr std::size_t kStep = 32;
    static const auto kWithoutType = [] {
        std::array<RecordClass, 64> all{};
        for (std::size_t i = 0; i < all.size(); ++i)
            all[i] = recordClassOf({}, i * kStep);
        return all;
    }();
    classes.resize(size());
    RecordClass* const to = classes.data();
    const BytesView* const rows = raw.data();
    for (std::size_t row = 0, end = size(), typed = types.stored(); row < end; ++row) {
        const std::size_t bytes = rows[row].size();
        const bool usual = row >= typed && bytes < kWithoutType.size() * kStep;
        to[row] = usual ? kWithoutType[bytes / kStep] : recordClassOf(types[row], bytes);
    }
}

void RecordColumns::append(const RecordView& record)
{
    const std::size_t row = size();
    if (row == 0) firstOffset = record.offset;
    skipped.set(row, record.offset - firstOffset - row);
    raw.push_back(record.raw);
    setParsed(row, record);
}

void RecordColumns::setParsed(std::size_t row, const RecordView& record)
{
    kinds.set(row, record.kind);
    reasons.set(row, record.reason);
    sources.set(row, record.source);
    eventTimes.set(row, record.eventTimeMs);
    streamTimes.set(row, record.streamTimeMs);
    keys.set(row, nullIfEmpty(record.key));
    types.set(row, nullIfEmpty(record.type));
    numbers.front().set(row, record.value);

    const bool data = record.kind == RecordKind::kData;
    BytesView rest = record.moreValues;
    for (std::size_t field = 1; field < numbers.size(); ++field) {
        FS_CHECK(!data || rest.size() >= sizeof(double));
        numbers[field].set(row, data ? numberIn(rest, 1) : 0.0);
        if (data) rest.remove_prefix(sizeof(double));
    }
    for (SparseColumn<BytesView>& column : texts) {
        FS_CHECK(!data || rest.size() >= sizeof(std::uint32_t));
        const BytesView found = data ? textIn(rest, 0, 0).value_or(kNullText) : kNullText;
        column.set(row, found);
        if (data) rest.remove_prefix(sizeof(std::uint32_t) + found.size());
    }
    packedValues.set(row, nullIfEmpty(rest));
}

RecordView RecordColumns::row(std::size_t row, Bytes& scratch) const
{
    RecordView record;
    record.offset = offset(row);
    record.kind = kinds[row];
    record.reason = reasons[row];
    record.eventTimeMs = eventTimes[row];
    record.value = numbers.front()[row];
    record.moreValues = packedValues[row];
    record.type = types[row];
    record.key = keys[row];
    record.raw = raw[row];
    record.streamTimeMs = streamTimes[row];
    record.source = sources[row];
    record.decimals = decimals;
    if (record.kind != RecordKind::kData || !hasFieldColumns()) return record;

    scratch.clear();
    for (std::size_t field = 1; field < numbers.size(); ++field)
        packValue(scratch, numbers[field][row]);
    for (std::size_t field = 0; field < texts.size(); ++field)
        packValue(scratch, text(0, field, row));
    record.moreValues = scratch.append(record.moreValues);
    return record;
}

RecordView RecordColumns::operator[](std::size_t row) const
{
    Bytes scratch;
    RecordView record = this->row(row, scratch);
    if (!scratch.empty()) record.moreValues = rowValues_.store(scratch);
    return record;
}

}  // namespace foreshard
