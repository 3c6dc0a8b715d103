#pragma once
// RaftJournal keeps on disk what a RaftCore asks to be kept: votes and entries, one behind the
// other in the order asked for, so that a crash leaves the beginning of what was asked and nothing
// else. See FORMAT.md. Lives on the strand of its member.
#include "engine/storage/consensus/raft_core.h"
#include "engine/common/env/env.h"
#include "engine/storage/journal/journal.h"

#include <cstdint>
#include <memory>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

class RaftJournal {
public:
    using Write = std::variant<KeepVote, KeepEntries>;

    // `first`: where a new log begins; what the disk has counts more.
    static Result<std::unique_ptr<RaftJournal>> open(Env& env, std::string directory,
                                                     const RaftBase& first);

    // What was kept, as it was when the journal was opened.
    const RaftCore::Kept& kept() const { return kept_; }
    // One append; durable together.
    void keep(const std::vector<Write>& writes, File::Done done);
    // The state machine has everything up to `base.last`, durably: the log goes on behind it with
    // `entries`, and older segments go.
    void begin(const RaftBase& base, const RaftVote& vote, const std::vector<RaftEntry>& entries,
               File::Done done);
    std::uint64_t bytes() const { return journal_->totalBytes(); }

private:
    void append(Bytes bytes, File::Done done);

    std::unique_ptr<Journal> journal_;
    RaftCore::Kept kept_;
    Lifetime lifetime_;
};

}  // namespace foreshard
