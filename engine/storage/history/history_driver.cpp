#include "engine/storage/history/history_driver.h"

#include "engine/common/model/data_directory.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kFlushEvery = 250ms;
constexpr int kTicksUntilOpen = 40;
constexpr int kTicksOfPause = 20;

std::string downtimeText(WallMillis ms)
{
    const std::int64_t seconds = std::max<std::int64_t>(1, (ms + 500) / 1000);
    if (seconds < 120) return std::to_string(seconds) + " s";
    if (seconds < 7200) return std::to_string((seconds + 30) / 60) + " min";
    return std::to_string((seconds + 1800) / 3600) + " h";
}

}  // namespace

HistoryDriver::HistoryDriver(Strand& strand, Options options)
    : strand_(strand), options_(std::move(options))
{
}

void HistoryDriver::start()
{
    open();
    if (store_ && !options_.inCluster) noteDowntime();
    tick();
}

void HistoryDriver::noteDowntime()
{
    const Result<WallMillis> last = store_->lastWrittenMs();
    if (!last.ok()) return say(last.error());
    const Outage outage{*last, strand_.wallNow(), OutageKind::kEngineDown};
    if (outage.fromMs <= 0 || outage.fromMs >= outage.toMs) return;
    if (const Status status = store_->addOutage(outage); !status.ok()) say(status.error());
    if (!options_.restarted) return;
    options_.restarted("the engine restarted after about "
                       + downtimeText(outage.toMs - outage.fromMs) + " of downtime");
}

void HistoryDriver::noteSilence(WallMillis sampleMs)
{
    WallMillis lastMs = std::exchange(lastSampleMs_, sampleMs);
    // The samples of another leader may have been copied in the meantime.
    if (options_.inCluster && sampleMs - lastMs >= Outage::kSilenceMs) {
        if (const Result<WallMillis> stored = store_->sampleBefore(sampleMs); stored.ok())
            lastMs = *stored;
    }
    if (lastMs == 0 || sampleMs - lastMs < Outage::kSilenceMs) return;
    const Status status = store_->addOutage({lastMs, sampleMs, OutageKind::kNotRecorded});
    if (!status.ok()) say(status.error());
}

HistoryDriver::~HistoryDriver()
{
    options_.trouble = nullptr;  // whoever would hear of it may be gone already
    flush();
}

void HistoryDriver::say(const Error& error)
{
    // Reports the same trouble once, not with every write.
    if (error.message == lastTrouble_) return;
    lastTrouble_ = error.message;
    if (options_.trouble) options_.trouble(error.message);
}

void HistoryDriver::open()
{
    store_.reset();
    ticksUntilOpen_ = kTicksUntilOpen;
    const std::string path = DataDirectory(options_.dataDirectory).history();
    Result<std::unique_ptr<HistoryStore>> store = HistoryStore::open(path, options_.bytesMax);
    const bool unusable =
        !store.ok()
        && (store.error().code == Errc::kCorrupt || store.error().code == Errc::kUnsupported);
    if (unusable) {
        const Result<std::string> name = HistoryStore::setAside(path);
        if (!name.ok()) return say(name.error());
        say(Error{Errc::kCorrupt, store.error().message + ": it was renamed to " + *name
                                      + ", and a new history begins"});
        store = HistoryStore::open(path, options_.bytesMax);
    }
    if (!store.ok()) return say(store.error());
    store_ = std::move(*store);
}

void HistoryDriver::record(HistoryEntry entry)
{
    if (waitingEntries_ >= kEntriesMax) {
        ++lostEntries_;
        return;
    }
    ++waitingEntries_;
    strand_.post(lifetime_.guard(
        [this, entry = std::move(entry)]() mutable { entries_.push_back(std::move(entry)); }));
}

void HistoryDriver::sample(std::shared_ptr<const ClusterSnapshot> snapshot)
{
    if (waitingSamples_ >= kSamplesMax || waitingEntries_ >= kEntriesMax / 2) {
        ++lostSamples_;
        return;
    }
    ++waitingSamples_;
    strand_.post(
        lifetime_.guard([this, snapshot = std::move(snapshot)] { samples_.push_back(*snapshot); }));
}

void HistoryDriver::sampleLast(ClusterSnapshot snapshot)
{
    ++waitingSamples_;
    samples_.push_back(std::move(snapshot));
}

void HistoryDriver::flush()
{
    if (!store_ || (entries_.empty() && samples_.empty())) return;
    const std::uint64_t entries = lostEntries_;
    const std::uint64_t samples = lostSamples_;
    std::vector<HistoryEntry> batch = entries_;
    if (entries != toldEntries_ || samples != toldSamples_) {
        HistoryEvent event;
        event.wallMs = strand_.wallNow();
        event.severity = EventSeverity::kWarning;
        event.kind = EventKind::kHistory;
        event.code = EventCode::kHistoryProblem;
        event.text = std::to_string(entries - toldEntries_) + " entries and "
                     + std::to_string(samples - toldSamples_)
                     + " samples were not recorded: the disk was too slow or failed";
        batch.emplace_back(std::move(event));
    }
    if (options_.inCluster) store_->numberRowsFrom(strand_.wallNow());
    const Status status = store_->write(batch, samples_);
    if (!status.ok()) {
        say(status.error());
        // Writing is tried again after a pause. Of a damaged or removed file a new one takes the
        // place.
        pause_ = kTicksOfPause;
        const Errc code = status.error().code;
        if (code == Errc::kCorrupt || code == Errc::kNotFound) open();
        return;
    }
    lastTrouble_.clear();
    for (const ClusterSnapshot& sample : samples_)
        noteSilence(sample.wallMs);
    toldEntries_ = entries;
    toldSamples_ = samples;
    waitingEntries_ -= entries_.size();
    waitingSamples_ -= samples_.size();
    entries_.clear();
    samples_.clear();
}

void HistoryDriver::tick()
{
    if (!store_ && --ticksUntilOpen_ <= 0) open();
    if (pause_ > 0) {
        --pause_;
    } else {
        flush();
    }
    strand_.postAfter(kFlushEvery, lifetime_.guard([this] { tick(); }));
}

}  // namespace foreshard
