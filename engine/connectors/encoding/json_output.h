#pragma once
// JsonOutput writes a decoded message within the limits of size and depth. Pure.
#include "engine/common/base/hex.h"
#include "engine/connectors/encoding/message_reader.h"

#include <array>
#include <charconv>
#include <cmath>

namespace foreshard {

// Bytes that are not UTF-8 stay, unlike in jsonString(): two keys must not become one.
inline void writeJsonText(BytesView text, Bytes& out)
{
    out.push_back('"');
    for (const char c : text) {
        if (c == '"' || c == '\\') out.push_back('\\');
        if (static_cast<unsigned char>(c) < ' ')
            out.append("\\u00").append(toHex({&c, 1}));
        else
            out.push_back(c);
    }
    out.push_back('"');
}

class JsonOutput {
public:
    static constexpr char kTooLarge[] = "the decoded message is longer than --record-max";
    static constexpr char kTooDeep[] = "the message is nested more than 64 levels deep";

    JsonOutput(Bytes& json, std::size_t bytesMax) : json_(json), bytesMax_(bytesMax)
    {
        json.clear();
    }

    // Every value writes at least one byte, so a loop that checks this is bounded.
    bool ok() const { return failure_ == nullptr && json_.size() <= bytesMax_; }
    void fail(const char* why)
    {
        if (ok()) failure_ = why;
    }
    Status status() const
    {
        return ok() ? Status{} : Error{Errc::kCorrupt, failure_ != nullptr ? failure_ : kTooLarge};
    }

    // The elements of an object or array may each be followed by a comma.
    void open(char bracket)
    {
        if (++depth_ > MessageReader::kDepthMax) fail(kTooDeep);
        json_ += bracket;
    }
    void close(char bracket)
    {
        --depth_;
        if (json_.back() == ',') json_.pop_back();
        json_ += bracket;
    }
    void comma() { json_ += ','; }
    void name(BytesView member)
    {
        text(member);
        json_ += ':';
    }
    void recordName(BytesView fullName)
    {
        name(kRecordNameField);
        text(fullName);
        comma();
    }
    void literal(BytesView json) { json_ += json; }
    void text(BytesView value) { writeJsonText(value, json_); }
    template <class Number>
    void number(Number value)
    {
        if (!std::isfinite(value))
            return text(std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity");
        std::array<char, 32> digits{};
        json_.append(digits.data(), std::to_chars(digits.begin(), digits.end(), value).ptr);
    }

private:
    Bytes& json_;
    std::size_t bytesMax_;
    std::size_t depth_ = 0;
    const char* failure_ = nullptr;
};

}  // namespace foreshard
