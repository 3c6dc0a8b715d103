#include "engine/storage/checkpoint/checkpoint_store.h"

#include "engine/common/base/crc32c.h"
#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/checkpoint/compressed_objects.h"
#include "engine/storage/checkpoint/state_file_collector.h"
#include "engine/common/env/repository.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>

namespace foreshard {
namespace {

using Take = std::function<Status(const CheckpointData&)>;

// Of one record its own checksum; of several, that of their checksums in a row.
std::uint32_t checksumOf(const std::vector<std::uint32_t>& records)
{
    if (records.size() == 1) return records.front();
    Bytes all;
    for (const std::uint32_t crc : records)
        appendNumber(all, crc);
    return crc32c(all);
}

Error damaged(const CheckpointInfo& info, const std::string& where)
{
    return {Errc::kCorrupt,
            "checkpoint " + std::to_string(info.id.value) + " of shard "
                + std::to_string(info.shard.value) + " is damaged in " + where
                + ": the disk or another program changed it: restore the file from a backup"};
}

// Its records, one after the other, each with a part of the state. A part is released as soon as it
// is copied, so that the next record can reuse its memory.
Pieces seal(const CheckpointInfo& info, Pieces state, Bytes outputs)
{
    Pieces sealed;
    for (SharedBytes& part : state) {
        sealed.emplace_back(
            encodeCheckpointData({info.shard, info.epoch, info.n, info.kind,
                                  std::exchange(part, {}), std::exchange(outputs, {})}));
    }
    return sealed;
}

void addChecksums(const Pieces& sealed, std::vector<std::uint32_t>& records)
{
    for (const SharedBytes& record : sealed) {
        const Result<EnvelopeHead> head = peekEnvelope(record);
        FS_CHECK(head.ok());
        records.push_back(head->crc);
    }
}

void noteSizeAndChecksum(CheckpointInfo& info, const Pieces& sealed)
{
    info.bytes = sizeOf(sealed);
    std::vector<std::uint32_t> records;
    addChecksums(sealed, records);
    info.crc = checksumOf(records);
}

Status give(BytesView record, const std::string& where, const CheckpointInfo& info,
            const Take& take)
{
    FS_TRY(const CheckpointData data, decodeCheckpointData(record));
    if (data.shard == info.shard && data.n == info.n) return take(data);
    return Error{Errc::kCorrupt, where
                                     + " contains a different checkpoint than the control log "
                                       "records: the files do not belong together: restore both "
                                       "from the same backup"};
}

bool holds(BytesView sealed, const CheckpointInfo& info)
{
    if (sealed.size() != info.bytes) return false;
    std::vector<std::uint32_t> records;
    while (!sealed.empty()) {
        const Result<EnvelopeView> envelope = openEnvelope(sealed);
        if (!envelope.ok()) return false;
        records.push_back(envelope->crc);
        sealed.remove_prefix(envelope->size);
    }
    return !records.empty() && checksumOf(records) == info.crc;
}

// REQUIRES: it holds.
Status giveAll(BytesView sealed, const std::string& where, const CheckpointInfo& info,
               const Take& take)
{
    while (!sealed.empty()) {
        FS_TRY(const EnvelopeHead head, peekEnvelope(sealed));
        FS_TRY_STATUS(give(sealed, where, info, take));
        sealed.remove_prefix(kEnvelopeHeadBytes + head.payloadLength);
    }
    return {};
}

// Reads one record at a time, because fresh memory for a whole checkpoint costs more than the read.
// Returns false if the records are not those of the checkpoint.
Result<bool> readRecords(const File& file, const CheckpointInfo& info,
                         const std::function<Status(BytesView)>& take)
{
    std::vector<std::uint32_t> checksums;
    std::uint64_t done = 0;
    while (done < info.bytes) {
        FS_TRY(const Bytes start, file.read(info.position + done, kEnvelopeHeadBytes));
        const Result<EnvelopeHead> head = peekEnvelope(start);
        if (!head.ok()) return false;
        FS_TRY(const Bytes record,
               file.read(info.position + done, kEnvelopeHeadBytes + head->payloadLength));
        done += record.size();
        if (done > info.bytes || !openEnvelope(record).ok()) return false;
        checksums.push_back(head->crc);
        if (take) FS_TRY_STATUS(take(record));
    }
    return !checksums.empty() && checksumOf(checksums) == info.crc;
}

Status giveFromFile(const File& file, const std::string& path, const CheckpointInfo& info,
                    const Take& take)
{
    const std::string where = path + " at offset " + std::to_string(info.position);
    const auto giveRecord = [&](BytesView record) { return give(record, where, info, take); };
    FS_TRY(const bool isWhole, readRecords(file, info, giveRecord));
    return isWhole ? Status{} : damaged(info, where);
}

// The first record of the cached copy, which has the outputs.
Result<CheckpointData> firstCachedRecord(Disk& disk, const std::string& path,
                                         const CheckpointInfo& info)
{
    FS_TRY(const std::unique_ptr<File> file, disk.open(path, OpenMode::kRead));
    FS_TRY(const Bytes start, file->read(info.position, kEnvelopeHeadBytes));
    FS_TRY(const EnvelopeHead head, peekEnvelope(start));
    FS_TRY(const Bytes record, file->read(info.position, kEnvelopeHeadBytes + head.payloadLength));
    FS_TRY(CheckpointData data, decodeCheckpointData(record));
    if (data.shard != info.shard || data.epoch != info.epoch || data.n != info.n
        || data.kind != info.kind)
        return damaged(info, path);
    return data;
}

Status fetch(Repository& repository, const CheckpointInfo& info, const Take& take)
{
    CheckpointObject object{storedAt(info), info.epoch};
    Result<Bytes> sealed = repository.get(objectName(object));
    // One that a shard was set back to is listed with the epoch of that, and written in one before.
    while (info.setsBack && object.epoch.value > 0 && !sealed.ok()
           && sealed.error().code == Errc::kNotFound) {
        --object.epoch.value;
        sealed = repository.get(objectName(object));
    }
    if (!sealed.ok()) return sealed.error();
    *sealed = expandObject(std::move(*sealed), info.bytes);
    const std::string where = "the repository's object " + objectName(object);
    return holds(*sealed, info) ? giveAll(*sealed, where, info, take) : damaged(info, where);
}

}  // namespace

Pieces sealCheckpoint(CheckpointInfo& info, const Pieces& state, Bytes outputs)
{
    Pieces sealed = seal(info, state, std::move(outputs));
    noteSizeAndChecksum(info, sealed);
    return sealed;
}

Result<std::unique_ptr<CheckpointStore>> CheckpointStore::open(Env& env,
                                                               const DataDirectory& dataDirectory,
                                                               NodeId node,
                                                               std::uint64_t segmentBytesMax)
{
    std::unique_ptr<CheckpointStore> store(new CheckpointStore(env, dataDirectory, node));
    const std::string directory = dataDirectory.checkpoints(node);
    // Checkpoints that an earlier incarnation of the node left unfinished (or is still writing) are
    // not listed anywhere. This incarnation writes to a fresh segment, so that the old one needs
    // neither reading nor cutting.
    const auto nothing = [](JournalPosition, BytesView) { return Status{}; };
    FS_TRY(store->journal_, Journal::open(env, {directory, segmentBytesMax, true}, nothing));
    return store;
}

void CheckpointStore::store(CheckpointInfo info, Pieces state,
                            std::function<void(Result<CheckpointInfo>)> done, Bytes outputs)
{
    auto published = [this, done = std::move(done), outputs = std::move(outputs)](
                         const Status& files, const CheckpointInfo& whole,
                         Pieces parts) mutable {
        if (!files.ok()) return done(files.error());
        rowFiles_.whenDurable(
            lifetime_.guard([this, whole, parts = std::move(parts), done = std::move(done),
                             outputs = std::move(outputs)](const Status& rows) mutable {
                if (!rows.ok()) return done(rows.error());
                sealAndAppend(whole, std::move(parts), std::move(done), std::move(outputs));
            }));
    };
    if (!stateFiles_) return published({}, info, std::move(state));
    stateFiles_->publish(info, std::move(state), std::move(published));
}

void CheckpointStore::useStateFiles(const std::shared_ptr<SpillStore>& spill)
{
    constexpr Nanos kTimeToRestore = 30s;  // shards may still need what an earlier process left
    stateFiles_ = std::make_shared<StateFilePublisher>(env_, spill);
    if (env_.disk.repository() == nullptr) return;
    cachedStateFiles_ =
        std::make_shared<StateFileCollector>(env_, spill->options().dataDirectory, spill);
    trimStateFilesAfter(kTimeToRestore);
}

void CheckpointStore::trimStateFilesAfter(Nanos delay)
{
    // The next round retries after a failure; a faulty disk shows in writes.
    env_.strand.postAfter(delay, lifetime_.guard([this] {
        cachedStateFiles_->collect({}, [this](const Status&) { trimStateFilesAfter(5s); });
    }));
}

void CheckpointStore::sealAndAppend(CheckpointInfo info, Pieces state,
                                    std::function<void(Result<CheckpointInfo>)> done, Bytes outputs)
{
    info.node = node_;
    if (sizeOf(state) + outputs.size() <= kSealedHereMax) {
        Pieces sealed = seal(info, std::move(state), std::move(outputs));
        return append(std::move(info), std::move(sealed), std::move(done));
    }
    auto back = lifetime_.guard(
        [this, done = std::move(done)](const CheckpointInfo& stored, const Pieces& sealed) {
            append(stored, sealed, done);
        });
    env_.disk.workLater(
        [info = std::move(info), state = std::move(state), outputs = std::move(outputs),
         back]() mutable -> Disk::Then {
            Pieces sealed = seal(info, std::move(state), std::move(outputs));
            return [info, sealed = std::move(sealed), back]() mutable { back(info, sealed); };
        },
        env_.strand);
}

void CheckpointStore::append(CheckpointInfo info, Pieces sealed,
                             std::function<void(Result<CheckpointInfo>)> done)
{
    if (streams_) {
        delayed_.emplace_back([=, this] { append(info, sealed, done); });
        return;
    }
    noteSizeAndChecksum(info, sealed);
    struct Storing {
        CheckpointInfo info;
        int copiesLeft = 1;  // 0: it has been answered
    };
    Repository* const repository = env_.disk.repository();
    const auto storing = std::make_shared<Storing>(Storing{info, repository == nullptr ? 1 : 2});
    const auto stored = lifetime_.guard([storing, done](const Status& status) {
        if (storing->copiesLeft == 0) return;
        storing->copiesLeft = status.ok() ? storing->copiesLeft - 1 : 0;
        if (!status.ok()) return done(status.error());
        if (storing->copiesLeft == 0) done(storing->info);
    });
    // One that would soon displace itself from the cache leaves only its outputs there.
    const bool isCached = repository == nullptr || info.bytes <= kCacheBytes / 2;
    const Result<JournalPosition> at =
        journal_->append(isCached ? sealed : Pieces{sealed.front()}, stored);
    if (!at.ok()) return done(at.error());
    storing->info.file = segmentPath(DataDirectory::names().checkpoints(node_), at->segment);
    storing->info.position = at->position;
    if (repository == nullptr) return;
    repository->put(objectName({storedAt(storing->info), info.epoch}), std::move(sealed),
                    env_.strand, stored);
    trimCache();
}

std::unique_ptr<CheckpointStore::Stream> CheckpointStore::openStream(const CheckpointInfo& info)
{
    if (streams_ || !delayed_.empty() || stateFiles_ || env_.disk.repository() != nullptr)
        return nullptr;
    return std::make_unique<Stream>(*this, info);
}

CheckpointStore::Stream::Stream(CheckpointStore& store, CheckpointInfo info)
    : store_(store), info_(std::move(info))
{
    store_.streams_ = true;
    info_.bytes = 0;
}

CheckpointStore::Stream::~Stream()
{
    store_.streams_ = false;
    store_.env_.strand.post(store_.lifetime_.guard([&store = store_] {
        for (const auto& append : std::exchange(store.delayed_, {}))
            append();
    }));
}

void CheckpointStore::Stream::add(Pieces state, Bytes outputs)
{
    if (state.empty() || !written_->status.ok()) return;
    Pieces sealed = seal(info_, std::move(state), std::move(outputs));
    const std::size_t bytes = sizeOf(sealed);
    const bool isFirst = checksums_.empty();
    addChecksums(sealed, checksums_);
    info_.bytes += bytes;
    const auto stored = [written = written_, bytes](const Status& status) {
        written->bytesUnderWay -= bytes;
        if (written->status.ok()) written->status = status;
        if (written->finished && written->bytesUnderWay == 0) written->finished(written->status);
    };
    if (!isFirst) {
        written_->status = store_.journal_->appendMore(std::move(sealed), stored);
    } else if (const auto at = store_.journal_->append(std::move(sealed), stored); at.ok()) {
        info_.file = segmentPath(DataDirectory::names().checkpoints(store_.node_), at->segment);
        info_.position = at->position;
    } else {
        written_->status = at.error();
    }
    if (written_->status.ok()) written_->bytesUnderWay += bytes;
}

void CheckpointStore::Stream::finish(CheckpointInfo info, Pieces state,
                                     std::function<void(Result<CheckpointInfo>)> done,
                                     Bytes outputs)
{
    FS_CHECK(!state.empty());
    add(std::move(state), std::move(outputs));
    if (!written_->status.ok()) return done(written_->status.error());
    info.node = store_.node_;
    info.file = info_.file;
    info.position = info_.position;
    info.bytes = info_.bytes;
    info.crc = checksumOf(checksums_);
    written_->finished = store_.lifetime_.guard([&store = store_, info,
                                                 done](const Status& status) {
        if (!status.ok()) return done(status.error());
        store.rowFiles_.whenDurable([info, done](const Status& rows) {
            rows.ok() ? done(info) : done(rows.error());
        });
    });
}

void CheckpointStore::trimCache()
{
    const auto& segments = journal_->segmentBytes();
    // The two newest segments may have writes under way.
    while (segments.size() > 2 && journal_->totalBytes() > kCacheBytes) {
        // The next checkpoint tries again; a disk that is at fault shows in appends.
        if (!journal_->remove(segments.begin()->first).ok()) return;
    }
}

Status CheckpointStore::read(Disk& disk, const DataDirectory& dataDirectory,
                             const CheckpointInfo& info, const Take& take)
{
    return readStored(disk, dataDirectory, info, [&](const CheckpointData& data) -> Status {
        if (!StateManifest::isOne(data.state)) return take(data);
        FS_TRY_STATUS(take({data.shard, data.epoch, data.n, data.kind, {}, data.outputs}));
        return expandManifest(disk, dataDirectory, data.state, [&](Bytes pack) {
            return take({data.shard, data.epoch, data.n, data.kind, std::move(pack)});
        });
    });
}

Status CheckpointStore::readStored(Disk& disk, const DataDirectory& dataDirectory,
                                   const CheckpointInfo& info, const Take& take)
{
    if (disk.repository() != nullptr) {
        const std::string path = dataDirectory.at(info.file);
        if (const auto file = disk.open(path, OpenMode::kRead); file.ok()) {
            const Result<bool> isCached = readRecords(**file, info, {});
            if (isCached.ok() && *isCached) return giveFromFile(**file, path, info, take);
        }
    }
    return readKept(disk, dataDirectory, info, take);
}

Status CheckpointStore::readKept(Disk& disk, const DataDirectory& dataDirectory,
                                 const CheckpointInfo& info, const Take& take)
{
    if (Repository* const repository = disk.repository()) return fetch(*repository, info, take);
    const std::string path = dataDirectory.at(info.file);
    FS_TRY(const std::unique_ptr<File> file, disk.open(path, OpenMode::kRead));
    return giveFromFile(*file, path, info, take);
}

Result<std::vector<CheckpointStore::Part>> CheckpointStore::load(
    Disk& disk, const DataDirectory& dataDirectory, const std::vector<CheckpointInfo>& chain,
    CheckpointId* bad, SpillStore* spill)
{
    std::vector<Part> parts;
    for (const CheckpointInfo& info : chain) {
        if (bad != nullptr) *bad = info.id;
        const auto keep = [&](const CheckpointData& data) -> Status {
            parts.push_back({info.id, data.state});
            if (spill == nullptr || !StateManifest::isOne(data.state)) return {};
            FS_TRY(StateManifest manifest, StateManifest::decode(data.state));
            FS_TRY_STATUS(spill->open(disk, manifest));
            parts.back().files = std::make_shared<StateManifest>(std::move(manifest));
            return {};
        };
        FS_TRY_STATUS((spill == nullptr ? read : readStored)(disk, dataDirectory, info, keep));
    }
    if (bad != nullptr) *bad = {};
    return parts;
}

Result<Bytes> CheckpointStore::loadOutputs(Disk& disk, const DataDirectory& dataDirectory,
                                           const CheckpointInfo& info)
{
    if (disk.repository() != nullptr) {
        Result<CheckpointData> first = firstCachedRecord(disk, dataDirectory.at(info.file), info);
        if (first.ok()) return std::move(first->outputs);
    }
    Bytes outputs;
    FS_TRY_STATUS(
        readStored(disk, dataDirectory, info, [&outputs](const CheckpointData& data) -> Status {
            outputs += data.outputs;
            return {};
        }));
    return outputs;
}

}  // namespace foreshard
