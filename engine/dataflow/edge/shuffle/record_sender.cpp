#include "engine/dataflow/edge/shuffle/record_sender.h"

#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/query/pipeline/packed_row.h"

namespace foreshard {

void ShuffleRound::write(Bytes& out) const
{
    appendVarint(out, generation);
    appendVarint(out, number);
}

ShuffleRound ShuffleRound::read(NumberReader& in) { return {takeVarint(in), takeVarint(in)}; }

RecordSender::RecordSender(const ShuffleLink& link, const State& stored,
                           const ShuffleProgress& logged)
    : partition_(link.partition),
      state_{stored.generation + 1, stored.round, stored.source},
      durable_(stored),
      round_{state_.generation},
      outbox_(link, state_.generation, logged.rowsSent == 0, logged),
      destinations_(partition_.count)
{
    FS_CHECK(partition_.index < partition_.count);
}

Status RecordSender::open(const SourceRequest& request, Disk& disk, const EdgeOptions& options)
{
    const SourcePosition& at = state_.source.position;
    FS_TRY(input_.check, TimeCheck::of(request.schema));
    input_.check.setLatest(at.latestMs);
    FS_TRY(input_.time, TableClocks::of(options, nullptr, at));
    input_.wallNow = request.help.wallNow;
    input_.pause = options.pause;
    input_.stored.insideLongLine = state_.source.insideLongLine;
    FS_TRY(input_.source, openSource(request.schema, disk, at, request.ratePerSecond,
                                     &input_.stored, request.finishAtEnd, request.help));
    return {};
}

Result<std::shared_ptr<RecordSender::Block>> RecordSender::poll(std::size_t bytesMax, Instant now)
{
    std::shared_ptr<Block> sent;
    FS_TRY_STATUS(outbox_.poll());
    // A generation belongs to one owner of the partition only once it is durable.
    if (!outbox_.isIdle() || durable_.generation != state_.generation) return sent;
    sent.swap(block_);
    if (sent) state_ = {state_.generation, round_, sent->after};
    if (now < roundAt_) return sent;
    const bool isPaused = input_.pause && input_.pause->holds(now);
    if (!input_.ended && !isPaused && !outbox_.isFull()) FS_TRY_STATUS(readBlock(bytesMax, now));
    send(block_ ? divide(*block_) : std::vector<Bytes>(partition_.count), now);
    return sent;
}

Status RecordSender::readBlock(std::size_t bytesMax, Instant now)
{
    FS_CHECK(input_.source != nullptr && block_ == nullptr);
    FS_TRY(Source::Batch batch, input_.source->read(bytesMax, now));
    RecordColumns& records = batch.parsed.records;
    input_.ended = batch.end;
    if (batch.sight) input_.sight = std::move(*batch.sight);
    if (records.empty()) takeTimes(batch, now);
    if (records.empty()) return {};
    const std::uint64_t from = state_.source.position.byte;
    if (batch.after.byte < from + bytesMax / 2) roundAt_ = now + Outbox::kRoundEvery;
    batch.after.hash = 0;
    if (input_.source->comparable() && input_.stored.fingerprint.bytes() == from) {
        for (const BytesView piece : batch.parsed.pieces)
            input_.stored.fingerprint.add(piece);
        batch.after.hash = input_.stored.fingerprint.hash();
    }
    batch.parsed.readFields();
    takeTimes(batch, now);
    records.streamTimes.clear();
    batch.after.cursor = Bytes(withoutRowOrigins(batch.after.cursor));
    const SourceCursor after{batch.after, endsInsideLongLine(records.back())};
    block_ = std::make_shared<Block>(Block{std::move(batch.parsed), {}, 0, after, batch.due});
    ++round_.number;
    return {};
}

void RecordSender::takeTimes(Source::Batch& batch, Instant now)
{
    if (!input_.time.on()) return input_.time.note(batch.after);
    RecordColumns& records = batch.parsed.records;
    if (!batch.timesChecked)
        input_.check.check(batch.parsed, 0, records.size(), {{}, true, input_.wallNow()});
    batch.hasBacklog = batch.hasBacklog || !input_.sight.waitingFor.empty();
    input_.time.take(batch.takeTimes(), accumulateStreamTimes(records), now);
    input_.time.note(batch.after);
    input_.time.advance(input_.wallNow(), input_.sendersMs);
}

std::vector<Bytes> RecordSender::divide(Block& block) const
{
    const RecordColumns& records = block.parsed.records;
    std::vector<std::vector<std::uint32_t>> lists(partition_.count);
    for (std::uint32_t row = 0; row < records.size(); ++row) {
        if (records.isData(row))
            lists[partitionOfHash(keyHash(records.keys[row]), lists.size())].push_back(row);
        else if (records.reasons[row] != RejectReason::kFiltered)
            lists[partition_.index].push_back(row);
    }
    block.kept.swap(lists[partition_.index]);
    const std::size_t rowsMax =
        std::min(kFrameRowsMax, kFrameCellsMax / (records.numbers.size() + records.texts.size()));
    std::vector<Bytes> payloads(lists.size());
    ColumnEncoder encoder;
    for (std::size_t to = 0; to < lists.size(); ++to) {
        block.rowsSent += lists[to].size();
        Bytes& out = payloads[to];
        for (std::span<const std::uint32_t> rest = lists[to]; !rest.empty();) {
            const auto rows = rest.first(std::min(rowsMax, rest.size()));
            const std::size_t bytes = encoder.prepare(records, rows);
            appendVarint(out, bytes);
            out.resize(out.size() + bytes);
            encoder.write(out.data() + out.size() - bytes);
            rest = rest.subspan(rows.size());
        }
    }
    return payloads;
}

void RecordSender::send(std::vector<Bytes> payloads, Instant now)
{
    FS_CHECK(payloads.size() == destinations_.size());
    const SenderMark own = mark();
    const bool marksAreDue = now >= marksAt_;
    for (std::size_t i = 0; i < payloads.size(); ++i) {
        Destination& to = destinations_[i];
        const bool awaitsCommit = to.committed < std::min(to.withRows, durable_.round);
        // The first parcel tells every partition how far the previous generation has committed.
        if (payloads[i].empty() && to.mark && !awaitsCommit && (!marksAreDue || to.mark == own))
            continue;
        to = {own, payloads[i].empty() ? to.withRows : round_, durable_.round};
        if (marksAreDue) marksAt_ = now + Outbox::kMarkEvery;
        if (i == partition_.index) continue;
        Bytes head;
        own.write(head);
        durable_.round.write(head);
        round_.write(head);
        payloads[i].insert(0, head);
    }
    outbox_.send(std::move(payloads));
}

void RecordSender::durable(State state)
{
    if (state.round != durable_.round) input_.source->durable(state.source.position);
    durable_ = std::move(state);
}

SenderMark RecordSender::mark() const
{
    const std::int64_t ms =
        isCommitted() ? input_.time.leastMs() : durable_.source.position.streamTimeMs;
    return {ms, std::min(ms, input_.time.latestMs()), kNoTime, input_.ended && isCommitted()};
}

bool RecordSender::isBusy() const
{
    return !isCommitted() || !outbox_.isIdle() || (outbox_.isFull() && !input_.ended)
           || std::ranges::any_of(destinations_, [own = mark()](const Destination& to) {
                  return to.mark != own || to.committed < to.withRows;
              });
}

SourceSight RecordSender::sight() const
{
    SourceSight seen = input_.sight;
    seen.times = input_.time.describe();
    if (seen.waitingFor.empty()) seen.waitingFor = outbox_.problem();
    seen.shuffle.bytesSent = outbox_.bytesSent();
    return seen;
}

}  // namespace foreshard
