#include "engine/cluster/etcd/etcd_worker.h"

#include "engine/common/env/real/helper_thread.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kPatience = 1s;
constexpr Nanos kRetryAfter = 50ms;
constexpr Nanos kReportEvery = 500ms;  // it also looks then, whatever the watch says
constexpr Nanos kWatchFor = 30s;
constexpr Nanos kWatchAgainAfter = 200ms;
constexpr Nanos kStallMax = 15s;  // of a leader whose lease is renewed, but who gets nothing done
constexpr Nanos kComplainEvery = 30s;
constexpr Nanos kGoneAfter = 24h;

}  // namespace

EtcdWorker::EtcdWorker(Strand& strand, Options options)
    : strand_(strand),
      options_(std::move(options)),
      servers_{options_.uri, strand},
      client_(servers_, kPatience),
      store_(client_, EtcdStore::prefixOf(options_.cluster)),
      lease_(servers_),
      random_(options_.seed),
      shared_{options_.self},
      watcher_(startHelperThread("etcd-watch", [this] { watch(); })),
      thread_(startHelperThread("etcd", [this] { run(); }))
{
}

EtcdWorker::~EtcdWorker()
{
    {
        const std::lock_guard lock(mutex_);
        servers_.stopping = true;
    }
    wake_.notify_all();
    thread_.join();
    watcher_.join();
}

void EtcdWorker::taken(LogIndex version)
{
    const std::lock_guard lock(mutex_);
    shared_.self.version = version;
    shared_.delivering = false;
    wake_.notify_all();
}

void EtcdWorker::upload(EtcdLeaseId lease, EtcdUpload upload)
{
    const std::lock_guard lock(mutex_);
    if (lease != shared_.uploadsOf) return;
    std::optional<EtcdUpload>& place = upload.isSnapshot ? shared_.snapshot : shared_.append;
    place = std::move(upload);
    wake_.notify_all();
}

void EtcdWorker::retire(Nanos patience)
{
    {
        const std::lock_guard lock(mutex_);
        shared_.self.stands = false;
    }
    lease_.close(patience);
}

void EtcdWorker::deferElection()
{
    const std::lock_guard lock(mutex_);
    shared_.defersElection = true;
}

EtcdNews EtcdWorker::news() const
{
    const std::lock_guard lock(mutex_);
    return shared_.news;
}

// A watch only says that there is something to look at. So each begins at the present, and none
// needs history that etcd may have compacted.
void EtcdWorker::watch()
{
    EtcdClient client(servers_, kWatchFor);
    while (!servers_.stopping) {
        client.watch(store_.watched(), [this](EtcdRevision revision) {
            const std::lock_guard lock(mutex_);
            shared_.changed = revision;
            wake_.notify_all();
        });
        pause(kWatchAgainAfter);
    }
}

void EtcdWorker::pause(Nanos span)
{
    std::unique_lock lock(mutex_);
    wake_.wait_for(lock, span, [this] { return servers_.stopping.load(); });
}

void EtcdWorker::run()
{
    while (awaitWork()) {
        const Status status = step();
        if (status.ok()) continue;
        if (status.error().code != Errc::kUnavailable) {
            strand_.post([failed = options_.calls.failed, status] { failed(status.error()); });
            return;
        }
        lookDue_ = true;
        complain(status.error());
        pause(kRetryAfter);
    }
}

bool EtcdWorker::awaitWork()
{
    std::unique_lock lock(mutex_);
    wake_.wait_for(lock, reportDue_ - strand_.now(), [this] {
        // What a leader has written itself is no news.
        if (std::exchange(shared_.changed, 0) > store_.revision()) lookDue_ = true;
        if (shared_.append) lead_.append = std::exchange(shared_.append, {});
        std::optional<EtcdUpload> snapshot = std::exchange(shared_.snapshot, {});
        if (snapshot && !lead_.snapshot && snapshot->last > store_.head().snapshot)
            lead_.snapshot = std::move(snapshot);
        return servers_.stopping || lookDue_ || lead_.append || lead_.snapshot;
    });
    return !servers_.stopping;
}

