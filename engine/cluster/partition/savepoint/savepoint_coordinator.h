#pragma once
// SavepointCoordinator takes savepoints of the whole job for its clients, and keeps them while the
// clients renew them (docs/internals/savepoints.md). It asks all workers in rounds.
#include "engine/cluster/partition/coordinator/coordinator_service.h"
#include "engine/cluster/partition/savepoint/cut_finder.h"

namespace foreshard {

inline constexpr char kStoppedJobKey[] = "job-stopped";
inline constexpr char kStoppedByBackup[] =
    "`backup --stop` has stopped the source: see `cluster resume`";

class SavepointCoordinator final : public CoordinatorService {
public:
    static constexpr Nanos kPatience = 20s;  // without progress
    static constexpr std::size_t kHoldersMax = 16;

    explicit SavepointCoordinator(CoordinatorPort port);

    void tick() override;
    Result<bool> take(const std::string& client, const Command& command) override;
    void complete(ClusterSnapshot& status) override;

    // The reply to a renewal.
    CommandReply renewed(const Command& command) const;
    bool isBusy() const { return task_.has_value(); }
    // Releases the savepoint, and asks the workers to resume until all have. REQUIRES: !isBusy().
    void resume(const std::string& name)
    {
        holders_.erase(name);
        cleanUp_ = SavepointStep::kResume;
    }
    bool isResuming() const { return cleanUp_ == SavepointStep::kResume; }

private:
    // The command that is being executed.
    struct Task {
        std::string client;
        Command command;
        std::string name;
        Instant began;
        SavepointStep step = SavepointStep::kRetain;
        CutFinder finder = CutFinder();
        std::optional<Instant> pausedAt = {};
        bool commits = false;
    };

    Status hold(const std::string& name);
    // Also under an earlier leader.
    bool wasTaken(const std::string& name) const;
    // Nothing: the workers need no message.
    std::optional<SavepointStep> wantedStep() const;
    void beginRound();
    void ask();
    bool isOverdue(const Task& task) const;
    void heard(const ServicePeer& from, const SharedBytes& message);
    void endRound(std::vector<SavepointReport> reports);
    void commit(const SavepointCut& cut);
    void finish(const Result<std::string>& outcome, Bytes cut = {});
    Error timeout() const;

    CoordinatorPort port_;
    std::map<std::string, Instant> holders_;  // savepoints, and the ends of their leases
    std::optional<Task> task_;
    std::optional<SavepointStep> cleanUp_;  // that some worker has yet to obey
    SavepointAsk ask_;
    std::map<std::uint32_t, SavepointReport> reports_;  // of the open round
    bool roundIsOpen_ = false;
    Instant roundAt_;
    Instant askedAt_;
    std::shared_ptr<void> listener_;
    Lifetime lifetime_;
};

bool hasFailingPartition(const CoordinatorView& view);

}  // namespace foreshard
