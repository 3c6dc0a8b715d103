#pragma once
// ViewFollower computes the changes of one view on its own thread. It loads the view's stage from
// the data directory, with all shards in one state, and then applies the frames that the edge
// delivers, a whole write batch at a time. The job never waits for it: a follower that falls too
// far behind loads a newer state.
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/model/data_directory.h"
#include "engine/query/adhoc/row_pages.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

class ViewFollower {
public:
    struct Update {
        enum class Kind : std::uint8_t {
            kChanges,
            kCopy,    // all rows, as the earlier updates have left them
            kLoaded,  // all rows, after a gap
            kInError  // no rows; kLoaded follows when the view is right again
        };
        Kind kind = Kind::kChanges;
        sql::RowPages rows = {};
        sql::OutputHealth health = {};
    };
    // The references outlive the follower.
    struct Context {
        Disk& disk;
        DataDirectory directory;
        const CompiledJob& job;
        const sql::Plan& plan;
        const JobResult& view;
        std::uint64_t bytesMax = 0;
        // Called on the follower's thread. No update follows an error.
        std::function<void(Result<Update>)> publish = {};
    };

    explicit ViewFollower(Context context);
    ~ViewFollower();

    // Any thread may call these. start() requires that offer() already gets every frame.
    void start();
    void offer(const SharedFrame& frame);
    void requestCopy();
    // Calls `published` on the follower's thread if all frames so far are published by then.
    void confirm(std::function<void()> published);

private:
    struct Batch {
        // Nothing for the frames of other stages.
        std::map<std::pair<ShardId, FrameNo>, std::optional<SharedFrame>> frames;
        std::uint32_t parts = 0;
        std::size_t bytes = 0;
    };

    void work();
    Status load();
    Result<bool> awaitsSnapshot(std::uint64_t batch, const ControlState& known) const;
    Status catchUp();
    std::optional<Batch> takeBatch();
    Result<bool> isOwn(ShardId shard);
    Status apply(const Batch& batch, sql::PageWriter& changes);
    sql::OutputHealth readHealth() const;
    void publishAll(Update::Kind kind) const;

    Context context_;
    sql::CompiledStage stage_;
    std::unique_ptr<KeyedState> state_;
    bool awaitsSnapshot_ = false;  // readers get nothing before the next release
    sql::OutputHealth health_;
    int failures_ = 0;
    std::atomic<bool> ended_{false};

    std::mutex mutex_;  // guards the rest, which offer() uses
    std::map<std::uint64_t, Batch> waiting_;
    std::size_t waitingBytes_ = 0;
    std::uint64_t applied_ = 0;  // the last batch that the state has
    std::map<ShardId, bool> isOwn_;
    bool hasGap_ = true;
    bool isScheduled_ = true;
    StrandThread strand_{"fs-view"};
};

Error viewTooLarge(std::uint64_t bytesMax);

}  // namespace foreshard
