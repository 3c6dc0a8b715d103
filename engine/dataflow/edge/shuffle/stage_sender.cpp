#include "engine/dataflow/edge/shuffle/stage_sender.h"

#include "engine/common/base/mutant.h"
#include "engine/common/wire/varint.h"
#include "engine/query/pipeline/batch_codec.h"
#include "engine/query/pipeline/packed_row.h"

#include <algorithm>

namespace foreshard {

Result<std::vector<Bytes>> divideOutputs(const sql::Stage& stage,
                                         const std::vector<StageOutput>& outputs,
                                         const SenderMark& mark, std::size_t partitions)
{
    FS_CHECK(stage.shuffle && partitions > 0);
    std::vector<Bytes> payloads(partitions);
    std::vector<std::vector<std::uint32_t>> lists(partitions);
    sql::RowBatch rows(stage.columns);
    sql::BatchEncoder encoder;
    for (const StageOutput& output : outputs) {
        rows.clear();
        sql::Failures failures;
        FS_TRY_STATUS(sql::decodeOutput(output.packed, output.rows, rows, failures));
        if (stage.broadcasts) {
            lists.assign(partitions, sql::allRows(rows.size()));
        } else {
            std::uint32_t row = 0;
            for (const std::uint64_t hash : sql::hashRows(rows, *stage.shuffle))
                lists[partitionOfHash(hash, partitions)].push_back(row++);
        }
        for (std::size_t to = 0; to < partitions; ++to) {
            if (lists[to].empty() && failures.empty()) continue;
            // A failure may affect any partition, and the first one counts it.
            Bytes packedFailures;
            sql::appendFailures(packedFailures, failures);
            for (sql::Failure& failure : failures)
                failure.isCopy = true;
            Bytes& out = payloads[to];
            if (out.empty()) mark.write(out);
            const std::size_t bytes = encoder.prepare(rows, lists[to]);
            appendNumber(out, output.shard.value);
            appendNumber(out, static_cast<std::uint32_t>(lists[to].size() + failures.size()));
            appendVarint(out, output.n);
            appendVarint(out, bytes + packedFailures.size());
            out.resize(out.size() + bytes);
            encoder.write(out.data() + out.size() - bytes);
            out += packedFailures;
            lists[to].clear();
        }
    }
    return payloads;
}

Status receiveOutputs(const Parcel& parcel, ShuffleProgress& progress,
                      std::vector<StageOutput>& outputs)
{
    NumberReader in(parcel.payload);
    SenderProgress& sender = progress.senders.at(parcel.sender);
    progress.inbox = parcel.after;
    sender.receipt = parcel.receiptAfter;
    if (parcel.payload.empty()) return {};
    const SenderMark mark = SenderMark::read(in);
    while (in.ok() && !in.rest().empty()) {
        const ShardId shard{in.take<std::uint32_t>()};
        const auto rows = in.take<std::uint32_t>();
        const FrameNo n = takeVarint(in);
        const BytesView packed = in.takeBytes(takeVarint(in));
        if (n <= sender.received[shard.value] && !mutant(Mutant::kApplyParcelTwice)) continue;
        sender.received[shard.value] = n;
        sender.mark.ended = false;
        progress.rowsReceived += rows;
        outputs.push_back({shard, n, rows, Bytes(packed)});
    }
    sender.mark.raise(mark);
    return in.ok() ? Status{} : damagedParcel();
}

StageSender::StageSender(const ShuffleLink& link, const sql::Stage& stage, Workers& workers,
                         std::uint64_t writer, const ShuffleProgress& logged)
    : link_(link),
      stage_(stage),
      workers_(workers),
      outbox_(link, writer, logged.rowsSent == 0, logged),
      own_(link.partition.index),
      marks_(link.partition.count)
{
}

Status StageSender::poll()
{
    FS_TRY_STATUS(status_);
    FS_TRY_STATUS(outbox_.poll());
    if (isIdle()) own_.noteSent(std::exchange(outputs_, {}));
    return {};
}

bool StageSender::wantsRound(bool isFull) const
{
    return isIdle() && !outbox_.isFull() && (isFull || link_.strand.now() >= roundAt_);
}

bool StageSender::hasSent(const SenderMark& mark) const
{
    return isIdle() && std::ranges::all_of(marks_, [&](const auto& one) { return one == mark; });
}

void StageSender::send(std::vector<StageOutput> outputs, const SenderMark& mark, bool keepsOwn)
{
    FS_CHECK(isIdle());
    keepsOwn_ = keepsOwn;
    // All partitions wait for the end of a round. That message usually announces its start in time.
    const RoundMark before = std::exchange(round_, mark.round);
    if (before.ended != round_.ended)
        marksAt_ = {};
    else if (before.started != round_.started && before.started == before.ended)
        marksAt_ = link_.strand.now() + 2 * Outbox::kMarkEvery;
    if (outputs.empty()) {
        if ((link_.strand.now() >= marksAt_ && !hasSent(mark)) || outbox_.isProbeDue())
            append(std::vector<Bytes>(marks_.size()), mark);
        return;
    }
    FS_CHECK(outputs_.empty());
    outputs_ = std::move(outputs);
    dividing_ = true;
    roundAt_ = link_.strand.now() + Outbox::kRoundEvery;
    link_.strand.postAfter(Outbox::kRoundEvery, link_.wake);
    workers_.run([this, mark] {
        auto payloads = std::make_shared<Result<std::vector<Bytes>>>(
            divideOutputs(stage_, outputs_, mark, link_.partition.count));
        link_.strand.post(lifetime_.guard([this, mark, payloads] {
            dividing_ = false;
            if (payloads->ok()) return append(std::move(**payloads), mark);
            status_ = payloads->error();
        }));
    });
}

void StageSender::append(std::vector<Bytes> payloads, const SenderMark& mark)
{
    FS_CHECK(payloads.size() == marks_.size());
    Bytes& own = payloads[link_.partition.index];
    const bool hasOwnRows = !own.empty();
    const bool marksAreDue = link_.strand.now() >= marksAt_;
    if (marksAreDue) marksAt_ = link_.strand.now() + Outbox::kMarkEvery;
    for (std::size_t to = 0; to < payloads.size(); ++to) {
        if (payloads[to].empty() && marksAreDue && marks_[to] != mark) mark.write(payloads[to]);
        if (!payloads[to].empty()) marks_[to] = mark;
    }
    const bool keeps = keepsOwn_ && !own.empty();
    if (keeps) own_.add(std::exchange(own, {}), hasOwnRows);
    outbox_.send(std::move(payloads));
    if (keeps) link_.wake();
}

}  // namespace foreshard
