#include "engine/dataflow/shuffle/shuffle_link.h"

namespace foreshard {

InboxCall::InboxCall(const ShuffleLink& link, std::size_t partition)
    : link_(link),
      task_("shuffle through " + link.inboxName(partition) + " in " + link.logs.describe()),
      log_(link.logs.open(link.inboxName(partition)))
{
}

void InboxCall::start(std::function<Status(BrokerLog&)> work)
{
    FS_CHECK(!isRunning());
    *running_ = true;
    log_->workLater([this, work = std::move(work)](BrokerLog& log) { return finish(work(log)); },
                    link_.strand);
}

void InboxCall::startAppend(BrokerLog::Prepare prepare, Stored stored)
{
    FS_CHECK(!isRunning());
    *running_ = true;
    log_->appendLater(
        std::move(prepare),
        [this, stored = std::move(stored)](BrokerLog& log, const BrokerLog::Positions& positions) {
            return finish(positions.ok() ? stored(log, *positions) : Status(positions.error()));
        },
        link_.strand);
}

Disk::Then InboxCall::finish(const Status& status)
{
    static constexpr Nanos kRetryAfter = 100ms;
    status_ = status;
    auto end = [running = running_, wake = link_.wake] {
        *running = false;
        wake();
    };
    if (status_.ok()) return end;
    return [&strand = link_.strand, end] { strand.postAfter(kRetryAfter, end); };
}

Result<bool> InboxCall::outcome()
{
    FS_CHECK(!isRunning());
    constexpr Nanos kReportAfter = 2s;
    problem_.clear();
    if (status_.ok()) {
        failingSince_.reset();
        return true;
    }
    const Error error = status_.error().during(task_);
    if (error.code == Errc::kCorrupt || error.code == Errc::kUnsupported) return error;
    if ((error.code == Errc::kNotFound && !link_.copy) || error.code == Errc::kGap)
        return Error{Errc::kGap,
                     task_
                         + ": rows are missing: the stream was deleted, purged or shortened by a "
                           "retention limit before the cluster kept local copies: "
"restore the stream"};
    const Instant now = link_.strand.now();
    if (!failingSince_) failingSince_ = now;
    if (now - *failingSince_ >= kReportAfter) problem_ = error.message;
    return false;
}

}  // namespace foreshard
