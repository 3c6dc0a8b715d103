#pragma once
// FailureLedger keeps the failures that have reached an output, in the state of its shard. They are
// stored by slot, so they follow checkpoints, splits and merges. See FORMAT.md.
#include "engine/query/pipeline/failure.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

class FailureLedger {
public:
    explicit FailureLedger(EntryStore& state);

    void apply(const Failures& failures);
    // Whether a failure is neither retracted nor set aside.
    bool hasOpen() const;
    // Shows the open failures to readers. A round may raise a failure and retract it again, so call
    // this only at the end of one.
    void publish();
    bool hasUnpublished() const;
    // As of the last publish().
    OutputHealth health() const;

private:
    struct Head;

    Head headOf(std::uint32_t slot) const;
    void store(std::uint32_t slot, const Head& head);
    void raise(const Failure& failure, Head& head);
    void retract(const Failure& failure, Head& head);
    void setAside(std::uint32_t slot);

    EntryStore& state_;
    std::vector<std::uint32_t>& slots_;  // that have a head
};

}  // namespace foreshard::sql
