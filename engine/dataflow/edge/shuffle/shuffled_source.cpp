#include "engine/dataflow/edge/shuffle/shuffled_source.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/common/model/rows/record_gather.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/dataflow/edge/shuffle/shuffle_cursor.h"
#include "engine/dataflow/shuffle/inbox.h"
#include "engine/dataflow/shuffle/partitioned_job.h"

namespace foreshard {
namespace {

// Builds a batch from rows of other batches.
class ShuffledRows {
public:
    // Keeps the block's counts of rejected and filtered rows. REQUIRES: no rows so far.
    void addOwn(RecordSender::Block& block)
    {
        FS_CHECK(picks_.empty() && parts_->empty());
        parsed_ = std::move(block.parsed);
        parsed_.trace = {};
        parsed_.pieces.clear();
        parts_->push_back(std::exchange(parsed_.records, {}));
        const std::vector<std::uint64_t> lines = std::exchange(parsed_.lines, {});
        std::map<std::size_t, std::string> rejectOrigins;
        for (const std::uint32_t row : block.kept) {
            if (isFault(parts_->back().reasons[row])) {
                const std::string& name = rejectOrigins[size()] = parsed_.originOf(row);
                origins_.ofRow.resize(size());
                origins_.ofRow.push_back(static_cast<std::uint32_t>(origins_.origins.size()));
                origins_.origins.push_back({origins_.origins.size(), name, lines[row] - 1});
            }
            parsed_.lines.push_back(lines[row]);
            pick(row);
        }
        parsed_.rejects.origins = std::move(rejectOrigins);
    }

    Status addReceived(Bytes frames)
    {
        const auto owner = std::make_shared<const Bytes>(std::move(frames));
        parsed_.borrowed.push_back(owner);
        for (NumberReader in(*owner); !in.rest().empty();) {
            const BytesView packed = in.takeBytes(takeVarint(in));
            if (!in.ok() || !decodeRecords(packed, parts_->emplace_back()).ok())
                return damagedParcel();
            for (std::uint32_t row = 0; row < parts_->back().size(); ++row)
                pick(row);
        }
        return {};
    }

    // A record without bytes, which carries the stream time or only the cursor.
    void addMarker(std::int64_t streamMs) { markerMs_ = streamMs; }

    std::size_t size() const { return picks_.size(); }
    std::uint64_t bytes() const { return bytes_; }

    ParsedBatch finish(BytesView cursor, SourcePosition& position) &&
    {
        std::vector<const RecordColumns*> parts;
        for (const RecordColumns& part : *parts_)
            parts.push_back(&part);
        RecordColumns& records = parsed_.records;
        gatherFields(parts, picks_, records);
        if (markerMs_) {
            RecordView marker;
            marker.offset = records.size();
            marker.kind = RecordKind::kRejected;
            marker.reason = RejectReason::kBlankLine;
            marker.streamTimeMs = *markerMs_;
            records.append(marker);
        }
        records.renumber(position.nextOffset);
        parsed_.borrowed.push_back(parts_);
        parsed_.lines.resize(records.size());
        if (!origins_.ofRow.empty()) origins_.ofRow.resize(records.size());
        position.cursor = withRowOrigins(cursor, origins_, position.nextOffset);
        position.nextOffset += records.size();
        position.line += size();
        position.byte += bytes_;
        return std::move(parsed_);
    }

private:
    void pick(std::uint32_t row)
    {
        picks_.push_back({static_cast<std::uint32_t>(parts_->size() - 1), row});
        bytes_ += parsed_.records.raw.emplace_back(parts_->back().raw[row]).size();
    }

    ParsedBatch parsed_;
    std::shared_ptr<std::vector<RecordColumns>> parts_ =
        std::make_shared<std::vector<RecordColumns>>();
    std::vector<PickedRow> picks_;
    RowOrigins origins_{{{0, "the shuffle"}}, {}};
    std::optional<std::int64_t> markerMs_;
    std::uint64_t bytes_ = 0;
};

class ShuffledSource final : public Source {
public:
    ShuffledSource(const ShuffleLink& link, const EdgeOptions& options, SourcePosition position,
                   const ShuffleCursor& cursor)
        : options_(options),
          position_(std::move(position)),
          progress_(cursor.progress),
          durable_{progress_.rowsSent, progress_.rowsReceived},
          held_(link.partition.count),
          sender_(link, cursor.sender, progress_),
          inbox_(link, progress_.inbox, 2 * options.batchBytes, progress_.senders)
    {
    }

    RecordSender& sender() { return sender_; }

    Result<Batch> read(std::size_t bytesMax, Instant now) override
    {
        Batch batch;
        ShuffledRows rows;
        FS_TRY(const auto block, sender_.poll(bytesMax, now));
        batch.due.first = block ? block->due.first : now;
        if (block) {
            progress_.rowsSent += block->rowsSent;
            rows.addOwn(*block);
        }
        FS_TRY_STATUS(receive(bytesMax, rows));
        progress_.senders[options_.partition.index].mark.raise(sender_.mark());
        const SenderMark all = progress_.combined(options_.keepOpen);
        sender_.heardSenders(all.streamMs);
        const bool advances = all.watermarkMs > position_.streamTimeMs;
        if (advances || block || rows.size() > 0 || !begun_
            || (isDurable() && inbox_.needsRelease(progress_.inbox))) {
            position_.streamTimeMs = std::max(position_.streamTimeMs, all.watermarkMs);
            if (advances || rows.size() == 0) rows.addMarker(position_.streamTimeMs);
            sender_.outbox().addSent(progress_);
            batch.parsed = std::move(rows).finish(
                ShuffleCursor{progress_, sender_.state()}.encode(), position_);
            begun_ = true;
        }
        batch.after = position_;
        batch.timesChecked = true;
        batch.end = all.ended && sender_.mark().ended && !sender_.isBusy() && isDurable();
        if (now >= sightAt_ || batch.end) {
            sightAt_ = now + 100ms;
            batch.sight = sight(batch.end);
        }
        return batch;
    }

