#pragma once
// Feeds rejected rows to their data directory again, read in another way. Those that fit now become
// records at the end of the stream, each once however often this is called or killed. The source
// stays where it is, and the directory keeps its schema.
#include "engine/server/host/run_options.h"

#include <map>
#include <optional>

namespace foreshard {

struct RetryWords {
    // `data`, `sink`, `security`; and what is to be read otherwise: dialect, pattern, key, time,
    // type, value, where, and lets, which come in front of the stored ones or replace those of
    // their name.
    RunWords changes;
    std::optional<RejectReason> reason;  // nothing: all but parts of rows
    bool dryRun = false;
};

struct RetryOutcome {
    std::uint64_t fed = 0;
    std::map<RejectReason, std::uint64_t> left;  // by why they are rejected now
    bool more = false;                           // than one call takes
    std::vector<std::string> warnings;
};

// Runs an engine until they are applied. kInvalid: the changes; kBusy: an engine runs there.
Result<RetryOutcome> retryRejects(const RetryWords& words);
// Runs an engine that reads no input, gives it the command, and returns its last status. Uses
// `data`, `sinks` and `security`.
Result<ClusterSnapshot> commandStoppedRun(const RunWords& words, const CommandBody& command);

}  // namespace foreshard
