#pragma once
// One line per change of state, `key=value`, ids first. The sink is passed in; there is no global
// logger. A sink may be called from any strand and must do its own locking.
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace foreshard {

enum class LogLevel : std::uint8_t {
    kDebug,
    kInfo,
    kWarning,
    kError
};

// Set where a command filters by more than the level.
enum class LogTopic : std::uint8_t {
    kOther,
    kCommand,
    kDrill,
    kEngine,
    kMachine,
    kRefused,
    kSink
};

// Does not own its text. Converts from and to plain text for callers that ignore the topic.
struct LogLine {
    LogLine(LogTopic about, std::string_view line) : topic(about), text(line) {}
    // NOLINTBEGIN(google-explicit-constructor)
    LogLine(std::string_view line) : text(line) {}
    LogLine(const std::string& line) : text(line) {}
    LogLine(const char* line) : text(line) {}
    operator std::string_view() const { return text; }
    // NOLINTEND(google-explicit-constructor)

    LogTopic topic = LogTopic::kOther;
    std::string_view text;
};

using LogSink = std::function<void(LogLevel, LogLine)>;

}  // namespace foreshard
