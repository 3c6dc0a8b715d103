#pragma once
// SlotKeeper looks after a job's replication slot during one connection: it names and creates the
// slot, and detects that changes are lost.
#include "engine/connectors/postgres/reader_state.h"
#include "engine/connectors/postgres/replication_slots.h"

namespace foreshard::cdc {

class SlotKeeper {
public:
    SlotKeeper(ReaderState& state, Session& catalog, Session& stream)
        : state_(state), catalog_(catalog), stream_(stream)
    {
    }

    // Resets the position or its copies as far as they cannot be trusted. Errors as lose().
    Status open();
    Status survey();
    // After survey(). Errors as lose(), and kStale if the user has requested a copy.
    Status checkPosition();
    // kGap, or kStale if the tables may be copied instead.
    Status lose(const std::string& cause);

    // Begins a transaction on the stream's session, and returns the LSN of its snapshot.
    Result<Lsn> beginSnapshot();
    Status endSnapshot();

    Lsn confirmed() const { return slot_ ? slot_->confirmed : 0; }
    // The end of the WAL at the last survey, and the server's time just before.
    const Begin& walEnd() const { return walEnd_; }

private:
    Status chooseName();
    Status identifyServer();
    std::string causeOfLoss() const;
    Error restart(const std::string& cause);

    ReaderState& state_;
    Session& catalog_;
    Session& stream_;
    StreamPosition& position_ = state_.position;
    std::optional<ReplicationSlot> slot_;
    std::string temporary_;
    Begin walEnd_;
};

// Has the job name its slot when it ends.
void announceLeftSlot(ReaderState& state);
// Drops the slot and the publication of a start that has completed no snapshot.
void undoStart(ReaderState& state);

}  // namespace foreshard::cdc
