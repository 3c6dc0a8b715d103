#pragma once
// ControlMember is one of several members of the control log. What the leading one proposes is
// written to the journal of each when a majority holds it, so every member could go on as control
// at any moment. Lives on a strand of its own.
#include "engine/storage/consensus/raft_member.h"
#include "engine/storage/control_log/replicated_log.h"
#include "engine/common/env/env.h"

#include <cstdint>
#include <functional>
#include <memory>

namespace foreshard {

class ControlMember final : public ReplicatedLog, private RaftMachine {
public:
    struct Options {
        DataDirectory dataDirectory;  // of this member alone: its `control` and `raft` are there
        RaftMember::Options raft;     // `directory` is set here
        std::uint32_t keepCheckpoints = 0;
        std::uint64_t snapshotBytesMin = SingleControlLog::kSnapshotBytesMin;
        // It leads and has everything that was ever committed; or no longer. Called from within
        // other calls: whoever answers posts a task.
        std::function<void(bool leads)> onLead = {};
    };

    static Result<std::unique_ptr<ControlMember>> open(Env& env, Options options);

    void propose(ControlChange change, LogIndex expectVersion, Done done) override
    {
        journal_->propose(std::move(change), expectVersion, std::move(done));
    }
    const ControlState& state() const override { return journal_->state(); }
    void watch(std::function<void(const ControlEntry&)> watcher) override
    {
        journal_->watch(std::move(watcher));
    }
    RaftSnapshot view() const override;

    SingleControlLog& journal() override { return *journal_; }
    std::uint64_t term() const override { return raft_->core().term(); }
    Status transferLeadership(std::uint32_t member) override
    {
        return raft_->handOver(MemberId{member});
    }
    RaftMember& raft() { return *raft_; }

private:
    ControlMember(Env& env, std::function<void(bool)> onLead)
        : env_(env), onLead_(std::move(onLead))
    {
    }
    void apply(const SharedBytes& command, File::Done done) override
    {
        journal_->takeCommitted(command, std::move(done));
    }
    Result<Bytes> snapshot() override { return journal_->snapshot(); }
    void install(Bytes snapshot, File::Done done) override
    {
        journal_->install(snapshot, std::move(done));
    }
    void lead(bool leads) override;
    Status replicate(const SharedBytes& entries);

    Env& env_;
    std::function<void(bool)> onLead_;
    bool leads_ = false;
    std::unique_ptr<SingleControlLog> journal_;
    std::unique_ptr<RaftMember> raft_;
    SharedBytes held_;  // entries that wait for the outcome of a leadership transfer
    Lifetime lifetime_;
};

}  // namespace foreshard
