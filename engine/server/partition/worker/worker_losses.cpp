#include "engine/server/partition/worker/worker_losses.h"

#include "engine/cluster/partition/repair/checkpoint_copies.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/storage/control_log/assignment_core.h"

#include <charconv>
#include <future>

namespace foreshard {

WorkerMessage WorkerLosses::report() const
{
    AgentReport made;
    if (const PartitionLog* log = log_) made.losses = log->losses();
    if (const auto repository = repository_.load()) repository->addRequest(made.losses);
    return {WorkerMessage::Kind::kLosses, {}, encodePartitionMessage({std::move(made)})};
}

void WorkerLosses::takeReply(const WorkerMessage& reply)
{
    std::uint64_t end = 0;
    std::from_chars(reply.label.data(), reply.label.data() + reply.label.size(), end);
    logEnd_ = end;
    logEnd_.notify_all();
}

Result<std::shared_ptr<Repository>> WorkerLosses::openRepository(const Roster& roster)
{
    // The other repositories acknowledge only what is durable.
    if (!roster.checkpoints.starts_with("jetstream:"))
        return std::shared_ptr<Repository>(disk_.repository(), [](const Repository*) {});
    const auto copied =
        std::make_shared<CopiedRepository>(*disk_.repository(), disk_, strand_, options_);
    FS_TRY_STATUS(startCopies(*copied, {}));
    repository_.store(copied);
    return std::shared_ptr<Repository>(copied);
}

Status WorkerLosses::restore(PartitionLog& log)
{
    log_ = &log;
    logEnd_.wait(kUnknown);
    FS_TRY_STATUS(disk_.remove(markerPath()));
    FS_TRY(const auto objects, disk_.repository()->list());
    if (std::ranges::count(objects, kSinkAheadObject) == 0) return log.restore(logEnd_);
    FS_TRY(Bytes text, disk_.repository()->get(kSinkAheadObject));
    // `resink` needs the whole log, and only a restore asks for its repair.
    FS_TRY_STATUS(log.restore(logEnd_));
    return Error{Errc::kGap, std::move(text), ErrorReason::kNeedsResink};
}

Status WorkerLosses::addHooks(PartitionHooks& hooks)
{
    parcelCopy_ = log_.load()->parcelCopy();
    hooks.adjustSink = [this](SinkDriver::Options& sink) {
        sink.aheadMarker = markerPath();
        PartitionLog& log = *log_.load();
        if (log.hasAllBatches()) return;
        log.holdBatches();
        sink.onChecked = [&log] { log.releaseBatches(); };
        sink.nextShard = nextShard(log.member().state().assignment);
    };
    const auto copied = repository_.load();
    if (!copied) return {};
    FS_TRY(const ControlState state, SingleControlLog::read(disk_, options_.dataDirectory));
    return startCopies(*copied, state.checkpoints.all());
}

std::string WorkerLosses::markerPath() const
{
    return DataDirectory(options_.dataDirectory).at(kSinkAheadObject);
}

void WorkerLosses::storeSinkMarker(BrokerLogs& logs)
{
    const Result<Bytes> text = disk_.readWhole(markerPath());
    if (!text.ok()) return;
    // A fenced worker finds the outputs of its successor.
    const Result<bool> isOwner = log_.load()->isOwner(logs);
    if (!isOwner.ok() || !*isOwner) return;
    const auto stored = std::make_shared<std::promise<void>>();
    disk_.repository()->put(kSinkAheadObject, {SharedBytes(*text)}, strand_,
                            [stored](const Status&) { stored->set_value(); });
    stored->get_future().wait();
}

}  // namespace foreshard
