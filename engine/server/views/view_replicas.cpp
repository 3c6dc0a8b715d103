#include "engine/server/views/view_replicas.h"

#include "engine/common/env/real/system_random.h"
#include "engine/common/wire/codec.h"
#include "engine/query/adhoc/row_index.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/views/view_follower.h"

#include <algorithm>
#include <deque>

namespace foreshard {
namespace {

constexpr Nanos kAskAgainAfter = 500ms;
constexpr Nanos kStaleAfter = 3s;
constexpr Nanos kUnusedViewLasts = 1h;
constexpr Nanos kAskWaiterEvery = 50ms;

Error jobHasChanged() { return {Errc::kUnavailable, "the job has changed: repeat the statement"}; }

// A partition's `rows` is a RowIndex.
template <class Partition>
sql::RowPages rowsOfPartitions(const std::vector<Partition>& partitions, const sql::Output& view,
                               const sql::WantedKeys& keys)
{
    sql::RowPages all;
    sql::PageWriter found;
    for (const Partition& partition : partitions) {
        const sql::RowIndex& index = partition.rows;
        if (!keys) {
            all.insert(all.end(), index.pages().begin(), index.pages().end());
            continue;
        }
        for (const Bytes& key : *keys)
            index.find(view, key, found);
    }
    return keys ? found.take() : all;
}

// A partition whose worker keeps exiting will not answer.
Status checkNotFailing(const Diagnosis& diagnosis)
{
    for (const Finding& one : diagnosis.findings)
        if (one.isFailure) return Error{Errc::kUnavailable, one.text}.withAdvice(one.advice);
    return {};
}

}  // namespace

struct ViewReplicas::Subscriber {
    std::size_t bytesMax = 0;
    std::deque<sql::RowPages> commits = {};
    std::size_t bytes = 0;  // of the commits after the first
    bool isBehind = false;

    void push(const sql::RowPages& changes)
    {
        isBehind = isBehind || bytes > bytesMax;
        if (isBehind) return commits.clear();
        if (!commits.empty()) bytes += sizeOf(changes);
        commits.push_back(changes);
    }

    Result<sql::RowPages> pop()
    {
        if (isBehind)
            return Error{Errc::kBusy,
                         "the subscription has ended: the client reads more slowly than the view "
                         "changes: subscribe again"};
        sql::RowPages changes = std::move(commits.front());
        commits.pop_front();
        if (!commits.empty()) bytes -= sizeOf(commits.front());
        return changes;
    }
};

struct ViewReplicas::Replica {
    struct Partition {
        sql::RowIndex rows;
        sql::RowPages received;  // since the last commit
        bool replaces = true;    // the received rows are the whole view
        std::uint64_t session = 0;
        std::uint64_t number = 0;
        Instant askedAt;
        Instant freshUntil;
        std::uint64_t synced = 0;  // the newest kSync whose rows have arrived
        OmittedRows omitted;
    };

