#include "engine/job/archive/proof_range.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>

namespace foreshard {

Result<std::map<ShardId, ProofShard>> shardsIn(const Archive& archive, Offset from, Offset to)
{
    std::map<ShardId, ProofShard> shards;
    const auto count = [&](const FrameEntry& entry) -> Status {
        if (entry.lastOffset < from || entry.firstOffset >= to) return {};
        std::uint64_t records = entry.records;
        if (entry.firstOffset < from || entry.lastOffset >= to) {
            FS_TRY(const Frame frame, archive.read(entry));
            RecordUnpacker unpacker(frame.records);
            RecordView record;
            records = 0;
            while (unpacker.next(record))
                records += record.offset >= from && record.offset < to ? 1U : 0U;
        }
        if (records == 0) return {};
        ProofShard& shard = shards[entry.shard];
        if (shard.records == 0) shard.firstN = entry.n;
        shard.lastN = std::max(shard.lastN, entry.n);
        shard.records += records;
        return {};
    };
    FS_TRY_STATUS(archive.catalog().forEachInOrder(BoxCatalog::withOffsets(from, to), count));
    return shards;
}

Result<StreamSchema> schemaOf(Disk& disk, const DataDirectory& dataDirectory)
{
    FS_TRY(const Bytes bytes, disk.readWhole(dataDirectory.schema()));
    return decodeSchema(bytes);
}

Status checkProof(Disk& disk, const DataDirectory& dataDirectory, const Proof& proof,
                  const WorkWatch& watch)
{
    const ProofTotals& totals = proof.totals();
    const auto differs = [&](const std::string& what) {
        return Error{Errc::kCorrupt,
                     dataDirectory.path() + " does not match the proof: " + what
                         + ": restore it from a backup, or use the proof of this stream"};
    };
    FS_TRY(const StreamSchema schema, schemaOf(disk, dataDirectory));
    if (Proof::schemaLine(schema) != proof.schema())
        return differs("it was created from a different source, or with different fields");
    FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
    if (archive.promisedEnd() < totals.to) {
        return Error{
            Errc::kGap,
            "the proof goes up to offset " + std::to_string(totals.to) + ", but the stream in "
                + dataDirectory.path() + " ends at " + std::to_string(archive.promisedEnd())
                + ": its end is lost, or the proof belongs to a longer copy: use that copy"};
    }
    ProofChecker checker(proof);
    const auto compare = [&](const RecordView& record) -> Status {
        if (checker.add(record)) return {};
        return differs(checker.problem());
    };
    WorkCount work(watch);
    FS_TRY_STATUS(archive.rebuild(totals.from, totals.to, compare, &work));
    FS_TRY(const auto shards, shardsIn(archive, totals.from, totals.to));
    return checker.finish(shards) ? Status{} : Status{differs(checker.problem())};
}

}  // namespace foreshard