    void durable(const SourcePosition& position) override
    {
        const Result<ShuffleCursor> cursor = ShuffleCursor::of(position, held_.size());
        sender_.durable(cursor->sender);
        inbox_.release(cursor->progress.inbox);
        durable_ = {cursor->progress.rowsSent, cursor->progress.rowsReceived};
        durableOffset_ = position.nextOffset;
    }

    std::string describe() const override { return sender_.source().describe(); }
    std::uint64_t openRowLine() const override { return sender_.source().openRowLine(); }
    bool replayable() const override { return sender_.source().replayable(); }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    bool isDurable() const { return durableOffset_ == position_.nextOffset; }

    Status receive(std::size_t bytesMax, ShuffledRows& rows)
    {
        FS_TRY_STATUS(inbox_.poll());
        if (inbox_.isEmpty()) return {};
        const std::size_t own = rows.size();
        for (const std::uint64_t end = rows.bytes() + bytesMax;
             !inbox_.isEmpty() && rows.bytes() < end;) {
            Parcel parcel = inbox_.take();
            progress_.inbox = parcel.after;
            ParcelReceipt& receipt = progress_.senders.at(parcel.sender).receipt;
            const auto& held = held_.at(parcel.sender);
            receipt = parcel.receiptAfter;
            if (!parcel.payload.empty()) FS_TRY_STATUS(take(std::move(parcel), rows));
            if (!held.empty()) receipt = held.begin()->second.receiptBefore;
        }
        progress_.rowsReceived += rows.size() - own;
        for (const auto& rounds : held_)
            for (const auto& [number, parcel] : rounds)
                progress_.inbox = std::min(progress_.inbox, parcel.before);
        return inbox_.poll();
    }

    Status take(Parcel parcel, ShuffledRows& rows)
    {
        FS_CHECK(parcel.sender < held_.size() && held_.size() == progress_.senders.size());
        NumberReader in(parcel.payload);
        const SenderMark mark = SenderMark::read(in);
        const ShuffleRound committed = ShuffleRound::read(in);
        const ShuffleRound round = ShuffleRound::read(in);
        if (!in.ok()) return damagedParcel();
        SenderProgress& from = progress_.senders[parcel.sender];
        std::map<std::uint64_t, Parcel>& held = held_[parcel.sender];
        ShuffleRound known;
        for (const auto& [generation, number] : from.received)
            known = {generation, number};
        if (round.generation < known.generation) return {};
        if (committed.generation == known.generation) known = std::max(known, committed);
        for (; !held.empty() && held.begin()->first <= known.number; held.erase(held.begin())) {
            FS_TRY_STATUS(rows.addReceived(std::move(held.begin()->second.payload)));
            from.mark.ended = false;
        }
        if (round.generation > known.generation) {
            held.clear();  // the new owner reads these rows again
            known = {round.generation};
        }
        from.received = {{known.generation, known.number}};
        from.mark.raise(mark);
        if (in.rest().empty() || round <= known) return {};
        parcel.payload.erase(0, parcel.payload.size() - in.rest().size());
        held.emplace(round.number, std::move(parcel));
        return {};
    }

    SourceSight sight(bool ended) const
    {
        SourceSight seen = sender_.sight();
        if (seen.waitingFor.empty()) seen.waitingFor = inbox_.problem();
        const SenderMark all = progress_.combined(options_.keepOpen);
        const bool busy = sender_.isBusy() || !isDurable() || !inbox_.isCaughtUp()
                          || all.watermarkMs < all.streamMs;
        seen.shuffle = {durable_.rowsSent, durable_.rowsReceived, seen.shuffle.bytesSent,
                        busy && !ended, progress_.slowest()};
        return seen;
    }

    const EdgeOptions& options_;
    SourcePosition position_;
    ShuffleProgress progress_;
    ShuffleSight durable_;
    std::vector<std::map<std::uint64_t, Parcel>> held_;  // by sender and round, until committed
    RecordSender sender_;
    Inbox inbox_;
    Offset durableOffset_ = 0;
    Instant sightAt_;
    bool begun_ = false;  // a batch has the sender's generation
};

}  // namespace

bool needsShuffledSource(const EdgeOptions& options)
{
    return options.logs && shufflesRecords(options.schema, options.partition.count);
}

Result<std::unique_ptr<Source>> openShuffledSource(const Env& env, const EdgeOptions& options,
                                                   const SourcePosition& resumeAt,
                                                   const SourceHelp& help)
{
    const StreamSchema& schema = options.schema;
    const PartitionShare partition = options.partition;
    FS_TRY(const ShuffleCursor cursor, ShuffleCursor::of(resumeAt, partition.count));
    const std::uint64_t job = textHash(std::to_string(partition.count) + '\n' + schema.keyField
                                       + '\n' + schema.valueField + '\n' + schema.aggregates);
    auto source =
        std::make_unique<ShuffledSource>(ShuffleLink{*options.logs, env.strand, partition, 0, job,
                                                     [] {}, options.budget, options.parcelCopy},
                                         options, resumeAt, cursor);
    FS_TRY_STATUS(source->sender().open(
        {schema, cursor.sender.source.position, options.ratePerSecond, options.finishAtEnd, help},
        env.disk, options));
    return {std::move(source)};
}

}  // namespace foreshard
