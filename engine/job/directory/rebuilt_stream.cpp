#include "engine/job/directory/rebuilt_stream.h"

#include "engine/connectors/format/source_kinds.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/referenced_rows.h"
#include "engine/job/archive/rejects.h"
#include "engine/job/directory/source_guard.h"
#include "engine/common/env/real/files/posix_disk.h"

#include <utility>

namespace foreshard {
namespace {

// As Archive::rebuild(), but with the rows that records only refer to.
Status readWholeRows(const Archive& archive, const RebuildWish& wish,
                     const std::function<Status(const RecordView&)>& write, WorkCount& work)
{
    const Result<StreamSchema> schema = schemaOf(archive.disk(), archive.directory());
    if (!schema.ok() || columnarSources(*schema).empty())
        return archive.rebuild(wish.from, wish.to, write, &work);
    const ReferencedRows rows(archive, *schema);
    const auto check = [&](const RecordView& record) -> Status {
        if (wish.proof == nullptr || !rows.isReference(record)) return {};
        return Error{Errc::kUnsupported,
                     "the rows cannot be proven: the data directory only refers to Parquet files: "
                     "run `foreshard rebuild` without a proof, or give new jobs copy-rows=true"};
    };
    FS_TRY_STATUS(archive.rebuild(wish.from, wish.to, check, &work));
    return forRowsBetween(archive, *schema, wish.from, wish.to, [&](const RejectedRow& row) {
        return row.unreadable ? Status(*row.unreadable) : write(row.record);
    });
}

}  // namespace

Result<Offset> writeRebuilt(Disk& disk, const DataDirectory& data, const Archive& archive,
                            const RebuildWish& wish, const std::function<Status(BytesView)>& out,
                            const WorkWatch& watch)
{
    constexpr std::size_t kBytesAtOnce = 1U << 20U;
    std::optional<ProofWriter> proof;
    if (wish.proof != nullptr) {
        FS_TRY(const StreamSchema schema, schemaOf(disk, data));
        proof.emplace(schema, wish.from, std::bind_front(&WholeFile::write, wish.proof));
    }
    Bytes held;
    const auto flush = [&]() -> Status {
        FS_TRY_STATUS(out(held));
        held.clear();
        return {};
    };
    Offset end = wish.from;
    const auto write = [&](const RecordView& record) -> Status {
        end = record.offset + 1;
        if (proof) FS_TRY_STATUS(proof->add(record));
        if (wish.source.value_or(record.source) == record.source) held.append(record.raw);
        return held.size() >= kBytesAtOnce ? flush() : Status{};
    };
    WorkCount work(watch);
    const Status read = readWholeRows(archive, wish, write, work);
    const Status flushed = flush();
    FS_TRY_STATUS(read);
    FS_TRY_STATUS(flushed);
    if (!proof) return end;
    FS_TRY(auto shards, shardsIn(archive, wish.from, end));
    FS_TRY_STATUS(proof->finish(std::move(shards)));
    FS_TRY_STATUS(wish.proof->finish());
    return end;
}

Result<std::string> rebuildInto(const std::string& data, const std::string& path,
                                const WorkWatch& watch)
{
    PosixDisk disk;
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    FS_TRY_STATUS(refuseTheSource(schema, path, "stream"));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    const std::string proofPath = path + ".proof.json";
    WholeFile stream("stream", path, "file");
    WholeFile proof("proof", proofPath, "file");
    FS_TRY(const Offset end,
           writeRebuilt(disk, data, archive, {.from = archive.begin(), .proof = &proof},
                        std::bind_front(&WholeFile::write, &stream), watch));
    FS_TRY_STATUS(stream.finish());
    return std::to_string(end - archive.begin()) + " rows from offset "
           + std::to_string(archive.begin()) + " on are in " + path + ", their proof in "
           + proofPath;
}

}  // namespace foreshard