Status EtcdWorker::step()
{
    if (lead_.lease != 0 && !lease_.holds(lead_.lease)) stepDown("its lease has expired");
    if (lead_.lease != 0 && strand_.now() - lead_.looked > kStallMax)
        stepDown("it cannot read the log");
    const bool reportDue = strand_.now() >= reportDue_;
    if (std::exchange(lookDue_, false) || reportDue) {
        FS_TRY_STATUS(follow());
        if (!store_.leader()) FS_TRY_STATUS(stand());
    }
    if (lead_.append) FS_TRY_STATUS(writePart(lead_.append));
    if (lead_.snapshot) FS_TRY_STATUS(writePart(lead_.snapshot));
    return reportDue ? report() : Status{};
}

// Brings the copy to where the log is.
Status EtcdWorker::follow()
{
    FS_TRY_STATUS(store_.look());
    lead_.looked = strand_.now();
    const EtcdHead& head = store_.head();
    const std::optional<EtcdLeader>& leader = store_.leader();
    if (lead_.lease != 0
        && (!leader || leader->lease != lead_.lease || head.lease != lead_.lease
            || head.index != options_.index))
        stepDown("etcd no longer names it as the leader");
    if (const Status fits = checkCopy(options_.index, options_.mark, head, store_.spans());
        !fits.ok()) {
        return Error{fits.error().code,
                     "the control log in etcd below " + EtcdStore::prefixOf(options_.cluster)
                         + " is refused: " + fits.error().message
                         + ": use the etcd cluster that has the log, or stop all control machines "
                           "and run `foreshard cluster recover-etcd` on each"};
    }
    {
        const std::lock_guard lock(mutex_);
        shared_.news.term = std::max(shared_.news.term, head.term);
        shared_.news.leader = leader ? std::optional(leader->member) : std::nullopt;
    }
    if (options_.index < head.removed) {
        say(LogLevel::kInfo, "installs the snapshot of entry=" + std::to_string(head.snapshot));
        FS_TRY_STATUS(store_.readSnapshot([this](Bytes bytes, LogIndex last) {
            return deliver({true, std::move(bytes), last, {}});
        }));
    }
    return store_.readEntries(options_.index, [this](Bytes bytes, LogIndex last) {
        return deliver({false, std::move(bytes), last, {}});
    });
}

Status EtcdWorker::report()
{
    const Instant now = strand_.now();
    reportDue_ = now + kReportEvery;
    std::unique_lock lock(mutex_);
    const EtcdReport self = shared_.self;
    std::vector<std::uint64_t> gone;
    for (const auto& [id, member] : shared_.news.members)
        if (lead_.lease != 0 && now - member.heard > kGoneAfter) gone.push_back(id);
    lock.unlock();
    FS_TRY(const std::vector<EtcdStore::Heard> all, store_.report(self, gone));
    if (std::exchange(complained_, {})) say(LogLevel::kInfo, "etcd is responding again");
    lock.lock();
    const auto before = std::exchange(shared_.news.members, {});
    for (const EtcdStore::Heard& heard : all) {
        const auto known = before.find(heard.report.member);
        const bool same = known != before.end() && known->second.last.at == heard.at;
        shared_.news.members[heard.report.member] = {heard, same ? known->second.heard : now};
    }
    return {};
}

// The copy has all that was seen of the log, and the election holds only if that is still all.
Status EtcdWorker::stand()
{
    std::unique_lock lock(mutex_);
    if (!shared_.self.stands) return {};
    if (std::exchange(shared_.defersElection, false)) {
        lock.unlock();
        pause(1s);
        lookDue_ = true;
        return {};
    }
    const std::uint64_t term = std::max(shared_.news.term, options_.mark.term) + 1;
    lock.unlock();
    const EtcdLeaseId lease = random_.next() >> 1U | 1U;
    const Instant asked = strand_.now();
    FS_TRY(const Nanos lasts, client_.grant(lease, options_.lease));
    lease_.keep(lease, asked, lasts);
    if (!insist(store_.election({options_.self.member, lease}, term), lease)) {
        lease_.end(lease);
        pause(kRetryAfter);
        lookDue_ = true;
        return {};
    }
    lead_.lease = lease;
    lead_.looked = strand_.now();
    lock.lock();
    shared_.uploadsOf = lease;
    shared_.news.term = term;
    shared_.news.leader = options_.self.member;
    strand_.post([elected = options_.calls.elected, lease, term] { elected(lease, term); });
    return {};
}

