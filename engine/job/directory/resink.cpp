#include "engine/job/directory/resink.h"

#include "engine/connectors/drivers/sinks.h"
#include "engine/job/archive/replay/output_replay.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/replay/stage_replay.h"
#include "engine/job/directory/filling_plan.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/directory/source_guard.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/job/migration/sink_frames.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/sink/closed_files.h"
#include "engine/connectors/sink/real/file_publisher.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/connectors/sink/store_session.h"
#include "engine/common/wire/codec.h"

#include <fcntl.h>
#include <filesystem>
#include <future>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kBytesAtOnce = 1U << 20U;

// Returns when the batches are durable.
using Write = std::function<Status(const std::vector<OutputBatch>&)>;

Error hasOtherOutputs()
{
    return {Errc::kInvalid,
            "it has the outputs of another job or view: the rows would be mixed: use another sink"};
}

// The target of a file, for a thread that waits for it.
class FileWriter {
public:
    ~FileWriter()
    {
        strand_.stop();
        target_.reset();
    }

    Status open(const TargetOptions& options, const StreamDescription& description)
    {
        return await([&]() -> Status {
            const auto failed = [this](const Error& error) { settle(error); };
            FS_TRY(target_, openTarget(options, env_, {[this] { settle({}); }, failed}));
            const std::string columns = description.layout.cellLines();
            const std::uint64_t owner = target_->status().stream;
            if (owner == 0) return target_->bind(description.stream, columns);
            if (owner == description.stream && target_->columns() == columns) return {};
            return hasOtherOutputs();
        });
    }

    Result<ShardFrames> frames(const AssignmentState& shards)
    {
        ShardFrames held;
        FS_TRY_STATUS(await([&]() -> Status {
            for (const auto* all : {&shards.shards, &shards.ended})
                for (const auto& [id, shard] : *all)
                    held[id] = target_->has(id);
            return {};
        }));
        return held;
    }

    Status write(const std::vector<OutputBatch>& batches)
    {
        return await([&]() -> Status {
            for (const OutputBatch& batch : batches) {
                target_->append(batch);
                target_->endRound();
                FS_TRY_STATUS(checkHolds(batch.shard, target_->has(batch.shard), batch.n));
            }
            return {};
        });
    }

private:
    Status await(const std::function<Status()>& work)
    {
        const auto promise = std::make_shared<std::promise<Status>>();
        std::future<Status> outcome = promise->get_future();
        strand_.post([this, promise, &work] {
            const Status begun = work();
            waiter_ = promise;
            settle(begun);
        });
        while (outcome.wait_for(1s) != std::future_status::ready)
            strand_.post([this] { settle({}); });
        return outcome.get();
    }

    void settle(const Status& status)
    {
        if (status_.ok()) status_ = status;
        if (!waiter_) return;
        if (status_.ok() && !target_->status().problem.empty())
            status_ = Error{Errc::kNoSpace, "its disk is full: free some space, and try again"};
        if (!status_.ok() || (target_->bytesUnderWay() == 0 && target_->whole()))
            std::exchange(waiter_, nullptr)->set_value(status_);
    }

    StrandThread strand_{"fs-sink"};
    PosixDisk disk_;
    ZmqNetwork network_;
    SystemRandom random_;
    Env env_{strand_, disk_, network_, random_};
    std::unique_ptr<SinkTarget> target_;  // on the strand, as all below
    std::shared_ptr<std::promise<Status>> waiter_;
    Status status_;
};

// Nothing: it is lost, damaged, or of another stream.
std::optional<SinkProgress> ownProgress(Disk& disk, const std::string& path, std::uint64_t stream)
{
    const Result<Bytes> bytes = disk.readWhole(sinkProgressPath(path));
    if (!bytes.ok()) return std::nullopt;
    const Result<SinkProgress> progress = decodeSinkProgress(*bytes);
    if (!progress.ok() || progress->stream != stream) return std::nullopt;
    return *progress;
}

