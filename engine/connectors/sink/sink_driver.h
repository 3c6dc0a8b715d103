#pragma once
// SinkDriver takes the outputs of all shards into one target. It listens at "sink", drops what it
// has already, asks for what is missing by saying how far it has come, and confirms what is
// durable. It runs in the engine's process or in one of its own; nobody minds when it is killed.
// Lives on its own strand.
//
// Bounded: at most kUnderWayMax bytes wait for the target, also while it is away; what is above is
// dropped, and sent again. A RoundGate has its own bounds.
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"
#include "engine/common/model/message.h"
#include "engine/connectors/sink/file_target.h"
#include "engine/connectors/sink/round_gate.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace foreshard {

class SinkDriver {
public:
    static constexpr std::uint64_t kUnderWayMax = 16U << 20U;

    struct Options {
        SinkFile::Options file;
        // Not empty: the target, in the place of `file`.
        std::function<Result<std::unique_ptr<SinkTarget>>(Env&, SinkTarget::Events)> open = {};
        // The target takes no more rows: end this sink. The next one goes on from what is durable.
        std::function<void(const Error&)> onFailure;
        LogSink log = {};  // told of a problem, and when it is over
        // A file to create if the target turns out to be ahead after the edge has begun to read.
        // A later start could not see that any more. May be empty.
        std::string aheadMarker = {};
        // Called once, when the whole target is open and has no outputs after the ends of
        // checkAgainst(), nor of the shards from `nextShard` on. May be empty.
        std::function<void()> onChecked = {};
        ShardId nextShard = {};
    };

    SinkDriver(Env& env, Options options);
    ~SinkDriver();
    SinkDriver(const SinkDriver&) = delete;
    SinkDriver& operator=(const SinkDriver&) = delete;

    Status start();
    // kGap if the target has outputs of frames after `ends`. A target that is not open yet is
    // checked later. REQUIRES: no batch has arrived.
    Status checkAgainst(const BoxEnds& ends);

private:
    struct Waiting {
        std::string from;
        NodeId node;
        Epoch epoch;
        FrameNo confirmed = 0;
        SinkTarget* target = nullptr;  // the part of target_ that has the shard's rows
        const RoundGate* gate = nullptr;
        FrameNo held = 0;  // see OutputTaken
    };

    void onMessage(const std::string& from, const Bytes& message);
    void onAsk(const std::string& from);
    void onBatch(const std::string& from, OutputBatch batch);
    void releaseRounds();
    // True if the sender has news.
    static bool grantCredit(ShardId shard, Waiting& to);
    // Why the batch can never be taken; ok when it can.
    static Status check(const SinkTarget& target, const OutputBatch& batch);
    Status checkNotAhead(ShardId shard) const;
    Status checkOnceOpen();
    void failAhead(const Error& error);
    void answer(ShardId shard, const Waiting& to, const Status& status = {});
    void confirmDurable();
    void sayProblem();
    void fail(const Error& error);
    void tick();

    Env& env_;
    Options options_;
    Lifetime lifetime_;
    std::unique_ptr<SinkTarget> target_;
    std::map<ShardId, Waiting> waiting_;  // the sender to answer when more rows are durable
    std::map<std::uint32_t, RoundGate> gates_;  // by stage
    std::optional<ShardFrames> boxEnds_;
    std::string saidProblem_;
    bool failed_ = false;
    bool isReleasing_ = false;
};

}  // namespace foreshard
