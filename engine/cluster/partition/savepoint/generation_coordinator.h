#pragma once
// GenerationCoordinator keeps the sources stopped while a client prepares the next generation, and
// resumes them if that client disappears (docs/internals/generations.md). It passes everything else
// to its SavepointCoordinator.
#include "engine/cluster/partition/savepoint/savepoint_coordinator.h"

namespace foreshard {

inline constexpr std::string_view kSwitchSavepointPrefix = "stop-for-";
static_assert(kSwitchSavepointPrefix.starts_with(kStoppingSavepoint));

// The stopping savepoint from which the cluster switches to `generation`. A dry run of its
// creation renews the change.
std::string switchSavepoint(std::uint64_t generation);

class GenerationCoordinator final : public CoordinatorService {
public:
    // A change that is not renewed for this long is abandoned.
    static constexpr Nanos kLease = 10s;

    explicit GenerationCoordinator(const CoordinatorPort& port);

    void tick() override;
    Result<bool> take(const std::string& client, const Command& command) override;
    void complete(ClusterSnapshot& status) override;

private:
    // Starts the lease of a step that this term has not seen.
    void follow();
    bool isStoppedByBackup() const;
    void resume();
    void finishSwitch();
    void advance(GenerationStep step);

    CoordinatorPort port_;
    SavepointCoordinator savepoints_;
    GenerationChange change_;
    Instant renewedAt_;
    bool hasResumed_ = false;  // in this step
    bool isWaiting_ = false;   // for a commit
    Lifetime lifetime_;
};

}  // namespace foreshard
