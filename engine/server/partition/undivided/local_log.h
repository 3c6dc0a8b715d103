#pragma once
// The control log of a job whose cluster has no broker, and so only one edge: a journal in the
// machine's directory, as in `foreshard run`. Lives on the control strand from start() on.
#include "engine/storage/control_log/replicated_log.h"

#include <charconv>

namespace foreshard {

class LocalLog final : public ReplicatedLog {
public:
    // Counts this start, so that the nodes can tell its engine from earlier ones. Blocks.
    Status claim(Disk& disk, const DataDirectory& data)
    {
        const std::string path = data.at("partition.starts");
        const Result<Bytes> text = disk.readWhole(path);
        if (!text.ok() && text.error().code != Errc::kNotFound) return text.error();
        if (text.ok()
            && std::from_chars(text->data(), text->data() + text->size(), term_).ec != std::errc{})
            return Error{Errc::kCorrupt, path + " is damaged"}.withAdvice(
                "stop all machines, delete the file, and start them again");
        return disk.writeWhole(path, std::to_string(++term_) + '\n');
    }
    Status start(Env& control, const DataDirectory& data, std::uint32_t keepCheckpoints)
    {
        FS_TRY(journal_, SingleControlLog::open(control, data, keepCheckpoints));
        // Before its conversion, this was the control log of the cluster too.
        if (!state().roster.empty()) propose(RosterChanged{}, 0, [](const auto& /*outcome*/) {});
        return {};
    }

    void propose(ControlChange change, LogIndex expectVersion, Done done) override
    {
        journal_->propose(std::move(change), expectVersion, std::move(done));
    }
    const ControlState& state() const override { return journal_->state(); }
    void watch(std::function<void(const ControlEntry&)> watcher) override
    {
        journal_->watch(std::move(watcher));
    }
    RaftSnapshot view() const override { return journal_->view(); }
    SingleControlLog& journal() override { return *journal_; }
    std::uint64_t term() const override { return term_; }
    Status transferLeadership(std::uint32_t /*member*/) override
    {
        return Error{Errc::kInvalid, "only this machine can run the job: it has no replica"};
    }

private:
    std::unique_ptr<SingleControlLog> journal_;
    std::uint64_t term_ = 0;
};

}  // namespace foreshard
