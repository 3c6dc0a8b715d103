#include "engine/storage/checkpoint/state_files.h"

#include "engine/common/env/repository.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/spill/merged_scan.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

constexpr Nanos kStateFileRetry = 50ms;
constexpr std::string_view kStateObjectPrefix = "state";

std::string stateObjectName(const CheckpointInfo& info, std::uint64_t unique)
{
    std::string name(kStateObjectPrefix);
    for (const std::uint64_t number :
         {std::uint64_t{info.shard.value}, info.epoch.value, info.n, unique})
        name.append("-").append(std::to_string(number));
    return name;
}

}  // namespace

std::optional<StateObjectOrigin> originOfStateObject(const std::string& object)
{
    if (!object.starts_with(kStateObjectPrefix)) return std::nullopt;
    const char* at = object.data() + kStateObjectPrefix.size();
    const auto take = [&](auto& number) {
        if (*at != '-') return false;
        const auto parsed = std::from_chars(at + 1, object.data() + object.size(), number);
        at = parsed.ptr;
        return parsed.ec == std::errc{};
    };
    StateObjectOrigin origin;
    if (take(origin.shard.value) && take(origin.epoch.value) && take(origin.n)) return origin;
    return std::nullopt;
}

Status expandManifest(Disk& disk, const DataDirectory& data, BytesView manifest,
                      const std::function<Status(Bytes)>& take)
{
    FS_TRY(StateManifest decoded, StateManifest::decode(manifest));
    for (const StateFileRef* listed : decoded.files()) {
        StateFileRef ref = *listed;
        Result<Bytes> content = readLocalStateFile(disk, data, ref.name);
        if (!content.ok() && disk.repository() != nullptr)
            content = readKeptStateFile(disk, data, ref);
        if (!content.ok()) return content.error();
        FS_TRY(ref.file, StateFile::open(std::move(*content), stateFilePath(data, ref.name),
                                         std::make_shared<FileMemory>()));
        MergedScan scan(SortedRuns(1, SortedRun(1, ref)));
        Bytes pack;
        while (const StoredEntry* const entry = scan.next())
            pack += entry->packed;
        if (!scan.status().ok()) return scan.status().error();
        FS_TRY_STATUS(take(std::move(pack)));
    }
    return {};
}

Result<std::vector<StateFileRef>> stateFilesOf(Disk& disk, const DataDirectory& data,
                                               const CheckpointInfo& info)
{
    std::vector<StateFileRef> files;
    if (info.spilledBytes == 0) return files;
    const auto collect = [&files](const CheckpointData& part) -> Status {
        if (!StateManifest::isOne(part.state)) return {};
        FS_TRY(StateManifest manifest, StateManifest::decode(part.state));
        for (const StateFileRef* ref : manifest.files())
            files.push_back(*ref);
        return {};
    };
    FS_TRY_STATUS(CheckpointStore::readStored(disk, data, info, collect));
    return files;
}

Status StateFileChecker::check(Disk& disk, const DataDirectory& data, const CheckpointInfo& info,
                               bool again)
{
    constexpr std::size_t kRememberedMax = 65'536;
    if (verifiedAt_.size() > kRememberedMax) verifiedAt_.clear();
    FS_TRY(const std::vector<StateFileRef> files, stateFilesOf(disk, data, info));
    const auto verifiedAt = [this](const StateFileRef& ref) -> std::uint64_t& {
        return verifiedAt_[stateObjectOf(ref)];
    };
    if (again && !files.empty()) verifiedAt(*std::ranges::min_element(files, {}, verifiedAt)) = 0;
    for (const StateFileRef& ref : files) {
        if (verifiedAt(ref) != 0) continue;
        FS_TRY_STATUS(readKeptStateFile(disk, data, ref));
        verifiedAt(ref) = ++reads_;
        bytesRead_ += ref.bytes;
    }
    return {};
}

