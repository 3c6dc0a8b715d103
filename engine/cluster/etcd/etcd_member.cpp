#include "engine/cluster/etcd/etcd_member.h"

#include "engine/cluster/etcd/etcd_mark.h"
#include "engine/cluster/etcd/etcd_worker.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kLeaseCheckEvery = 50ms;
constexpr Nanos kResignPatience = 900ms;

}  // namespace

Status checkEtcdUri(const std::string& uri)
{
    const Result<EtcdUri> parsed = parseEtcdUri(uri);
    return parsed.ok() ? Status{} : parsed.error();
}

EtcdMember::EtcdMember(Env& env, Options options) : env_(env), options_(std::move(options)) {}

EtcdMember::~EtcdMember() = default;

Result<std::unique_ptr<EtcdMember>> EtcdMember::open(Env& env, Options options)
{
    std::unique_ptr<EtcdMember> made(new EtcdMember(env, std::move(options)));
    FS_TRY_STATUS(made->start());
    return made;
}

Status EtcdMember::start()
{
    EtcdWorker::Options work;
    FS_TRY(work.uri, parseEtcdUri(options_.uri));
    FS_TRY(journal_, SingleControlLog::open(env_, options_.dataDirectory, options_.keepCheckpoints,
                                            options_.snapshotBytesMin));
    journal_->replicateBy([this](const SharedBytes& entries) { return replicate(entries); },
                          [this] { return term(); });
    FS_TRY(work.mark, readEtcdMark(env_.disk, options_.dataDirectory));
    mark_ = encodeEtcd(EtcdSpans{work.mark});
    work.cluster = options_.cluster;
    work.self = {options_.id.value, state().assignment.version, options_.stands};
    work.index = state().index;
    work.lease = options_.lease;
    work.snapshotBytesMin = options_.snapshotBytesMin;
    work.seed = env_.random.next();
    work.calls = {
        lifetime_.guard([this](const EtcdDelivery& delivery) { take(delivery); }),
        lifetime_.guard([this](EtcdLeaseId lease, std::uint64_t term) { elected(lease, term); }),
        lifetime_.guard([this](EtcdLeaseId lease) {
            if (lease == lease_) stepDown();
        }),
        lifetime_.guard([this](const Error& error) { fail(error); }),
        lifetime_.guard([this](LogLevel level, std::string_view text) { say(level, text); })};
    worker_ = std::make_unique<EtcdWorker>(env_.strand, std::move(work));
    return {};
}

void EtcdMember::resign()
{
    options_.stands = false;
    // First: once etcd knows, another member leads.
    stepDown();
    worker_->retire(kResignPatience);
}

void EtcdMember::giveWay()
{
    worker_->deferElection();
    stepDown();
}

std::uint64_t EtcdMember::term() const { return lease_ != 0 ? term_ : worker_->news().term; }

Status EtcdMember::replicate(const SharedBytes& entries)
{
    if (lease_ == 0) return Error{Errc::kBusy, "this member is not the leader"};
    const LogIndex first = decodeControlEntry(entries).value().index;
    EtcdUpload upload{false, first, first - 1, entries};
    for (BytesView rest = entries; !rest.empty(); ++upload.last)
        rest.remove_prefix(kEnvelopeHeadBytes + peekEnvelope(rest).value().payloadLength);
    if (upload.parts() > kEtcdPartsMax) {
        const Error error{Errc::kNoSpace,
                          "append to the control log in etcd: more than 1 GiB was proposed at "
                          "once: restart this member"};
        env_.strand.post(lifetime_.guard([this, error] { fail(error); }));
        return error;
    }
    worker_->upload(lease_, std::move(upload));
    return {};
}

void EtcdMember::take(const EtcdDelivery& delivery)
{
    if (failed_) return;
    if (Bytes mark = encodeEtcd(EtcdSpans{delivery.mark}); mark != mark_) {
        const Status written = env_.disk.writeWhole(etcdMarkPath(options_.dataDirectory), mark);
        if (!written.ok()) return fail(written.error());
        mark_ = std::move(mark);
    }
    auto done =
        lifetime_.guard([this, delivery](const Status& status) { taken(delivery, status); });
    if (delivery.isSnapshot) return journal_->install(delivery.bytes, std::move(done));
    journal_->takeCommitted(delivery.bytes, std::move(done));
}

