#include "engine/server/conversion/replica_import.h"

#include "engine/cluster/partition/log/partition_restore.h"
#include "engine/cluster/replica/batch_reader.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/broker/stream_settings.h"
#include "engine/job/archive/archive.h"
#include "engine/storage/box/box_segments.h"
#include "engine/storage/box/stored_frame.h"

#include <algorithm>

namespace foreshard {
namespace replica {
namespace {

namespace pl = partition_log;

constexpr const char* kTermsFile = "replica.terms";

// Empty without the file.
Result<Terms> readLocalTerms(Disk& disk, const ReplicaImport& import)
{
    const Result<Bytes> bytes = disk.readWhole(import.data.at(kTermsFile));
    if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return Terms{};
    if (!bytes.ok()) return bytes.error();
    FS_TRY(LocalTerms local, decodeLocalTerms(*bytes).during("read " + import.data.at(kTermsFile)));
    if (local.cluster == import.cluster) return std::move(local.terms);
    return Error{Errc::kCorrupt, import.data.at(kTermsFile) + " belongs to another cluster"};
}

// Retention has left every frame that a listed checkpoint or a savepoint needs.
pl::FrameNumbers framesBefore(std::uint64_t firstBatch, const ControlState& state)
{
    pl::FrameNumbers frames;
    const pl::Floors floors(state);
    for (const auto& [shard, owner] : state.assignment.shards)
        if (firstBatch > 1) frames[shard] = pl::frameNumberOf(floors.kept, shard);
    return frames;
}

class Importer {
public:
    Importer(Disk& disk, BrokerLogs& logs, const ReplicaImport& import)
        : disk_(disk), import_(import), seed_(logs, 0)
    {
    }

    Status run(std::uint64_t owner)
    {
        FS_TRY_STATUS(openReplica());
        openBoxes();
        FS_TRY_STATUS(chooseFiles());
        if (import_.stoppedWorker) {
            FS_TRY(const bool isLast, seed_.extend(*import_.stoppedWorker, owner));
            if (!isLast || localLast_ <= seed_.lastBatch()) return {};
            // After a kill, the next attempt then appends the rest.
            FS_TRY_STATUS(pl::noteClaim(disk_, import_.data, seed_.claim(), 0));
        } else {
            FS_TRY_STATUS(beginLog(owner));
        }
        if (localLast_ > seed_.lastBatch())
            FS_TRY_STATUS(boxes_->catalog().forEachBatch(
                BoxCatalog::withBatches(seed_.lastBatch() + 1, localLast_),
                std::bind_front(&Importer::takeLocal, this)));
        FS_TRY_STATUS(addAbsentUpTo(lastBatch()));
        FS_TRY_STATUS(seed_.flush());
        import_.log(LogLevel::kInfo,
                    {LogTopic::kMachine, "machine: the partition log has the input up to batch "
                                             + std::to_string(seed_.lastBatch())});
        return keepBoxes();
    }

private:
    Status beginLog(std::uint64_t owner)
    {
        FS_TRY(const ControlState state, pl::controlStateOf(import_.control));
        FS_TRY_STATUS(checkReachesCheckpoints(state));
        const std::uint64_t first = firstBatch();
        return seed_.resume(
            {import_.control, files_, first - 1, framesBefore(first, state), import_.wallMs},
            owner);
    }

    Status openReplica()
    {
        if (!import_.uri.starts_with("jetstream:")) return {};
        FS_TRY(BrokerAddress address,
               parseInternalAddress(import_.uri, {Errc::kInvalid, "the replica's URI is invalid"}));
        FS_TRY(address, withSettingsFile(std::move(address)));
        reader_.emplace(streams_.emplace(std::move(address), import_.cluster));
        FS_TRY(mark_, streams_->lastMark());
        return {};
    }

    // Boxes that cannot be used are not an error, because the replica may have everything.
    void openBoxes()
    {
        replicaLast_ = mark_.batch;
        const Result<Terms> terms = readLocalTerms(disk_, import_);
        Result<Archive> archive = terms.ok() ? Archive::open(disk_, import_.data) : terms.error();
        if (!archive.ok() && archive.error().code != Errc::kNotFound)
            import_.log(LogLevel::kWarning, archive.error().withoutAdvice().message
                                                + ": the input is read from the replica instead");
        if (!archive.ok() || !archive->lastFrame()) return;
        // The copy that knows the later leader decides.
        const std::uint64_t agreed = agreeUpTo(*terms, mark_.terms);
        localLast_ = archive->lastFrame()->batch;
        if (mark_.term() > lastTerm(*terms))
            localLast_ = std::min(localLast_, agreed);
        else
            replicaLast_ = std::min(replicaLast_, agreed);
        if (localLast_ + 1 < mark_.retention.keepFrom
            || localLast_ < archive->catalog().firstBatch())
            localLast_ = 0;
        if (localLast_ > 0) boxes_.emplace(std::move(*archive));
    }

    std::uint64_t firstBatch() const
    {
        const std::uint64_t local = boxes_ ? boxes_->catalog().firstBatch() : UINT64_MAX;
        const bool hasReplica = replicaLast_ >= mark_.retention.keepFrom;
        if (!boxes_ && !hasReplica) return replicaLast_ + 1;
        return std::min(local, hasReplica ? mark_.retention.keepFrom : UINT64_MAX);
    }
    std::uint64_t lastBatch() const { return std::max(localLast_, replicaLast_); }
    bool isInReplica(std::uint64_t batch) const
    {
        return batch >= mark_.retention.keepFrom && batch <= replicaLast_;
    }

