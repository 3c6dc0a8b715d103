#pragma once
// What a console remembers, as one file that another console opens: FORMAT.md. A picture a second
// of the last minutes, then the newest one with all that has happened.
#include "engine/common/base/result.h"
#include "ui/bridge/engine_link.h"
#include "ui/bridge/snapshot_history.h"

#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace foreshard {

using SnapshotPointer = std::shared_ptr<const ClusterSnapshot>;

// Oldest first. A long memory of many shards has its pictures further apart, so that a recording
// stays below a few hundred megabytes. REQUIRES: something is remembered.
std::vector<SnapshotPointer> picturesOf(const ui::SnapshotHistory& history,
                                        const ClusterSnapshot& newest);

// A former file stays whole when it fails.
Status writeRecording(const std::string& path, const std::vector<SnapshotPointer>& pictures);
// kInvalid: the file is no recording; kCorrupt, kGap: it is damaged or cut short.
Result<std::vector<SnapshotPointer>> readRecording(const std::string& path);

// A recording as if it were files of an engine.
class RecordingLink final : public ui::EngineLink {
public:
    // Errors as readRecording().
    static Result<std::unique_ptr<RecordingLink>> open(const std::string& path);

    void setListener(std::function<void()> wake) override;
    std::shared_ptr<const ClusterSnapshot> latest() const override { return latest_; }
    std::uint64_t send(Command command) override;
    std::vector<CommandReply> takeReplies() override;
    ui::LinkState state() const override { return ui::LinkState::kConnected; }
    std::string description() const override { return "recording " + path_; }
    bool readOnly() const override { return true; }
    EngineSight sight() const override { return EngineSight::kRecorded; }
    std::vector<std::shared_ptr<const ClusterSnapshot>> takePast() override;

private:
    RecordingLink(std::string path, std::vector<SnapshotPointer> pictures);

    const std::string path_;
    SnapshotPointer latest_;
    std::mutex mutex_;  // guards what is below
    std::vector<SnapshotPointer> past_;
    std::function<void()> wake_;
    std::vector<CommandReply> replies_;
    std::uint64_t nextId_ = 1;
};

}  // namespace foreshard