void EtcdMember::taken(const EtcdDelivery& delivery, const Status& status)
{
    if (!status.ok()) return fail(status.error().during("copy the control log from etcd"));
    if (state().index != delivery.last) {
        return fail({Errc::kCorrupt, "the control log in etcd: a range that should end with entry "
                                         + std::to_string(delivery.last) + " ends with entry "
                                         + std::to_string(state().index)
                                         + ": it is damaged: restore etcd"});
    }
    if (delivery.snapshotWanted && lease_ != 0) {
        Result<Bytes> bytes = journal_->snapshot();
        if (bytes.ok() && bytes->size() > kEtcdPartsMax * kEtcdPartBytes)
            bytes = Error{Errc::kNoSpace, "it is larger than 1 GiB"};
        if (bytes.ok()) {
            worker_->upload(lease_, {true, 1, delivery.last, std::move(*bytes)});
        } else {
            say(LogLevel::kWarning,
                "cannot create a snapshot, so the log in etcd grows: " + bytes.error().message);
        }
    }
    worker_->taken(state().assignment.version);
}

void EtcdMember::elected(std::uint64_t lease, std::uint64_t term)
{
    if (!worker_->lease().holds(lease)) return worker_->lease().end(lease);
    lease_ = lease;
    term_ = term;
    say(LogLevel::kInfo,
        "term=" + std::to_string(term) + " leads after entry=" + std::to_string(state().index));
    watchLease(lease);
    if (options_.onLead) options_.onLead(true);
}

// By its own clock: the worker may be waiting for a server.
void EtcdMember::watchLease(std::uint64_t lease)
{
    worker_->lease().stillWanted();
    env_.strand.postAfter(kLeaseCheckEvery, lifetime_.guard([this, lease] {
        if (lease != lease_) return;
        if (worker_->lease().holds(lease)) return watchLease(lease);
        stepDown();
    }));
}

void EtcdMember::stepDown()
{
    const EtcdLeaseId lease = std::exchange(lease_, 0);
    if (lease == 0) return;
    say(LogLevel::kInfo, "term=" + std::to_string(term_) + " is no longer the leader");
    journal_->giveUpProposals();
    if (options_.onLead) options_.onLead(false);
    worker_->lease().end(lease);
}

void EtcdMember::fail(const Error& error)
{
    if (std::exchange(failed_, true)) return;
    options_.stands = false;
    stepDown();
    worker_->retire(Nanos{0});
    if (options_.onFailure) return options_.onFailure(error);
    say(LogLevel::kError, error.message);
}

void EtcdMember::say(LogLevel level, std::string_view text) const
{
    if (options_.log)
        options_.log(level, "member=" + std::to_string(options_.id.value) + " " + Bytes(text));
}

RaftSnapshot EtcdMember::view() const
{
    const EtcdNews news = worker_->news();
    const std::uint32_t self = options_.id.value;
    // etcd may still name this member for a lease that it has given up, or had in a former life.
    const bool led = lease_ != 0 || news.leader.value_or(self) != self;
    const std::uint64_t leader = lease_ != 0 ? self : news.leader.value_or(self);
    const auto roleOf = [led, leader](std::uint64_t id, bool stands) {
        if (led && leader == id) return RaftRole::kLeader;
        return stands ? RaftRole::kFollower : RaftRole::kLearner;
    };
    RaftSnapshot view = journal_->view();
    view.term = term();
    view.etcd = true;
    view.leader = led ? static_cast<std::uint32_t>(leader) : 0;
    const bool seeks = !led && options_.stands;
    view.members = {
        {self, seeks ? RaftRole::kCandidate : roleOf(self, options_.stands), view.applied, 0}};
    for (const auto& [id, member] : news.members) {
        if (id == self) continue;
        const EtcdReport& report = member.last.report;
        const auto silence =
            duration_cast<std::chrono::milliseconds>(env_.strand.now() - member.heard);
        view.members.push_back({static_cast<std::uint32_t>(id), roleOf(id, report.stands),
                                std::min(report.version, view.commit), silence.count()});
    }
    std::ranges::sort(view.members, {}, &RaftMemberSnapshot::id);
    return view;
}

}  // namespace foreshard
