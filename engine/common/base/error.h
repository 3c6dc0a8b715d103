#pragma once
// Error: a failure that the outside world caused. A bug is not an Error (see check.h).
#include <cstdint>
#include <string>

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

struct [[nodiscard]] Error {
    Errc code = Errc::kIo;
    // "what failed: likely cause: next step", without the program's name.
    std::string message;

    // Puts the wider task in front: Error{kIo,"x"}.during("restore shard 7") reads "restore shard
    // 7: x".
    Error during(const std::string& task) const { return {code, task + ": " + message}; }
};

}  // namespace foreshard