// Those that the progress counts. A published one may have been taken away, and its name used
// again.
Result<std::vector<std::string>> ownClosedFiles(Disk& disk, const SinkUri& uri,
                                                const std::optional<SinkProgress>& own)
{
    const ClosedFiles closed(uri.target);
    FS_TRY(const std::vector<std::string> names, disk.list(closed.folder()));
    std::vector<std::string> paths;
    for (const std::string& name : names) {
        const std::optional<ClosedFile> file = closed.parse(name);
        if (!file) continue;
        const std::string path = closed.pathOf(*file);
        const bool counted = own && file->number <= own->rotations;
        const bool beingClosed = own && file->hidden && file->number == own->rotations + 1;
        if ((counted && file->hidden) || ((counted || beingClosed) && beginsAsSinkFile(path, *own)))
            paths.push_back(path);
        else if (uri.parameters.contains("rotate"))
            return nameIsTaken(name);
    }
    return paths;
}

// A symbolic link stays, and what it leads to is emptied.
Status removeRows(Disk& disk, const std::string& path)
{
    std::error_code unknown;
    if (!std::filesystem::is_symlink(path, unknown)) return disk.remove(path);
    FS_TRY(const UniqueFd file, openRegular(path, O_WRONLY | O_TRUNC, "empty"));
    return syncData(file.get(), path);
}

// Returns the closed files that are removed with the file.
Result<std::vector<std::string>> checkRemovable(Disk& disk, const SinkUri& uri,
                                                std::uint64_t stream, bool force)
{
    const std::string& path = uri.target;
    const Result<std::unique_ptr<File>> file = disk.open(path, OpenMode::kRead);
    const bool filled = file.ok() && (*file)->size() > 0;
    const std::optional<SinkProgress> own = ownProgress(disk, path, stream);
    // Just behind a rotation the file of another stream is empty.
    const Result<std::uint64_t> owner = sinkStreamOf(disk, path);
    if (!force && !own && (filled || (file.ok() && owner.ok() && *owner != 0)))
        return Error{Errc::kInvalid,
            path
            + " may not belong to this data directory: it has other contents, or its .progress "
              "file is lost: use another --sink, or --force, which deletes its contents"};
    return ownClosedFiles(disk, uri, own);
}

// With its closed files. The progress goes last: it says whose they are.
Status removeSinkFile(Disk& disk, const SinkUri& uri, std::uint64_t stream, bool force)
{
    const std::string& path = uri.target;
    const Result<std::unique_ptr<File>> file = disk.open(path, OpenMode::kAppend);
    if (!file.ok() && file.error().code != Errc::kNotFound) return file.error();
    FS_TRY(const std::shared_ptr<void> lock, disk.lock(path + ".lock"));
    FS_TRY(const std::vector<std::string> closed, checkRemovable(disk, uri, stream, force));
    if (file.ok() && (*file)->size() > 0) FS_TRY_STATUS(removeRows(disk, path));
    for (const std::string& one : closed)
        FS_TRY_STATUS(disk.remove(one));
    FS_TRY_STATUS(disk.remove(sinkProgressPath(path)));
    return disk.syncDirectory(folderOf(path));
}

Status announceDeletions(Disk& disk, const SinkUri& uri, const OutputLayout& layout,
                         const ResinkOptions& options, const SinkFilling& filling)
{
    // Partition 0 empties a shared sink.
    if (!options.log || filling.resumes || uri.partition != 0) return {};
    FS_TRY(const std::string deletions,
           previewSink(disk, uri, layout, {filling.stream, filling.owner, options.force}));
    if (deletions.empty()) return {};
    if (uri.kind == SinkKind::kFile)
        FS_TRY_STATUS(checkRemovable(disk, uri, filling.owner, options.force));
    options.log(LogLevel::kInfo, deletions);
    return {};
}

