#include "app/links/archive_link.h"

#include "app/links/kept_history.h"
#include "engine/job/archive/tracing/locate.h"
#include "engine/job/archive/stored_tail.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/write_times.h"
#include "engine/storage/history/history_store.h"
#include "engine/storage/history/read_picture.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kWatchEvery = 3s;
// Reading a large directory again must not keep a processor busy.
constexpr int kRestShare = 10;
constexpr int kTries = 3;
// An engine may remove a file that was just listed; after two failures in a row it is an error.
constexpr int kFailuresMax = 2;

}  // namespace

Result<std::unique_ptr<ArchiveLink>> ArchiveLink::open(const DataDirectory& dataDirectory)
{
    FS_TRY_STATUS(prepareDataFormat(dataDirectory));
    std::unique_ptr<ArchiveLink> link(new ArchiveLink(dataDirectory));
    Status status = link->readAgain();
    for (int i = 1; i < kTries && !status.ok() && link->busy(); ++i)
        status = link->readAgain();
    FS_TRY_STATUS(status);
    link->strand_.postAfter(kWatchEvery, [raw = link.get()] { raw->watch(); });
    return link;
}

Status ArchiveLink::readAgain()
{
    FS_TRY_STATUS(checkDataFormat(disk_, dataDirectory_));  // a newer engine may have started
    FS_TRY(const DirectorySight sight, look());
    HistoryPicture told = readHistoryPicture(dataDirectory_.history());
    FS_TRY(DirectoryPicture picture,
           readPicture(disk_, dataDirectory_, sight.sight, std::move(told)));
    ClusterSnapshot& snapshot = picture.snapshot;
    // File times are the last resort: a copy has those of its making.
    if (snapshot.wallMs == 0) snapshot.wallMs = newestWriteMs(dataDirectory_.path());
    // No events: is it because nothing has happened?
    const Status history =
        snapshot.events.empty() ? checkHistory(dataDirectory_.history()) : Status{};
    if (!history.ok())
        snapshot.events.push_back({1, snapshot.wallMs, EventSeverity::kWarning, EventKind::kHistory,
                                   history.error().message, EventCode::kHistoryProblem});
    if (const auto sinks = boundSinks(disk_, dataDirectory_); sinks.ok()) {
        for (const auto& [slot, sink] : *sinks)
            snapshot.sink.uri += (snapshot.sink.uri.empty() ? "" : ", ") + sink.uri;
    }
    snapshot.seq = ++seq_;
    const std::lock_guard<std::mutex> lock(mutex_);
    snapshot_ = std::make_shared<const ClusterSnapshot>(std::move(snapshot));
    sight_ = sight;
    return {};
}

Result<DirectorySight> ArchiveLink::look()
{
    FS_TRY(const std::optional<std::string> holder, lockHolder(dataDirectory_.lock()));
    DirectorySight sight = sightOf(disk_, dataDirectory_, holder);
    if (holder) sight.endpoint = lockNote(dataDirectory_.lock());
    return sight;
}

bool ArchiveLink::busy()
{
    const Result<DirectorySight> sight = look();
    return sight.ok() && sight->sight == EngineSight::kElsewhere;
}

void ArchiveLink::watch()
{
    const Instant before = strand_.now();
    const Result<DirectorySight> sight = look();
    bool same = false;
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        same = sight.ok() && *sight == sight_ && problem_.empty();
    }
    // Where no engine runs, the files do not change: no need to read them again.
    if (!same || sight->sight == EngineSight::kElsewhere) {
        const Status status = sight.ok() ? readAgain() : Status{sight.error()};
        const std::lock_guard<std::mutex> lock(mutex_);
        problem_ = status.ok() ? std::string() : status.error().message;
        failures_ = status.ok() ? 0 : std::min(failures_ + 1, kFailuresMax);
        if (wake_) wake_();
    }
    const Nanos took = strand_.now() - before;
    strand_.postAfter(std::max<Nanos>(kWatchEvery, took * kRestShare), [this] { watch(); });
}

std::shared_ptr<const ClusterSnapshot> ArchiveLink::latest() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return snapshot_;
}

ui::LinkState ArchiveLink::state() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return failures_ < kFailuresMax ? ui::LinkState::kConnected : ui::LinkState::kLost;
}

std::string ArchiveLink::description() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    std::string text = "data directory " + dataDirectory_.path();
    if (!sight_.holder.empty()) text += ", in use by " + sight_.holder;
    if (!problem_.empty()) text += ", not reloaded: " + problem_;
    return text;
}

EngineSight ArchiveLink::sight() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return sight_.sight;
}

std::string ArchiveLink::liveEndpoint() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return sight_.endpoint;
}

bool ArchiveLink::requestHistory(const HistoryCommand& request)
{
    history_.request(
        [path = dataDirectory_.history(), request] { return readHistoryPeriod(path, request); });
    return true;
}

void ArchiveLink::wake()
{
    const std::lock_guard<std::mutex> lock(mutex_);
    if (wake_) wake_();
}

void ArchiveLink::setListener(std::function<void()> wake)
{
    const std::lock_guard<std::mutex> lock(mutex_);
    wake_ = std::move(wake);
    if (wake_) wake_();
}

std::uint64_t ArchiveLink::send(Command command)
{
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        command.id = nextId_++;
    }
    strand_.post([this, command] { answer(command); });
    return command.id;
}

CommandReply ArchiveLink::refusal() const
{
    CommandReply reply;
    reply.ok = false;
    reply.code = Errc::kReadOnly;
    reply.message = sight() == EngineSight::kElsewhere
                        ? "this data directory is open read-only: to make changes, use --connect "
                          "with the endpoint of its engine"
                        : "no engine is running on this data directory: nothing can be changed: "
                          "start one with `foreshard run`";
    return reply;
}

void ArchiveLink::answer(const Command& command)
{
    CommandReply reply;
    const auto* what = std::get_if<LocateCommand>(&command.body);
    if (what != nullptr || std::holds_alternative<TailCommand>(command.body)) {
        const Result<CommandReply> found = what != nullptr ? locate(disk_, dataDirectory_, *what)
                                                           : storedTail(disk_, dataDirectory_);
        if (found.ok()) {
            reply = *found;
        } else {
            reply.refuse(found.error());
        }
    } else {
        reply = refusal();
    }
    reply.id = command.id;
    const std::lock_guard<std::mutex> lock(mutex_);
    replies_.push_back(std::move(reply));
    if (wake_) wake_();
}

std::vector<CommandReply> ArchiveLink::takeReplies()
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return std::exchange(replies_, {});
}

}  // namespace foreshard
