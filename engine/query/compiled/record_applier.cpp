#include "engine/query/compiled/record_applier.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/key_hashes.h"
#include "engine/common/wire/column_codec.h"
#include "engine/query/operator/operator_guard.h"

namespace foreshard {

std::optional<FrameApplier::Done> RecordApplier::apply(const SharedFrame& frame, const Shard& shard)
{
    // The envelope's checksum held, so records that do not decode were encoded wrongly here.
    const Status decoded = decodeRecords(frame.records, records_);
    FS_CHECK(decoded.ok());
    latencyWeight_ = frame.header.records;
    records_.classify(classes_);
    std::optional<Done> done;
    if (shard.state.keyed().takesFrames() && !spec_.work && !shard.guard.watches(frame.header)) {
        begin(frame.header, shard);
        done = applyAtOnce(shard);
    }
    if (!done) {
        begin(frame.header, shard);
        done = applyOneByOne(shard);
    }
    if (done) done->timersLeft = frame.header.timers;
    return done;
}

void RecordApplier::begin(const FrameHeader& header, const Shard& shard)
{
    shard.state.beginFrame();
    shard.guard.begin(header);
    if (shard.rows != nullptr) shard.rows->clear();
    costs_.begin();
}

std::optional<FrameApplier::Done> RecordApplier::applyAtOnce(const Shard& shard)
{
    if (!shard.state.applyFrame(records_, keys_, shard.rows)) return std::nullopt;
    const std::vector<std::uint32_t>& rows = keys_.rows;
    const RecordClass* const classes = classes_.data();
    for (std::size_t first = 0, end = 0; first < rows.size(); first = end) {
        while (end < rows.size() && classes[rows[end]] == classes[rows[first]])
            ++end;
        costs_.add(classes[rows[first]], static_cast<std::uint32_t>(end - first));
    }
    return Done{rows.size()};
}

std::optional<FrameApplier::Done> RecordApplier::applyOneByOne(const Shard& shard)
{
    std::vector<std::uint64_t>& hashes = keys_.hashes;
    hashKeys(records_.keys, records_.size(), hashes);
    for (const std::uint64_t hash : hashes)
        shard.state.table().fetchPlace(hash);

    constexpr std::size_t kRowsAhead = 8;
    Done done;
    for (std::uint32_t row = 0; row < records_.size(); ++row) {
        if (row + kRowsAhead < records_.size())
            shard.state.table().fetchEntry(hashes[row + kRowsAhead]);
        if (!records_.isData(row) || shard.guard.skips(records_.offset(row))) continue;
        const RecordView record = records_.row(row, moreValues_);
        const auto apply = [&] { shard.state.apply(record, hashes[row], shard.rows); };
        if (!shard.guard.run(record, row, apply)) return std::nullopt;
        costs_.add(classes_[row], 1);
        done.declaredCost += spec_.declaredCost(record);
        ++done.records;
    }
    return done;
}

Status replayRecord(KeyedState& state, const RecordView& record)
{
    try {
        state.apply(record, nullptr);
        return {};
    } catch (const std::bad_alloc&) {
        throw;
    } catch (const std::exception& exception) {
        const std::string offset = std::to_string(record.offset);
        return Error{Errc::kBusy,
                     "the operator fails on the record at offset " + offset + " ("
                         + printable(exception.what())
                         + "): the record is not a dead letter yet: resume `run`, or use --as-of "
                         + offset};
    }
}

}  // namespace foreshard
