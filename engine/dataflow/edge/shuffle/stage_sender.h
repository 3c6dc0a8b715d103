#pragma once
// StageSender divides the outputs of one stage among the partitions, one round at a time. Lives on
// the edge's strand; its workers must be cancelled before it ends.
#include "engine/common/env/workers.h"
#include "engine/dataflow/edge/shuffle/own_rows.h"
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

    // OwnRows::takeStored() then returns the outputs that all partitions have.
    Status poll();
    bool isIdle() const { return !dividing_ && outbox_.isIdle(); }
    // Whether to begin a round with these outputs, or let more gather.
    bool wantsRound(bool isFull) const;
    // `mark` holds once the outputs are sent. Without outputs, only a mark that is due is sent.
    // `keepsOwn`: this partition's parcel goes to own(). REQUIRES: isIdle().
    void send(std::vector<StageOutput> outputs, const SenderMark& mark, bool keepsOwn);
    bool hasSent(const SenderMark& mark) const;
    const Outbox& outbox() const { return outbox_; }
    OwnRows& own() { return own_; }
    const OwnRows& own() const { return own_; }

private:
    void append(std::vector<Bytes> payloads, const SenderMark& mark);

    ShuffleLink link_;
    const sql::Stage& stage_;
    Workers& workers_;
    Outbox outbox_;
    OwnRows own_;
    std::vector<StageOutput> outputs_;              // of this round
    std::vector<std::optional<SenderMark>> marks_;  // the last that each partition was sent
    Instant roundAt_;
    Instant marksAt_;
    RoundMark round_;
    bool dividing_ = false;
    bool keepsOwn_ = false;  // in this round
    Status status_;
    Lifetime lifetime_;
};

}  // namespace foreshard
