#pragma once
// Error: a failure that the outside world caused. A bug is not an Error (see check.h).
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class Errc : std::uint8_t {
    kInvalid,      // the caller's words make no sense: usage, configuration, unknown column
    kNotFound,     // no such file, shard, checkpoint, record
    kIo,           // the operating system refused a read, a write or a sync
    kNoSpace,      // the disk is full
    kReadOnly,     // the disk or directory cannot be written
    kCorrupt,      // a checksum or a link does not hold; the message names file and offset
    kGap,          // data that should be here is not
    kBusy,         // somebody else holds it, or a bounded queue is full
    kStale,        // the version or epoch has moved on
    kUnavailable,  // a peer does not answer
    kUnsupported,  // a format or a request of another version
    kTimeout,
};

// The fixed name of a code, for logs and JSON ("corrupt").
const char* errcName(Errc code);

// The values are in error_reason.h, so that a new one recompiles few files.
enum class ErrorReason : std::uint8_t;

// A position in text that the user wrote, such as SQL or a configuration file.
struct TextPosition {
    std::size_t line = 0;    // from 1; 0: none
    std::size_t column = 0;  // from 1; 0: the whole line
};

// Code decides on `code` and `reason`, never on the wording of `message`. Change the message only
// with the methods, which preserve the other members.
struct [[nodiscard]] Error {
    Errc code = Errc::kIo;
    // The full text, "what failed: likely cause: next step", without the program's name.
    std::string message;
    ErrorReason reason = {};
    // The lengths of advice() and withoutPosition(), which are suffixes of the message; 0: not set.
    std::uint32_t adviceBytes = 0;
    std::uint32_t bytesAfterPosition = 0;
    TextPosition position = {};
    // What errorOf() has put into the message; error_catalog.h has their names.
    std::vector<std::string> values = {};

    // Puts the wider task in front: Error{kIo,"x"}.during("restore shard 7") reads "restore shard
    // 7: x".
    Error during(const std::string& task) const;
    Error withPrefix(const std::string& text) const;
    // The text becomes part of the advice, if the error has any.
    Error withSuffix(const std::string& text) const;
    Error withCode(Errc newCode) const;

    // Appends ": " and the next step, replacing that of an earlier call.
    Error withAdvice(const std::string& text) const;
    // Empty unless withAdvice() has set it.
    std::string advice() const;
    Error withoutAdvice() const;

    // Prepends `label`, the position as the user reads it: "3:14: ".
    Error withPosition(TextPosition where, const std::string& label) const;
    // Removes the label and everything before it, such as the file name.
    Error withoutPosition() const;
};

}  // namespace foreshard
