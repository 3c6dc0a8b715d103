#pragma once
// VersionLog keeps the newest versions of a cluster's job in blobs of the control log (FORMAT.md).
// It derives them from the membership list, so it also sees the changes of `cluster settings`.
// Pure.
#include "engine/common/model/cluster.h"
#include "engine/server/deploy/task_messages.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

// The SQL of the newest deployment as it was written. The settings have it without comments.
inline constexpr char kDeployedSqlKey[] = "job/sql";

class VersionLog {
public:
    static constexpr std::size_t kVersionsMax = 20;

    // `first`: of a job of the catalog. The control log has too few keys for the versions of all
    // those jobs, so each gets one blob, and keeps as many as fit.
    explicit VersionLog(const ControlState& state, std::optional<JobVersion> first = {});

    // Adds a version if the roster has another job, and returns the blobs to write, in order.
    // `task`: the newest one.
    std::vector<BlobWritten> follow(const Roster& roster, const ControlState& state,
                                    const StoredTask& task, WallMillis now);

    // After a deployment that has changed only comments.
    std::vector<BlobWritten> reword(const ControlState& state);

    const StoredVersion& current() const { return versions_.empty() ? none_ : versions_.back(); }
    const std::vector<StoredVersion>& all() const { return versions_; }
    // Hiding also removes the comments.
    JobVersions list(bool hidesConnections) const;
    // That version, or the last one with a savepoint that continued it with the same settings.
    Result<StoredVersion> rollbackTarget(std::uint32_t number) const;
    // Among the versions with a higher number: one whose generation is to be deleted; null: none.
    const StoredVersion* oldestExpired(std::uint32_t after) const;

private:
    BlobWritten packed();

    std::optional<JobVersion> first_;
    std::vector<StoredVersion> versions_;
    StoredVersion none_;
};

}  // namespace foreshard