    Bytes view;
    std::uint64_t id = SystemRandom().next();
    std::vector<Partition> partitions;
    std::vector<std::weak_ptr<Subscriber>> subscribers;
    Instant usedAt;
    std::uint64_t syncs = 0;
    Status health;
};

void ViewReplicas::start()
{
    strand_.post([this] { tick(); });
}

void ViewReplicas::receive(std::uint32_t partition, const SharedBytes& bytes)
{
    strand_.post([this, partition, bytes] {
        std::optional<ViewMessage> message = decodeViewMessage(bytes);
        if (message && partition < options_.partitions) take(partition, std::move(*message));
        changed_.notify_all();
    });
}

void ViewReplicas::replaceJob(std::uint32_t partitions)
{
    strand_.post([this, partitions] {
        const Lock lock(mutex_);
        for (const auto& [view, replica] : std::map(replicas_))
            fail(*replica, jobHasChanged());
        views_.reset();
        options_.partitions = partitions;
        statuses_ = std::vector<ViewMessage>(partitions);
        changed_.notify_all();
    });
}

Status ViewReplicas::await(Lock& lock, const MayWait& mayWait, const std::function<bool()>& isReady)
{
    while (!changed_.wait_for(lock, kAskWaiterEvery, isReady)) {
        FS_TRY_STATUS(checkNotFailing(diagnosis_));
        FS_TRY_STATUS(mayWait());
    }
    return {};
}

Result<ViewList> ViewReplicas::views(const MayWait& mayWait)
{
    Lock lock(mutex_);
    FS_TRY_STATUS(
        await(lock, mayWait, [this] { return views_ != nullptr; }).during("wait for the job"));
    return views_;
}

Result<std::shared_ptr<ViewReplicas::Replica>> ViewReplicas::open(Lock& lock,
                                                                  const sql::Output& view,
                                                                  const MayWait& mayWait)
{
    const auto [entry, isNew] = replicas_.try_emplace(encodeView(view));
    if (isNew) {
        entry->second = std::make_shared<Replica>();
        entry->second->view = entry->first;
        entry->second->partitions.resize(options_.partitions);
        for (std::uint32_t partition = 0; partition < options_.partitions; ++partition)
            askForRows(*entry->second, partition);
    }
    std::shared_ptr<Replica> replica = entry->second;
    const Status waited = await(lock, mayWait, [&] {
        replica->usedAt = strand_.now();
        const auto isFresh = [&](const auto& one) { return one.freshUntil > replica->usedAt; };
        return !replica->health.ok() || std::ranges::all_of(replica->partitions, isFresh);
    });
    if (!waited.ok())
        return waited.error().during("view " + view.name + " is loading or the job is unreachable");
    if (!replica->health.ok()) return replica->health.error().during("read view " + view.name);
    return replica;
}

Result<sql::RowPages> ViewReplicas::read(const sql::Output& view, const sql::WantedKeys& keys,
                                         const MayWait& mayWait)
{
    Lock lock(mutex_);
    FS_TRY(const auto replica, open(lock, view, mayWait));
    return rowsOfPartitions(replica->partitions, view, keys);
}

Result<ViewSnapshot> ViewReplicas::snapshot(const sql::Output& view, const MayWait& mayWait)
{
    struct Frozen {
        sql::RowIndex rows;
    };
    Lock lock(mutex_);
    FS_TRY(const auto replica, open(lock, view, mayWait));
    std::vector<Frozen> partitions;
    partitions.reserve(replica->partitions.size());
    for (const Replica::Partition& partition : replica->partitions)
        partitions.push_back({partition.rows});
    return ViewSnapshot([partitions = std::move(partitions), view](const sql::WantedKeys& keys) {
        return rowsOfPartitions(partitions, view, keys);
    });
}

Result<ViewChanges> ViewReplicas::subscribe(const sql::Output& view, std::size_t lagBytesMax,
                                            const MayWait& mayWait)
{
    Lock lock(mutex_);
    FS_TRY(const auto replica, open(lock, view, mayWait));
    const auto subscriber = std::make_shared<Subscriber>(Subscriber{lagBytesMax});
    subscriber->push(rowsOfPartitions(replica->partitions, view, {}));
    replica->subscribers.push_back(subscriber);
    return ViewChanges([this, replica, subscriber](const MayWait& again) -> Result<sql::RowPages> {
        Lock waiting(mutex_);
        FS_TRY_STATUS(await(waiting, again, [&] {
            return !subscriber->commits.empty() || subscriber->isBehind || !replica->health.ok();
        }));
        FS_TRY_STATUS(replica->health);
        return subscriber->pop();
    });
}

OmittedRows ViewReplicas::omittedRows(const sql::Output& view)
{
    const Lock lock(mutex_);
    const auto found = replicas_.find(encodeView(view));
    OmittedRows all;
    if (found == replicas_.end()) return all;
    for (const Replica::Partition& one : found->second->partitions)
        all = {all.skipped + one.omitted.skipped, all.late + one.omitted.late};
    return all;
}

Status ViewReplicas::sync(const sql::Output& view, const MayWait& mayWait)
{
    Lock lock(mutex_);
    FS_TRY(const auto replica, open(lock, view, mayWait));
    const ViewMessage request{
        .kind = ViewMessage::Kind::kSync, .reader = replica->id, .bytesMax = ++replica->syncs};
    const auto isSynced = [&](const auto& one) { return one.synced >= request.bytesMax; };
    const auto ask = [&] {
        for (std::uint32_t partition = 0; partition < options_.partitions; ++partition)
            options_.send(partition, encodeViewMessage(request));
        return mayWait();
    };
    FS_TRY_STATUS(ask());
    FS_TRY_STATUS(await(lock, ask, [&] {
        return !replica->health.ok() || std::ranges::all_of(replica->partitions, isSynced);
    }));
    return replica->health.during("read view " + view.name);
}

Result<std::vector<ClusterSnapshot>> ViewReplicas::status(const MayWait& mayWait)
{
    Lock lock(mutex_);
    const auto isNew = [wanted = ++statusWanted_](const auto& one) { return one.number >= wanted; };
    askForStatus();
    const auto hasAll = [&] { return std::ranges::all_of(statuses_, isNew); };
    FS_TRY_STATUS(await(lock, mayWait, hasAll).during("wait for the status of all partitions"));
    const std::vector<ViewMessage> replies = statuses_;
    lock.unlock();
    std::vector<ClusterSnapshot> all;
    for (const ViewMessage& reply : replies) {
        FS_TRY(const Message message, decode(reply.body));
        const auto* const snapshot = std::get_if<ClusterSnapshot>(&message);
        all.push_back(snapshot != nullptr ? *snapshot : ClusterSnapshot());
    }
    return all;
}

void ViewReplicas::tick()
{
    strand_.postAfter(kAskAgainAfter, [this] { tick(); });
    options_.send(0, encodeViewMessage({ViewMessage::Kind::kViews}));
    const Instant now = strand_.now();
    const Lock lock(mutex_);
    askForStatus();
    for (const auto& [view, replica] : std::map(replicas_)) {
        std::erase_if(replica->subscribers, [](const auto& one) { return one.expired(); });
        if (replica->subscribers.empty() && now - replica->usedAt > kUnusedViewLasts)
            replicas_.erase(view);
        if (views_ && encodedViews_.find(view) == Bytes::npos) fail(*replica, jobHasChanged());
        for (std::uint32_t partition = 0; partition < options_.partitions; ++partition)
            if (now - replica->partitions[partition].askedAt > kAskAgainAfter / 2)
                askForRows(*replica, partition);
    }
}

void ViewReplicas::askForRows(Replica& replica, std::uint32_t partition) const
{
    Replica::Partition& own = replica.partitions[partition];
    own.askedAt = strand_.now();
    options_.send(partition, encodeViewMessage({ViewMessage::Kind::kRows, replica.id, own.session,
                                                own.number, replica.view, options_.bytesMax}));
}

void ViewReplicas::askForStatus() const
{
    const ViewMessage request{.kind = ViewMessage::Kind::kStatus, .number = statusWanted_};
    for (std::uint32_t partition = 0; partition < options_.partitions; ++partition)
        if (statuses_[partition].number < statusWanted_)
            options_.send(partition, encodeViewMessage(request));
}

void ViewReplicas::take(std::uint32_t partition, ViewMessage message)
{
    using Kind = ViewMessage::Kind;
    Lock lock(mutex_);
    const auto dialect = message.number == 0 ? sql::SqlDialect::kFlink : sql::SqlDialect::kPostgres;
    if (message.kind == Kind::kViews
        && (!views_ || encodedViews_ != message.body || dialect_ != dialect)) {
        dialect_ = dialect;
        encodedViews_ = message.body;
        views_ = std::make_shared<std::vector<sql::Output>>(decodeViews(encodedViews_));
    }
    if (message.kind == Kind::kStatus && message.number <= statusWanted_)
        statuses_[partition] = message;
    const auto found = std::ranges::find(replicas_, message.reader,
                                         [](const auto& entry) { return entry.second->id; });
    if (found == replicas_.end()) return;
    const std::shared_ptr<Replica> replica = found->second;
    if (message.kind == Kind::kFailed)
        return fail(*replica, sql::withState(static_cast<sql::SqlState>(message.number),
                                             {Errc::kUnavailable, message.body}));
    Replica::Partition& own = replica->partitions[partition];
    if (message.kind == Kind::kOmitted) own.omitted = {message.number, message.bytesMax};
    if (message.kind == Kind::kRows && message.number == 0 && message.session != own.session) {
        own.received.clear();
        own.replaces = true;
        own.session = message.session;
        own.number = 0;
    }
    if (message.session != own.session) return;
    if (!own.replaces) own.freshUntil = strand_.now() + kStaleAfter;
    if (message.kind == Kind::kSync && message.number <= own.number && !own.replaces)
        own.synced = std::max(own.synced, message.bytesMax);
    if (message.kind != Kind::kRows || message.number != own.number) return;
    own.received.emplace_back(std::move(message.body));
    ++own.number;
    askForRows(*replica, partition);
    lock.unlock();
    if (message.commits) commit(*replica, partition);
}

void ViewReplicas::commit(Replica& replica, std::uint32_t partition)
{
    Replica::Partition& own = replica.partitions[partition];
    const sql::RowPages received = std::exchange(own.received, {});
    // Subscribers get only the difference between the old copy and a new one.
    const sql::RowPages old = std::exchange(own.replaces, false) ? own.rows.pages() : Pieces();
    sql::CountedRows changes = sql::rowsOfPages(received);
    for (const sql::CountedRow& row : sql::rowsOfPages(old))
        changes.push_back({row.hash, row.packed, -row.copies});
    changes = sql::netRows(std::move(changes));
    sql::RowIndex::Edit edit = own.rows.prepare(changes);

    const Lock lock(mutex_);
    own.rows.commit(edit);
    own.freshUntil = strand_.now() + kStaleAfter;
    std::uint64_t bytes = 0;
    for (const Replica::Partition& one : replica.partitions)
        bytes += one.rows.bytes();
    if (bytes > options_.bytesMax) return fail(replica, viewTooLarge(options_.bytesMax));
    if (replica.subscribers.empty() || changes.empty()) return;
    std::partition(changes.begin(), changes.end(),
                   [](const sql::CountedRow& row) { return row.copies < 0; });
    const sql::RowPages pages = sql::pagesOfRows(changes);
    for (const auto& weak : replica.subscribers)
        if (const auto subscriber = weak.lock()) subscriber->push(pages);
}

// The next statement starts a new replica.
void ViewReplicas::fail(Replica& replica, const Error& error)
{
    replica.health = error;
    replicas_.erase(replica.view);
}

}  // namespace foreshard
