#include "engine/common/base/error.h"

#include <string_view>

namespace foreshard {
namespace {

constexpr std::string_view kAdviceSeparator = ": ";

std::uint32_t lengthOf(std::string_view text) { return static_cast<std::uint32_t>(text.size()); }

// The length may come from a peer.
bool hasAdvice(const Error& error)
{
    return error.adviceBytes != 0
           && error.adviceBytes + kAdviceSeparator.size() <= error.message.size();
}

}  // namespace

const char* errcName(Errc code)
{
    switch (code) {
        case Errc::kInvalid:
            return "invalid";
        case Errc::kNotFound:
            return "not-found";
        case Errc::kIo:
            return "io";
        case Errc::kNoSpace:
            return "no-space";
        case Errc::kReadOnly:
            return "read-only";
        case Errc::kCorrupt:
            return "corrupt";
        case Errc::kGap:
            return "gap";
        case Errc::kBusy:
            return "busy";
        case Errc::kStale:
            return "stale";
        case Errc::kUnavailable:
            return "unavailable";
        case Errc::kUnsupported:
            return "unsupported";
        case Errc::kTimeout:
            return "timeout";
    }
    return "unknown";
}

Error Error::during(const std::string& task) const { return withPrefix(task + ": "); }

Error Error::withPrefix(const std::string& text) const
{
    Error error = *this;
    error.message = text + message;
    return error;
}

Error Error::withSuffix(const std::string& text) const
{
    Error error = *this;
    error.message += text;
    if (hasAdvice(*this)) error.adviceBytes += lengthOf(text);
    if (bytesAfterPosition != 0) error.bytesAfterPosition += lengthOf(text);
    return error;
}

Error Error::withCode(Errc newCode) const
{
    Error error = *this;
    error.code = newCode;
    return error;
}

Error Error::withAdvice(const std::string& text) const
{
    if (text.empty()) return withoutAdvice();
    Error error = withoutAdvice().withSuffix(std::string(kAdviceSeparator) + text);
    error.adviceBytes = lengthOf(text);
    return error;
}

std::string Error::advice() const
{
    return hasAdvice(*this) ? message.substr(message.size() - adviceBytes) : std::string();
}

Error Error::withoutAdvice() const
{
    Error error = *this;
    const std::uint32_t removed = hasAdvice(*this) ? adviceBytes + lengthOf(kAdviceSeparator) : 0;
    error.message.resize(message.size() - removed);
    error.adviceBytes = 0;
    if (bytesAfterPosition != 0) error.bytesAfterPosition -= removed;
    return error;
}

Error Error::withPosition(TextPosition where, const std::string& label) const
{
    Error error = withPrefix(label);
    error.position = where;
    error.bytesAfterPosition = lengthOf(message);
    return error;
}

Error Error::withoutPosition() const
{
    Error error = *this;
    if (bytesAfterPosition != 0 && bytesAfterPosition < message.size())
        error.message = message.substr(message.size() - bytesAfterPosition);
    error.bytesAfterPosition = 0;
    error.position = {};
    return error;
}

}  // namespace foreshard