Result<Write> openAnew(Disk& disk, const SinkUri& uri, const StreamDescription& description,
                       const ResinkOptions& options, const SinkFilling& filling,
                       std::unique_ptr<Store>& rewrite)
{
    if (uri.kind == SinkUri::Kind::kFile) {
        FS_TRY_STATUS(removeSinkFile(disk, uri, filling.owner, options.force));
        const auto file = std::make_shared<FileWriter>();
        FS_TRY_STATUS(file->open({uri, {}, options.log, std::chrono::days(1)}, description));
        return Write([file](const auto& batches) { return file->write(batches); });
    }
    FS_TRY(std::unique_ptr<Store> store,
           uri.kind == SinkKind::kDatabase ? makeRewritingStore(uri, description.layout, rewrite)
                                           : makeStore(uri, description.layout));
    const auto session =
        std::make_shared<StoreSession>(std::move(store), description, SystemRandom().next() | 1U);
    if (filling.resumes) {
        return Write(
            [session](std::vector<OutputBatch> batches) { return session->write(batches); });
    }
    FS_TRY_STATUS(session->openAnew(filling.owner, options.force));
    return Write([session, &options, &uri](const auto& batches) -> Status {
        const std::uint64_t before = session->refusedRows();
        FS_TRY_STATUS(session->commit(batches));
        if (const std::uint64_t now = session->refusedRows(); now > before && options.log)
            options.log(LogLevel::kWarning, "sink " + uri.uri + ": " + refusedRowsNote(now));
        for (const std::string& warning : session->takeWarnings())
            if (options.log) options.log(LogLevel::kWarning, "sink " + uri.uri + ": " + warning);
        return {};
    });
}

Result<SinkUri> targetOf(Disk& disk, const ResinkOptions& options, const SinkBinding& binding)
{
    FS_TRY(const std::string words,
           options.sink.empty() ? boundSinkWords(disk, binding) : options.sink);
    FS_TRY(SinkUri uri, resolveSinkUri(words));
    if (uri.kind == SinkUri::Kind::kNull || uri.kind == SinkUri::Kind::kZmq)
        return Error{Errc::kInvalid,
            uri.uri
            + " cannot be rewritten: it does not store rows itself: pass the --out of "
              "`foreshard sink` as --sink"};
    if (options.fromCheckpoints && !holdsResults(uri))
        return Error{Errc::kInvalid,
            "--from-checkpoints cannot fill " + uri.uri
            + ": checkpoints contain results, not every output: use --sink sqlite: or "
              "postgres:, without form=log"};
    return uri;
}

// Gives the number of rows.
Result<std::uint64_t> pour(const std::function<Status(const OutputReplay::Take&)>& from,
                           const OutputLayout& layout, const Write& write)
{
    std::vector<OutputBatch> batches;
    std::size_t bytes = 0;
    std::uint64_t rows = 0;
    FS_TRY_STATUS(from([&](OutputBatch batch) -> Status {
        batch.columns = layout.cellLines();
        rows += batch.rows;
        bytes += batch.packed.size();
        batches.push_back(std::move(batch));
        if (bytes < kBytesAtOnce) return {};
        bytes = 0;
        return write(std::exchange(batches, {}));
    }));
    FS_TRY_STATUS(write(batches));
    return rows;
}

// Gives the sink the progress of the newest checkpoints, without any rows.
Status skipToCheckpoints(Disk& disk, const SinkUri& uri, const ControlState& known, Write write)
{
    std::vector<OutputBatch> empty;
    for (const auto& [id, shard] : known.assignment.shards) {
        const CheckpointInfo* const newest = known.checkpoints.newest(id);
        // The shard of the source has no outputs, and repartitioning restarts its frames.
        if (newest == nullptr || known.assignment.logsSource(shard)) continue;
        empty.emplace_back().shard = id;
        empty.back().n = newest->n;
    }
    if (uri.kind != SinkUri::Kind::kFile) return write(empty);
    write = nullptr;  // closes the file, which notes progress only with rows
    FS_TRY(const Bytes bytes, disk.readWhole(sinkProgressPath(uri.target)));
    FS_TRY(SinkProgress progress, decodeSinkProgress(bytes));
    for (const OutputBatch& batch : empty)
        progress.shards.push_back({batch.shard, {}, batch.n});
    return disk.writeWhole(sinkProgressPath(uri.target), encodeSinkProgress(progress));
}

