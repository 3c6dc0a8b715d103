#include "engine/control/memory/hour_codec.h"

#include "engine/common/model/scaling/slot_profile.h"
#include "engine/common/wire/varint.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint8_t kHourVersion = 1;
constexpr unsigned kOrigins = 4;
constexpr Ppm kStoredShareUnit = 4000;
constexpr std::uint64_t kCodesPerDecade = 900;
constexpr std::uint64_t kExactCodes = 1000;
constexpr std::uint64_t kValueCodeMax = 6400;  // 1e9

std::uint64_t toValueCode(std::int64_t value)
{
    const auto number = static_cast<std::uint64_t>(std::clamp<std::int64_t>(value, 0, kLoadMax));
    std::uint64_t base = 0;
    std::uint64_t unit = 1;
    for (; number >= kExactCodes * unit; unit *= 10)
        base += kCodesPerDecade;
    return base + (number + unit / 2) / unit;
}

Ppm fromValueCode(std::uint64_t code)
{
    std::uint64_t unit = 1;
    for (; code >= kExactCodes; code -= kCodesPerDecade)
        unit *= 10;
    return static_cast<Ppm>(code * unit);
}

void appendValue(Bytes& out, std::int64_t value, std::uint64_t& last)
{
    const std::uint64_t code = toValueCode(value);
    appendVarint(out, code >= last ? 2 * (code - last) : 2 * (last - code) - 1);
    last = code;
}

bool takeValueCode(NumberReader& in, std::uint64_t& last)
{
    const std::uint64_t change = takeVarint(in);
    last += change % 2 == 0 ? change / 2 : ~(change / 2);
    return in.ok() && last <= kValueCodeMax;
}

// What earlier minutes of the hour have established.
struct HourContext {
    std::array<std::uint64_t, 5> codes{};
    std::vector<SlotRange> ranges;

    std::size_t fields(MinuteOrigin origin) const
    {
        if (origin == MinuteOrigin::kMeasured) return codes.size();
        return origin == MinuteOrigin::kNone ? 0 : 1;
    }
};

void appendStoredMinute(Bytes& out, const StoredMinute& minute, HourContext& context)
{
    appendVarint(out, minute.busy.size() * kOrigins + static_cast<unsigned>(minute.origin));
    const MinuteLoad& means = minute.means;
    const std::array<std::int64_t, 5> values{means.load, means.backlog, means.cpu,
                                             means.nanosPerRecord, means.bytesPerRecord};
    for (std::size_t i = 0; i < context.fields(minute.origin); ++i)
        appendValue(out, values[i], context.codes[i]);
    for (const auto& [slots, share] : minute.busy) {
        const auto known = std::ranges::find(context.ranges, slots);
        appendVarint(out, static_cast<std::uint64_t>(known - context.ranges.begin()));
        if (known == context.ranges.end()) {
            appendVarint(out, 2ULL * slots.first + (slots.last == slots.first + 1 ? 0 : 1));
            context.ranges.push_back(slots);
        }
        const Ppm units = (share + kStoredShareUnit / 2) / kStoredShareUnit;
        appendNumber(out, static_cast<std::uint8_t>(units));
    }
}

bool takeStoredMinute(NumberReader& in, StoredMinute& minute, HourContext& context)
{
    const std::uint64_t head = takeVarint(in);
    if (head / kOrigins > StoredMinute::kBusyMax) return false;
    minute.origin = static_cast<MinuteOrigin>(head % kOrigins);
    std::array<Ppm, 5> values{MinuteLoad::kMissing};
    for (std::size_t i = 0; i < context.fields(minute.origin); ++i) {
        if (!takeValueCode(in, context.codes[i])) return false;
        values[i] = fromValueCode(context.codes[i]);
    }
    minute.means = {values[0], values[1], values[2], static_cast<std::uint32_t>(values[3]),
                    static_cast<std::uint32_t>(values[4])};
    minute.busy.resize(head / kOrigins);
    for (BusyRange& busy : minute.busy) {
        const std::uint64_t index = takeVarint(in);
        if (index > context.ranges.size()) return false;
        if (index == context.ranges.size()) {
            const std::uint64_t place = takeVarint(in);
            const std::uint32_t slots = place % 2 == 0 ? 1 : SlotProfile::kRangeSlots;
            if (place / 2 + slots > kSlotCount) return false;
            const auto first = static_cast<std::uint32_t>(place / 2);
            context.ranges.push_back({first, first + slots});
        }
        busy = {context.ranges[index], in.take<std::uint8_t>() * kStoredShareUnit};
    }
    return in.ok();
}

}  // namespace

Bytes encodeHour(const StoredHour& hour)
{
    Bytes out;
    appendNumber(out, kHourVersion);
    HourContext context;
    for (const StoredMinute& minute : hour)
        appendStoredMinute(out, minute, context);
    const auto hasRate = [](const StoredMinute& one) { return one.means.recordsPerSecond > 0; };
    if (std::ranges::none_of(hour, hasRate)) return out;
    std::uint64_t code = 0;
    for (const StoredMinute& minute : hour)
        appendValue(out, clampPpm(60.0 * minute.means.recordsPerSecond), code);
    return out;
}

std::optional<StoredHour> decodeHour(BytesView bytes)
{
    NumberReader in(bytes);
    if (in.take<std::uint8_t>() != kHourVersion) return std::nullopt;
    StoredHour hour;
    HourContext context;
    for (StoredMinute& minute : hour)
        if (!takeStoredMinute(in, minute, context)) return std::nullopt;
    std::uint64_t code = 0;
    for (StoredMinute& minute : hour) {
        if (!takeValueCode(in, code)) break;  // the rates are optional
        minute.means.recordsPerSecond = static_cast<float>(fromValueCode(code)) / 60;
    }
    return hour;
}

}  // namespace foreshard
