#include "engine/common/model/rows/more_values.h"

#include <cstdint>
#include <cstring>
#include <limits>

namespace foreshard {
namespace {

constexpr std::uint32_t kNoText = std::numeric_limits<std::uint32_t>::max();

template <class Plain>
void append(Bytes& out, Plain plain)
{
    char bytes[sizeof plain];
    std::memcpy(bytes, &plain, sizeof plain);
    out.append(bytes, sizeof plain);
}

}  // namespace

void packValue(Bytes& out, double number) { append(out, number); }

void packValue(Bytes& out, std::optional<BytesView> text)
{
    append(out, text ? static_cast<std::uint32_t>(text->size()) : kNoText);
    if (text) out.append(*text);
}

void packValue(Bytes& out, const RetriedRow& row)
{
    out += row.raw;
    append(out, std::uint64_t{row.raw.size()});
    append(out, row.offset);
}

std::optional<RetriedRow> retriedRowOf(const RecordView& record)
{
    struct {
        std::uint64_t length;
        Offset offset;
    } end{};
    BytesView rest = record.moreValues;
    if (!record.raw.empty() || rest.size() < sizeof end) return std::nullopt;
    rest.remove_suffix(sizeof end);
    std::memcpy(&end, rest.data() + rest.size(), sizeof end);
    if (end.length > rest.size()) return std::nullopt;
    return RetriedRow{end.offset, rest.substr(rest.size() - end.length)};
}

BytesView lineOf(const RecordView& record)
{
    const std::optional<RetriedRow> retried = retriedRowOf(record);
    const BytesView raw = retried ? retried->raw : record.raw;
    return raw.substr(0, raw.find_last_not_of("\r\n") + 1);
}

double numberIn(BytesView moreValues, std::size_t index)
{
    double number = std::numeric_limits<double>::quiet_NaN();
    const std::size_t at = (index - 1) * sizeof number;
    if (at + sizeof number <= moreValues.size())
        std::memcpy(&number, moreValues.data() + at, sizeof number);
    return number;
}

std::optional<BytesView> textIn(BytesView moreValues, std::size_t numbers, std::size_t index)
{
    std::size_t at = numbers < 2 ? 0 : (numbers - 1) * sizeof(double);
    while (at + sizeof(std::uint32_t) <= moreValues.size()) {
        std::uint32_t length = 0;
        std::memcpy(&length, moreValues.data() + at, sizeof length);
        at += sizeof length;
        const BytesView text = moreValues.substr(at, length == kNoText ? 0 : length);
        if (index-- > 0)
            at += text.size();
        else if (length == kNoText)
            return std::nullopt;
        else
            return text;
    }
    return std::nullopt;
}

}  // namespace foreshard