OutputReplay::Take renumbering(const std::map<ShardId, RaisedFrame>& raised,
                               const OutputReplay::Take& take)
{
    return [&raised, &take](OutputBatch batch) {
        const auto last = raised.find(batch.shard);
        if (last != raised.end() && last->second.from == batch.n) batch.n = last->second.to;
        return take(std::move(batch));
    };
}

struct ContinuedSink {
    Write write;
    ShardFrames held;
};

Result<ContinuedSink> openToContinue(const SinkUri& uri, const StreamDescription& description,
                                     const AssignmentState& shards, const LogSink& log)
{
    if (uri.kind == SinkUri::Kind::kFile) {
        const auto file = std::make_shared<FileWriter>();
        FS_TRY_STATUS(file->open({uri, {}, log, std::chrono::days(1)}, description));
        FS_TRY(ShardFrames held, file->frames(shards));
        return ContinuedSink{[file](const auto& batches) { return file->write(batches); },
                             std::move(held)};
    }
    FS_TRY(std::unique_ptr<Store> store, makeStore(uri, description.layout));
    const auto session =
        std::make_shared<StoreSession>(std::move(store), description, SystemRandom().next() | 1U);
    const Write write = [session](std::vector<OutputBatch> batches) {
        return session->write(batches);
    };
    FS_TRY_STATUS(write({}));
    return ContinuedSink{write, session->frames()};
}

// Without the earlier outputs, each shard must be missing from the sink or complete in it.
Status checkContinuable(const ShardFrames& held, const ControlState& known, std::uint32_t stage,
                        bool hasHistory)
{
    for (const auto& [id, n] : held) {
        const CheckpointInfo* const newest = known.checkpoints.newest(id);
        const auto shard = known.assignment.shards.find(id);
        const bool lives = shard != known.assignment.shards.end();
        if (n == 0 || (lives && !hasHistory && newest != nullptr && newest->n == n)) continue;
        if (!hasHistory) return lacksDeletedOutputs();
        // An edit of the job may have removed the shard's stage.
        if (lives ? shard->second.stage != stage : !known.assignment.ended.contains(id))
            return hasOtherOutputs();
    }
    return {};
}

Result<bool> hasCheckpointedFrames(Disk& disk, const DataDirectory& data, const ControlState& known)
{
    if (std::ranges::any_of(known.checkpoints.all(), [](auto& one) { return one.n > 0; }))
        return true;
    // A restored partition has no buffer boxes if its shards were merged before the first record.
    FS_TRY(const std::vector<std::string> boxes, disk.list(data.boxes()));
    return !known.assignment.ended.empty() && !boxes.empty();
}

Result<bool> canReplay(const CompiledJob& job, const Archive& archive, const ControlState& known,
                       std::uint32_t stage)
{
    const Status whole = OutputReplay(job, known, stage).checkFrames(archive);
    if (whole.ok()) return true;
    if (whole.error().code != Errc::kGap) return whole.error();
    return false;
}

}  // namespace

Result<bool> hasAllOutputs(Disk& disk, const std::string& dataDirectory,
                           const std::vector<SinkUri>& sinks)
{
    FS_TRY(const ControlState known, SingleControlLog::read(disk, dataDirectory));
    FS_TRY(const bool hasFrames, hasCheckpointedFrames(disk, dataDirectory, known));
    if (!hasFrames) return true;
    FS_TRY(const StreamSchema schema, schemaOf(disk, dataDirectory));
    FS_TRY(const std::unique_ptr<CompiledJob> job, compileJob(schema));
    FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
    if (sinks.empty()) return canReplay(*job, archive, known, 0);
    for (const SinkUri& sink : sinks) {
        FS_TRY(const SinkOutput rows, sinkOutputOf(schema, sink.output));
        FS_TRY(const bool whole, canReplay(*job, archive, known, rows.stage));
        if (!whole) return false;
    }
    return true;
}

Error lacksDeletedOutputs()
{
    return {Errc::kGap,
            "retention has deleted records whose outputs the sink may lack: use another sink"};
}