Status EtcdWorker::writePart(std::optional<EtcdUpload>& upload)
{
    const bool follows = upload->isSnapshot || upload->first == store_.head().index + 1;
    if (!follows || !insist(store_.nextPart(*upload), lead_.lease)) {
        // Whether it was made shows when this member follows again.
        stepDown("etcd did not accept its write");
        return {};
    }
    if (++upload->written < upload->parts()) return {};
    const EtcdUpload done = *std::exchange(upload, {});
    if (done.isSnapshot) {
        lead_.snapshotAskedAt = 0;
        return {};
    }
    // A snapshot that the copy could not make is asked for again when as much more has come.
    const EtcdHead& head = store_.head();
    const std::uint64_t due =
        lead_.snapshotAskedAt + std::max(options_.snapshotBytesMin, 2 * head.snapshotBytes);
    const bool wanted = !lead_.snapshot && head.bytesBehindSnapshot >= due;
    if (wanted) lead_.snapshotAskedAt = head.bytesBehindSnapshot;
    return deliver({false, done.bytes, done.last, {}, wanted});
}

// Repeats `write` until etcd says what has become of it, as long as the lease holds.
bool EtcdWorker::insist(const EtcdStore::Write& write, EtcdLeaseId lease)
{
    const Instant until = strand_.now() + kStallMax;
    while (!servers_.stopping && lease_.holds(lease) && strand_.now() < until) {
        const Result<bool> made = store_.write(write);
        if (made.ok()) return *made;
        complain(made.error());
        pause(kRetryAfter);
    }
    return false;
}

// One at a time, so that a slow disk lets nothing pile up.
Status EtcdWorker::deliver(EtcdDelivery delivery)
{
    options_.mark = delivery.mark = spanOf(store_.spans(), store_.head().index);
    options_.index = delivery.last;
    std::unique_lock lock(mutex_);
    shared_.delivering = true;
    strand_.post([take = options_.calls.take, delivery = std::move(delivery)] { take(delivery); });
    while (!wake_.wait_for(lock, kStallMax,
                           [this] { return servers_.stopping || !shared_.delivering; })) {
        lock.unlock();
        if (lead_.lease != 0) stepDown("its disk is not responding");
        lock.lock();
    }
    if (servers_.stopping) return Error{Errc::kUnavailable, "the member is stopping"};
    return {};
}

void EtcdWorker::stepDown(const std::string& why)
{
    const EtcdLeaseId lease = std::exchange(lead_, {}).lease;
    lookDue_ = true;
    std::unique_lock lock(mutex_);
    shared_.uploadsOf = 0;
    shared_.append.reset();
    shared_.snapshot.reset();
    const bool retired = !shared_.self.stands || shared_.defersElection;
    lock.unlock();
    if (!retired) say(LogLevel::kWarning, "steps down as leader: " + why);
    strand_.post([deposed = options_.calls.deposed, lease] { deposed(lease); });
}

void EtcdWorker::complain(const Error& error)
{
    const Instant now = strand_.now();
    if (complained_ && now - *complained_ < kComplainEvery) return;
    complained_ = now;
    say(LogLevel::kWarning, error.message + ": trying its servers in turn");
}

void EtcdWorker::say(LogLevel level, const std::string& text)
{
    if (!servers_.stopping)
        strand_.post([log = options_.calls.log, level, text] { log(level, text); });
}

}  // namespace foreshard
