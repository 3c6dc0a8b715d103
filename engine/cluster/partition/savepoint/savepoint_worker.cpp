#include "engine/cluster/partition/savepoint/savepoint_worker.h"

#include "engine/storage/control_log/savepoints.h"

namespace foreshard {
namespace {

// The values of kJobSavepointKey.
constexpr BytesView kRetained = "retained";
constexpr BytesView kStopped = "stopped";

BytesView valueAfter(SavepointStep step, BytesView before)
{
    if (step == SavepointStep::kResume) return {};
    if (step == SavepointStep::kStop || before == kStopped) return kStopped;
    return step == SavepointStep::kRelease ? BytesView() : kRetained;
}

}  // namespace

SavepointWorker::SavepointWorker(Strand& strand, ServiceNetwork& services, ReplicatedLog& log,
                                 std::shared_ptr<SourcePause> pause, std::uint64_t claim)
    : strand_(strand),
      services_(services),
      log_(log),
      pause_(std::move(pause)),
      claim_(claim),
      heardAt_(strand.now()),
      listener_(services.listen(kSavepointService, strand,
                                std::bind_front(&SavepointWorker::heard, this)))
{
    if (committed() == kStopped) pause_->pauseUntil(SourcePause::kForever);
    expireLater();
}

BytesView SavepointWorker::committed() const
{
    const auto& blobs = log_.state().blobs;
    const auto found = blobs.find(kJobSavepointKey);
    return found == blobs.end() ? BytesView() : BytesView(found->second);
}

bool SavepointWorker::store(BytesView value)
{
    if (storing_) return false;
    if (value == committed()) return true;
    storing_ = true;
    // After a failure, the coordinator's next request tries again.
    log_.propose(BlobWritten{kJobSavepointKey, Bytes(value)}, 0,
                 lifetime_.guard([this](const Result<ControlLog::Applied>& /*outcome*/) {
                     storing_ = false;
                     if (committed() == kStopped)
                         pause_->pauseUntil(SourcePause::kForever);
                     else if (pause_->isIndefinite())
                         pause_->resume();
                     expireLater();
                 }));
    return false;
}

void SavepointWorker::expireLater()
{
    if (committed() != kRetained || std::exchange(expiring_, true)) return;
    strand_.postAfter(kSavepointLease / 4, lifetime_.guard([this] {
        expiring_ = false;
        if (committed() == kRetained && strand_.now() - heardAt_ >= kSavepointLease) store({});
        expireLater();
    }));
}

void SavepointWorker::heard(const ServicePeer& from, const SharedBytes& message)
{
    const std::optional<SavepointAsk> ask = SavepointAsk::decode(message);
    if (!ask || from.partition != kNoPartition || ask->round < round_) return;
    round_ = ask->round;
    heardAt_ = strand_.now();
    const bool obeys = store(valueAfter(ask->step, committed()));
    if (!pause_->isIndefinite()) {
        if (ask->step == SavepointStep::kPause)
            pause_->pauseUntil(heardAt_ + ask->pauseLease);
        else
            pause_->resume();
    }
    const SavepointReport report{round_, Epoch{log_.term()}, claim_, obeys};
    const auto send = lifetime_.guard([this, from, report](const EdgeRest& edge) {
        SavepointReport whole = report;
        whole.edge = edge;
        services_.send(from, kSavepointService, whole.encode());
    });
    pause_->inspect([&strand = strand_, send](const EdgeRest& edge) {
        strand.post(std::bind_front(send, edge));
    });
}

}  // namespace foreshard
