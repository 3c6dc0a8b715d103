#include "engine/cluster/replica/publisher.h"

#include "engine/common/env/real/helper_thread.h"

#include <utility>

namespace foreshard::replica {
namespace {

constexpr Nanos kLookEvery = 200ms;  // while nothing is published
constexpr Nanos kTryAgain = 100ms;
constexpr Nanos kTroubleAfter = 500ms;

std::string caveatOf(const Streams::Servers& servers)
{
    const std::string& version = servers.version;
    const bool old = version.size() > 3 && version.starts_with("2.") && version[3] == '.';
    return std::string(
               old ? "This version acknowledges before it syncs, and has no setting to change that"
                   : "Without `sync_interval: always` JetStream acknowledges before it syncs")
           + ": when " + (servers.replicas > 1 ? "most of its servers lose" : "its server loses")
           + " power, the machines' own disks have the only copy, and refill JetStream.";
}

}  // namespace

Publisher::Publisher(std::shared_ptr<Context> context, std::shared_ptr<Mender> mender,
                     std::unique_ptr<Committer> committer)
    : context_(std::move(context)),
      mender_(std::move(mender)),
      committer_(std::move(committer)),
      wished_(committer_->mark()),
      servers_(committer_->servers()),
      thread_(startHelperThread("replica-publish", [this] { run(); }))
{
}

Publisher::~Publisher()
{
    {
        const std::lock_guard lock(mutex_);
        stop_.raise();
    }
    changed_.notify_one();
    thread_.join();
}

void Publisher::begin(Heard heard, bool pushed)
{
    const std::lock_guard lock(mutex_);
    heard_ = std::move(heard);
    wished_.pushed = pushed;
    if (fenced_) heard_(*fenced_);
}

void Publisher::end()
{
    const std::lock_guard lock(mutex_);
    heard_ = {};
}

void Publisher::publish(ReplicaBatch batch)
{
    {
        const std::lock_guard lock(mutex_);
        queue_.push_back(std::move(batch));
    }
    changed_.notify_one();
}

void Publisher::retain(Retention retention)
{
    const std::lock_guard lock(mutex_);
    wished_.retention = retention;
}

BoxReplica::Sight Publisher::sight() const
{
    const std::lock_guard lock(mutex_);
    return {"NATS JetStream " + (servers_.version.empty() ? "of unknown version" : servers_.version)
                + " with " + std::to_string(servers_.replicas)
                + (servers_.replicas == 1 ? " replica" : " replicas"),
            caveatOf(servers_), trouble_, context_->news()};
}

bool Publisher::take(std::vector<ReplicaBatch>& round, Mark& wished)
{
    std::unique_lock lock(mutex_);
    if (round.empty()) {
        changed_.wait_for(lock, kLookEvery, [this] { return !queue_.empty() || stop_.raised(); });
        std::uint64_t bytes = 0;
        while (!queue_.empty() && round.size() < kRoundBatches && bytes < Committer::kRoundBytes) {
            round.push_back(std::move(queue_.front()));
            queue_.pop_front();
            for (const SealedFrame& frame : round.back().frames)
                bytes += frame.bytes.size();
        }
    }
    wished.pushed = wished_.pushed;
    wished.retention = wished_.retention;
    return !stop_.raised();
}

void Publisher::note(const Status& status, Clock::time_point since)
{
    const std::lock_guard lock(mutex_);
    servers_ = committer_->servers();
    if (status.ok()) {
        if (!std::exchange(trouble_, {}).empty())
            context_->log(LogLevel::kInfo, "JetStream is writable again");
    } else if (status.error().code == Errc::kStale) {
        fenced_ = status.error();
        if (heard_) heard_(*fenced_);
    } else if (Clock::now() - since >= kTroubleAfter) {
        if (trouble_.empty()) context_->log(LogLevel::kWarning, status.error().message);
        trouble_ = status.error().message;
    }
}

void Publisher::run()
{
    std::vector<ReplicaBatch> round;
    Mark wished;
    for (Clock::time_point since = Clock::now(); take(round, wished);) {
        Status status = committer_->commit(round, wished);
        if (status.ok()) since = Clock::now();
        if (status.ok() && !round.empty()) {
            round.clear();
            {
                const std::lock_guard lock(mutex_);
                if (heard_) heard_(committer_->mark().batch);
            }
            status = committer_->look();
        }
        note(status, since);
        if (status.ok()) continue;
        if (status.error().code == Errc::kStale) return;
        stop_.pause(kTryAgain);
    }
}

}  // namespace foreshard::replica
