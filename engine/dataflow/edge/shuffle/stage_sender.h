#pragma once
// StageSender divides the outputs of one stage among the partitions, one round at a time. Lives on
// the edge's strand; its workers must be cancelled before it ends.
#include "engine/common/env/workers.h"
#include "engine/dataflow/edge/stages/exchange_core.h"
#include "engine/dataflow/shuffle/outbox.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

namespace foreshard {

// The payload for each partition; empty where it gets no rows. kCorrupt.
Result<std::vector<Bytes>> divideOutputs(const sql::Stage& stage,
                                         const std::vector<StageOutput>& outputs,
                                         const SenderMark& mark, std::size_t partitions);
// Notes the parcel in `progress`, and appends the outputs that are new. kCorrupt.
Status receiveOutputs(const Parcel& parcel, ShuffleProgress& progress,
                      std::vector<StageOutput>& outputs);

class StageSender {
public:
    // The stage outlives the sender. `writer`: see Outbox.
    StageSender(const ShuffleLink& link, const sql::Stage& stage, Workers& workers,
                std::uint64_t writer, const ShuffleProgress& logged);

    // Returns the outputs that all inboxes have stored since the last call.
    Result<std::vector<StageOutput>> poll();
    bool isIdle() const { return !dividing_ && outbox_.isIdle(); }
    // Whether to begin a round with these outputs, or let more gather.
    bool wantsRound(bool isFull) const;
    // `mark` holds once the outputs are sent. Without outputs, only a mark that is due is sent.
    // REQUIRES: isIdle().
    void send(std::vector<StageOutput> outputs, const SenderMark& mark);
    bool hasSent(const SenderMark& mark) const;
    const Outbox& outbox() const { return outbox_; }

private:
    void append(std::vector<Bytes> payloads, const SenderMark& mark);

    ShuffleLink link_;
    const sql::Stage& stage_;
    Workers& workers_;
    Outbox outbox_;
    std::vector<StageOutput> outputs_;              // of this round
    std::vector<std::optional<SenderMark>> marks_;  // the last that each partition was sent
    Instant roundAt_;
    Instant marksAt_;
    RoundMark round_;
    bool dividing_ = false;
    Status status_;
    Lifetime lifetime_;
};

}  // namespace foreshard
