#include "engine/connectors/encoding/logical_values.h"

#include "engine/common/model/job/event_time.h"

#include <algorithm>
#include <sodium.h>

namespace foreshard {

std::optional<LogicalTime> LogicalTime::named(BytesView name)
{
    static constexpr std::pair<BytesView, LogicalTime> kTypes[] = {
        {"date", {Kind::kDate}},
        {"time-millis", {Kind::kTimeOfDay}},
        {"time-micros", {Kind::kTimeOfDay, 1000}},
        {"timestamp-millis", {Kind::kInstant}},
        {"timestamp-micros", {Kind::kInstant, 1000}},
        {"timestamp-nanos", {Kind::kInstant, 1'000'000}},
        {"local-timestamp-millis", {Kind::kLocal}},
        {"local-timestamp-micros", {Kind::kLocal, 1000}},
        {"local-timestamp-nanos", {Kind::kLocal, 1'000'000}},
        {"org.apache.kafka.connect.data.Date", {Kind::kDate}},
        {"org.apache.kafka.connect.data.Time", {Kind::kTimeOfDay}},
        {"org.apache.kafka.connect.data.Timestamp", {Kind::kInstant}},
        {"io.debezium.time.Date", {Kind::kDate}},
        {"io.debezium.time.Time", {Kind::kTimeOfDay}},
        {"io.debezium.time.MicroTime", {Kind::kTimeOfDay, 1000}},
        {"io.debezium.time.NanoTime", {Kind::kTimeOfDay, 1'000'000}},
        {"io.debezium.time.Timestamp", {Kind::kLocal}},
        {"io.debezium.time.MicroTimestamp", {Kind::kLocal, 1000}},
        {"io.debezium.time.NanoTimestamp", {Kind::kLocal, 1'000'000}}};
    for (const auto& [known, type] : kTypes)
        if (known == name) return type;
    return std::nullopt;
}

std::optional<std::string> LogicalTime::text(std::int64_t count) const
{
    constexpr std::size_t kDateBytes = 10;
    if (kind == Kind::kDate && __builtin_mul_overflow(count, kDayMs, &count)) return std::nullopt;
    const std::int64_t rest = count % perMs;
    const std::int64_t ms = count / perMs - (rest < 0 ? 1 : 0);
    if (kind == Kind::kTimeOfDay ? ms < 0 || ms >= kDayMs : !isEventTime(ms)) return std::nullopt;
    std::string iso = isoMoment(ms);
    if (kind == Kind::kDate) return iso.substr(0, kDateBytes);
    iso.pop_back();
    iso.append(std::to_string(perMs + (rest + perMs) % perMs), 1);
    if (kind == Kind::kInstant) iso += 'Z';
    if (kind == Kind::kTimeOfDay) iso.erase(0, kDateBytes + 1);
    return iso;
}

std::optional<std::string> unscaledText(BytesView unscaled, std::int64_t scale)
{
    if (unscaled.empty() || unscaled.size() > kUnscaledBytesMax || scale > kLogicalScaleMax
        || scale < -kLogicalScaleMax)
        return std::nullopt;
    std::string digits;  // the lowest first
    const auto multiplyAdd = [&digits](int factor, int carry) {
        for (std::size_t i = 0; i < digits.size() || carry > 0; ++i, carry /= 10) {
            if (i == digits.size()) digits += '0';
            carry += (digits[i] - '0') * factor;
            digits[i] = static_cast<char>('0' + carry % 10);
        }
    };
    const bool negative = static_cast<unsigned char>(unscaled.front()) > 127;
    for (const char byte : unscaled)
        multiplyAdd(256, static_cast<unsigned char>(negative ? ~byte : byte));
    if (negative) multiplyAdd(1, 1);
    for (; scale < 0; ++scale)
        multiplyAdd(10, 0);
    const auto point = static_cast<std::size_t>(scale);
    digits.resize(std::max(digits.size(), point + 1), '0');
    if (point > 0) digits.insert(point, 1, '.');
    if (negative) digits += '-';
    std::ranges::reverse(digits);
    return digits;
}

std::string toBase64(BytesView bytes)
{
    std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
    sodium_bin2base64(text.data(), text.size(),
                      reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                      sodium_base64_VARIANT_ORIGINAL);
    text.pop_back();
    return text;
}

std::optional<Bytes> fromBase64(BytesView text)
{
    Bytes bytes(text.size(), '\0');
    std::size_t size = 0;
    if (sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                          text.size(), nullptr, &size, nullptr, sodium_base64_VARIANT_ORIGINAL)
        != 0)
        return std::nullopt;
    bytes.resize(size);
    return bytes;
}

}  // namespace foreshard