    Status checkReachesCheckpoints(const ControlState& state) const
    {
        Offset end = replicaLast_ == mark_.batch ? mark_.nextOffset : 0;
        if (boxes_ && localLast_ > replicaLast_) {
            FS_TRY(const auto frames, boxes_->catalog().framesOfBatches(localLast_, localLast_));
            for (const FrameEntry& entry : frames) {
                FS_TRY(const Frame frame, boxes_->read(entry));
                end = std::max(end, frame.header.sourceAfter.nextOffset);
            }
        } else if (boxes_ && replicaLast_ != mark_.batch) {
            end = boxes_->end();
        }
        for (const CheckpointInfo& checkpoint : state.checkpoints.all()) {
            if (checkpoint.offset <= end) continue;
            return Error{Errc::kGap, "the replica and the local buffer boxes end at offset "
                                         + std::to_string(end)
                                         + ", but a checkpoint contains records up to "
                                         + std::to_string(checkpoint.offset)}
                .withAdvice("start the machine that was the leader last");
        }
        return {};
    }

    Status chooseFiles()
    {
        files_ = import_.files;
        if (localLast_ > replicaLast_ || mark_.aids == 0) return {};
        FS_TRY(auto bundle, reader_->readAids(mark_));
        if (bundle) files_ = std::move(*bundle);
        return {};
    }

    Status add(Pieces frames)
    {
        if (!import_.proceeds()) return Error{Errc::kUnavailable, "the leader has changed"};
        FS_TRY(previous_, decodeFrameHeader(frames.back()));
        // Another edge may have begun the log with the files of an earlier position.
        const bool isLast = previous_.batch == lastBatch();
        return seed_.add(std::move(frames), isLast ? files_ : std::vector<SourceAid>());
    }

    Result<Pieces> fetch(std::uint64_t batch)
    {
        FS_TRY(std::optional<WholeBatch> whole, reader_->read(batch, mark_));
        if (whole) return std::move(*whole);
        return Error{Errc::kGap, "neither the replica nor the local buffer boxes have batch "
                                     + std::to_string(batch) + ", which was committed"}
            .withAdvice("start the machine that was the leader last");
    }

    // Of the batches of which the boxes have no frame.
    Status addAbsentUpTo(std::uint64_t last)
    {
        for (std::uint64_t batch = seed_.lastBatch() + 1; batch <= last; ++batch) {
            Pieces frames;
            if (isInReplica(batch)) {
                FS_TRY(frames, fetch(batch));
            } else {
                FS_TRY_STATUS(checkIsExpired(batch));
                previous_.batch = batch;
                previous_.parts = 1;
                frames = pl::placeholders(previous_, 1);
            }
            FS_TRY_STATUS(add(std::move(frames)));
        }
        return {};
    }

    Status checkIsExpired(std::uint64_t batch) const
    {
        if (boxes_ && batch < boxes_->firstBatch()) return {};
        return Error{Errc::kGap, "the buffer boxes lack frames of batch " + std::to_string(batch)
                                     + ", and the replica does not have it"}
            .withAdvice("start the machine that was the leader last");
    }

    // Placeholders stand for the frames that retention has deleted.
    Result<Pieces> readLocal(std::span<const FrameEntry> batch)
    {
        Pieces frames;
        LinkedFrameReader links;
        for (const FrameEntry& entry : batch) {
            const std::string path = boxes_->pathOf(entry.place);
            FS_TRY(const File* file, segments_[entry.place.box].open(disk_, path));
            FS_TRY(Bytes bytes, readStoredFrame(*file, entry.place, links));
            FS_TRY(const Frame frame, decodeFrame(bytes).during("read " + path));
            if (frames.empty() && batch.size() < entry.parts) {
                FS_TRY_STATUS(checkIsExpired(entry.batch));
                frames = pl::placeholders(frame.header, entry.parts);
            }
            frames.resize(entry.parts);
            frames.at(entry.part) = std::move(bytes);
        }
        return frames;
    }

    Result<bool> takeLocal(std::span<const FrameEntry> batch)
    {
        const std::uint64_t number = batch.front().batch;
        if (number <= seed_.lastBatch() || number > localLast_) return number <= localLast_;
        FS_TRY_STATUS(addAbsentUpTo(number - 1));
        Result<Pieces> frames = readLocal(batch);
        if (isInReplica(number) && (!frames.ok() || batch.size() < batch.front().parts))
            frames = fetch(number);
        if (!frames.ok()) return frames.error();
        FS_TRY_STATUS(add(std::move(*frames)));
        return true;
    }

    // The first worker on this machine then continues them.
    Status keepBoxes()
    {
        if (!boxes_) return {};
        if (boxes_->lastFrame()->batch > localLast_) {
            import_.log(LogLevel::kWarning,
                        "dropping the batches after " + std::to_string(localLast_)
                            + " from the local buffer boxes: they were never committed");
        }
        segments_.clear();
        boxes_.reset();
        FS_TRY_STATUS(BoxSegments(disk_, import_.data).truncateAfter(localLast_));
        return pl::noteClaim(disk_, import_.data, seed_.claim(), 0);
    }

    Disk& disk_;
    const ReplicaImport& import_;
    pl::LogSeed seed_;
    std::optional<Streams> streams_;
    std::optional<BatchReader> reader_;
    Mark mark_;
    std::uint64_t replicaLast_ = 0;
    std::optional<Archive> boxes_;
    std::uint64_t localLast_ = 0;  // 0: the boxes are not used
    std::map<BoxId, OpenSegment> segments_;
    std::vector<SourceAid> files_;
    FrameHeader previous_;
};

}  // namespace
}  // namespace replica

Status importReplica(Disk& disk, Random& random, BrokerLogs& logs, const ReplicaImport& import)
{
    return replica::Importer(disk, logs, import).run(random.next());
}

}  // namespace foreshard