Result<SinkCatchUp> catchUpSink(Disk& disk, const ResinkOptions& options, const SinkUri& uri,
                                std::uint64_t stream)
{
    using Content = SinkFilling::Content;
    const DataDirectory data = options.data;
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    FS_TRY(const bool hasFrames, hasCheckpointedFrames(disk, data, known));
    if (!hasFrames) return SinkCatchUp{};
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    FS_TRY(const SinkOutput rows, sinkOutputOf(schema, uri.output));
    FS_TRY(const std::unique_ptr<CompiledJob> job, compileJob(schema));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    OutputLayout layout = rows.layout;
    layout.byShard = known.assignment.routing == RoutingMode::kClass;
    const OutputReplay replay(*job, known, rows.stage);
    FS_TRY(const bool whole, canReplay(*job, archive, known, rows.stage));
    std::map<ShardId, RaisedFrame> raised;
    if (whole) {
        FS_TRY(raised, framesToRaise(disk, data, known, replay, archive));
    } else if (!replay.checkSettled().ok()) {
        return Error{Errc::kGap,
                     "the results are incomplete: retention has deleted records, and shards were "
                     "being split or merged: remove the sink, and add it again after that"};
    }
    FS_TRY(ContinuedSink sink,
           openToContinue(uri, {stream, layout, {}}, known.assignment, options.log));
    if (const auto progress =
            uri.kind == SinkKind::kFile ? ownProgress(disk, uri.target, stream) : std::nullopt)
        for (const SinkShard& shard : progress->shards)
            sink.held.emplace(shard.shard, shard.n);
    FS_TRY_STATUS(checkContinuable(sink.held, known, rows.stage, whole));
    const Content content = planFilling(uri, whole).content;
    if (content == Content::kNothing) {
        if (std::ranges::all_of(sink.held, [](const auto& one) { return one.second == 0; }))
            FS_TRY_STATUS(skipToCheckpoints(disk, uri, known, std::exchange(sink.write, {})));
        return SinkCatchUp{Content::kNothing};
    }
    WorkCount work(options.watch);
    const auto missing = [&](const OutputReplay::Take& take) {
        const OutputReplay::Take ifNew = [&](OutputBatch batch) {
            return batch.n > frameOf(sink.held, batch.shard) ? take(std::move(batch)) : Status{};
        };
        return whole ? replay.all(archive, renumbering(raised, ifNew), work)
                     : replay.results(disk, data, layout, ifNew);
    };
    FS_TRY(const std::uint64_t written, pour(missing, layout, sink.write));
    return SinkCatchUp{content, written};
}