struct StateFilePublisher::Job {
    // On another thread: makes files durable, up to one that must be uploaded, and returns that
    // file's content. Empty: no file is left.
    Result<Bytes> prepare(Disk& disk, const DataDirectory& data)
    {
        const bool uploads = disk.repository() != nullptr;
        if (uploads && !basis.damaged) {
            const auto known = stateFilesOf(disk, data, basis.committed);
            if (!known.ok() && known.error().code == Errc::kUnavailable) return known.error();
            for (std::size_t i = 0; known.ok() && i < known->size(); ++i)
                objects[(*known)[i].name] = stateObjectOf((*known)[i]);
            basis.committed = {};
        }
        for (; !left.empty(); left.pop_back()) {
            StateFileRef& ref = *left.back();
            FS_TRY_STATUS(ref.file->persist(disk));
            ref.object = objects[ref.name];
            if (uploads && ref.object.empty()) return ref.file->content();
            if (uploads || !basis.damaged || readLocalStateFile(disk, data, ref.name).ok())
                continue;
            // A deleted file is still open, and can be written again.
            FS_TRY(const Bytes content, ref.file->content());
            FS_TRY_STATUS(disk.writeWhole(ref.file->path(), content));
        }
        return Bytes{};
    }

    CheckpointInfo info;
    Pieces state;  // without the manifest
    Done done;
    Basis basis;
    StateManifest manifest;
    std::vector<StateFileRef*> left = {};
    std::map<std::string, std::string> objects = {};  // by the name of the file
};

void StateFilePublisher::publish(const CheckpointInfo& info, Pieces state, Done done)
{
    const auto basis = bases_.extract(info.shard);
    const auto part = std::ranges::find_if(state, StateManifest::isOne);
    if (part == state.end()) return done({}, info, state);
    StateManifest manifest = StateManifest::decode(*part).value();
    if (const Status opened = store_->open(env_.disk, manifest); !opened.ok())
        return done(opened, info, state);
    state.erase(part);
    Job& job = *jobs_.emplace_back(
        std::make_shared<Job>(Job{info, std::move(state), std::move(done),
                                  basis ? basis.mapped() : Basis{}, std::move(manifest)}));
    job.left = job.manifest.files();
    job.info.spilledBytes = fileBytesOf(job.manifest.runs);
    if (jobs_.size() == 1) prepareNext();
}

void StateFilePublisher::prepareNext()
{
    FS_CHECK(!jobs_.empty());
    auto back = lifetime_.guard([this](Result<Bytes>& content) { upload(std::move(content)); });
    env_.disk.workLater(
        [job = jobs_.front(), &disk = env_.disk, data = store_->options().dataDirectory,
         back]() mutable -> Disk::Then {
            return [back, content = job->prepare(disk, data)]() mutable { back(content); };
        },
        env_.strand);
}

void StateFilePublisher::upload(Result<Bytes> content)
{
    if (!content.ok()) return finishFile(content.error());
    if (content->empty()) return finishFile({});
    FS_CHECK(!jobs_.empty() && !jobs_.front()->left.empty());
    FS_CHECK(env_.disk.repository() != nullptr);
    const std::string object = stateObjectName(jobs_.front()->info, env_.random.next());
    const auto uploaded = [this, object](const Status& status) {
        Job& job = *jobs_.front();
        if (status.ok()) job.objects[job.left.back()->name] = object;
        finishFile(status);
    };
    env_.disk.repository()->put(object, {SharedBytes(std::move(*content))}, env_.strand,
                                lifetime_.guard(uploaded));
}

void StateFilePublisher::finishFile(const Status& status)
{
    FS_CHECK(!jobs_.empty());
    if (isTransientWriteError(status))
        return env_.strand.postAfter(kStateFileRetry, lifetime_.guard([this] { prepareNext(); }));
    const std::shared_ptr<Job> job = jobs_.front();
    jobs_.erase(jobs_.begin());
    const bool continues = status.ok() && !job->left.empty();
    if (continues) jobs_.push_back(job);
    if (!jobs_.empty()) prepareNext();
    if (continues) return;
    job->state.emplace_back(job->manifest.encode());
    job->done(status, job->info, job->state);
}

}  // namespace foreshard