Result<std::uint64_t> fillSink(Disk& disk, const ResinkOptions& options, const SinkUri& uri,
                               const SinkFilling& filling)
{
    const DataDirectory data = options.data;
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    FS_TRY_STATUS(refuseTheSource(schema, uri));
    FS_TRY(const SinkOutput rows, sinkOutputOf(schema, uri.output));
    FS_TRY(const std::unique_ptr<CompiledJob> job, compileJob(schema));
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    OutputLayout layout = rows.layout;
    layout.byShard = known.assignment.routing == RoutingMode::kClass;
    const OutputReplay replay(*job, known, rows.stage);
    std::optional<Archive> archive;
    // A start that its sink has refused has left neither shards nor boxes.
    if (filling.content == SinkFilling::Content::kOutputs && !known.assignment.shards.empty()) {
        FS_TRY(archive, Archive::open(disk, data));
    }
    FS_TRY_STATUS(archive ? replay.checkFrames(*archive) : replay.checkSettled());
    std::map<ShardId, RaisedFrame> raised;
    if (archive) {
        FS_TRY(raised, framesToRaise(disk, data, known, replay, *archive));
    }
    // The sink may be the last good copy: read everything once before emptying it.
    if (filling.inUse && filling.content != SinkFilling::Content::kNothing) {
        const auto discard = [](const auto&) { return Status{}; };
        FS_TRY_STATUS(archive ? archive->rebuild(archive->begin(), archive->end(), discard)
                              : replay.results(disk, data, layout, discard));
    }
    if (filling.announces) FS_TRY_STATUS(announceDeletions(disk, uri, layout, options, filling));
    if (filling.lastStep == SinkFilling::Step::kCheck) return std::uint64_t{0};
    std::unique_ptr<Store> rewrite;
    const auto commit = [&rewrite] { return rewrite ? rewrite->endRewrite(true) : Status{}; };
    FS_TRY(Write write, openAnew(disk, uri, {filling.stream, layout, {}}, options, filling,
                                 filling.rewrite != nullptr ? *filling.rewrite : rewrite));
    if (filling.lastStep == SinkFilling::Step::kClear) return std::uint64_t{0};
    if (filling.inUse && uri.kind != SinkKind::kDatabase)
        FS_TRY_STATUS(disk.writeWhole(data.at(kResinkMarker), {}));
    if (filling.content == SinkFilling::Content::kNothing) {
        FS_TRY_STATUS(skipToCheckpoints(disk, uri, known, std::move(write)));
        FS_TRY_STATUS(commit());
        return std::uint64_t{0};
    }
    WorkCount work(options.watch);
    const auto outputs = [&](const OutputReplay::Take& take) {
        return archive ? replay.all(*archive, renumbering(raised, take), work)
                       : replay.results(disk, data, layout, take);
    };
    FS_TRY(const std::uint64_t written, pour(outputs, layout, write));
    FS_TRY_STATUS(commit());
    write = nullptr;
    FS_TRY_STATUS(publishSink(uri, layout));
    return written;
}

Result<ResinkReport> resink(const ResinkOptions& options)
{
    const DataDirectory data = options.data;
    PosixDisk disk;
    disk.keepPrivate(options.data);
    FS_TRY_STATUS(refusePartitioned(disk, data));
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    FS_TRY(const std::shared_ptr<void> lock,
           disk.lock(data.lock()).during("use data directory " + options.data));
    // Only then are checkpoints read.
    if (options.fromCheckpoints) FS_TRY_STATUS(attachRepository(disk, options.data));
    FS_TRY(const auto bound, boundSinks(disk, data));
    if (bound.empty())
        return Error{Errc::kInvalid, data.path()
            + " has no outputs: it was created without --sink: add one with "
                     "`foreshard run --sink`"};
    FS_TRY(SinkUri uri, targetOf(disk, options, bound.at(0)));
    FS_TRY_STATUS(chooseOutput(schema, uri));
    const auto named =
        std::ranges::find_if(bound, [&](auto& one) { return isSameSink(one.second.uri, uri.uri); });
    if (named == bound.end() && bound.size() > 1
        && traitsOf(schema).supports(JobCommand::kSinkOfView))
        return Error{Errc::kInvalid, uri.uri + " is not one of the job's sinks: "
                     "it is unclear which one to replace: change the table "
                     "or --sink, and `foreshard run` fills the new sink"};
    auto [slot, binding] = *(named == bound.end() ? bound.begin() : named);
    const bool apart = binding.uri.starts_with("zmq:");
    SinkFilling filling{binding.stream, binding.stream};
    const FillingPlan plan = planResink(uri, options.fromCheckpoints, false);
    if (!plan.loss.empty() && options.log) options.log(LogLevel::kInfo, plan.loss);
    filling.content = plan.content;
    filling.inUse = apart || named != bound.end();
    if (options.dryRun) filling.lastStep = SinkFilling::Step::kCheck;
    FS_TRY(const std::uint64_t rows,
           fillSink(disk, options, uri, filling).during("resink " + uri.uri));
    if (options.dryRun) return ResinkReport{uri.uri};
    binding.uri = storedSinkName(uri.uri);
    if (!apart) FS_TRY_STATUS(disk.writeWhole(data.sinkBinding(slot), encodeSinkBinding(binding)));
    FS_TRY_STATUS(disk.remove(data.at(kResinkMarker)));
    FS_TRY_STATUS(disk.syncDirectory(options.data));
    return ResinkReport{uri.uri, rows};
}

}  // namespace foreshard
