#include "engine/storage/consensus/raft_member.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr Nanos kSlowWrite = 900ms;

}  // namespace

RaftMember::RaftMember(Env& env, RaftMachine& machine, Options options)
    : env_(env), machine_(machine), options_(std::move(options))
{
}

RaftMember::~RaftMember() { env_.network.close(nameOf(options_.core.id)); }

Status RaftMember::start()
{
    FS_TRY(journal_, RaftJournal::open(env_, options_.directory, options_.first));
    const RaftCore::Kept& kept = journal_->kept();
    durable_ = kept.base.index;
    core_.emplace(env_.strand.now(), options_.core, kept);
    FS_TRY_STATUS(env_.network.open(
        nameOf(options_.core.id), env_.strand,
        [this](const std::string& from, const SharedBytes& bytes) { take(from, bytes); }));
    tickLater();
    return {};
}

void RaftMember::fail(const Error& error)
{
    if (failed_) return;
    failed_ = true;
    env_.network.close(nameOf(options_.core.id));
    if (std::exchange(leads_, false)) machine_.lead(false);
    if (options_.onFailure) options_.onFailure(error);
}

void RaftMember::take(const std::string& from, BytesView bytes)
{
    if (failed_ || env_.strand.now() < isolatedUntil_) return;
    const Result<RaftMessage> message = decodeRaftMessage(bytes);
    // Nobody speaks for another member.
    if (!message.ok() || from != nameOf(message->from)) return;
    RaftEffects effects;
    core_->receive(env_.strand.now(), *message, effects);
    if (core_->leader() == message->from && core_->term() == message->term)
        terms_.heard(message->term, message->from, env_.strand.wallNow());
    perform(std::move(effects));
}

void RaftMember::tickLater()
{
    const Instant due = core_->due();
    if (ticks_ && *ticks_ <= due) return;
    ticks_ = due;
    const Nanos wait = std::max(due - env_.strand.now(), Nanos{0});
    env_.strand.postAfter(wait, lifetime_.guard([this, due] {
        if (ticks_ != due) return;
        ticks_.reset();
        tick();
    }));
}

void RaftMember::tick()
{
    if (failed_) return;
    RaftEffects effects;
    core_->tick(env_.strand.now(), effects);
    perform(std::move(effects));
}

Status RaftMember::propose(SharedBytes command)
{
    RaftEffects effects;
    std::vector<SharedBytes> commands;
    commands.push_back(std::move(command));
    const auto place = core_->propose(env_.strand.now(), std::move(commands), effects);
    perform(std::move(effects));
    return place.ok() ? Status{} : Status{place.error()};
}

Status RaftMember::changeMembers(RaftMembers members)
{
    RaftEffects effects;
    const Status status = core_->changeMembers(env_.strand.now(), std::move(members), effects);
    perform(std::move(effects));
    return status;
}

Status RaftMember::handOver(MemberId to)
{
    RaftEffects effects;
    const Status status = core_->handOver(env_.strand.now(), to, effects);
    perform(std::move(effects));
    return status;
}

void RaftMember::perform(RaftEffects effects)
{
    for (RaftEffect& effect : effects) {
        std::visit(
            Overloaded{[&](KeepVote& keep) { writes_.emplace_back(keep); },
                       [&](KeepEntries& keep) { writes_.emplace_back(std::move(keep)); },
                       [&](KeepSnapshotPart& keep) { writes_.emplace_back(std::move(keep)); },
                       [&](SendToMember& sent) { send(std::move(sent.message)); },
                       [&](const Apply& committed) { apply(committed); }, [](const ReadReady&) {},
                       [&](const RoleChange& change) {
                           if (options_.onRole) options_.onRole(change);
                       }},
            effect);
    }
    sayWhoLeads();
    writeNext();
    tickLater();
}

void RaftMember::send(RaftMessage message)
{
    if (env_.strand.now() < isolatedUntil_) return;
    if (auto* part = std::get_if<SnapshotPart>(&message.body); part != nullptr && !fill(*part))
        return;
    const std::string to = nameOf(message.to);
    env_.network.send(nameOf(options_.core.id), to, encodeRaftMessage(message));
}

// False: the snapshot that is asked for cannot be made any more. The core asks for the one that
// can.
bool RaftMember::fill(SnapshotPart& part)
{
    if (!sending_ || sending_->last != part.last) {
        if (core_->applied() != part.last.index) {
            core_->dropThrough(core_->applied());
            return false;
        }
        Result<Bytes> data = machine_.snapshot();
        if (!data.ok()) return false;
        sending_ = Sending{part.last, std::move(*data)};
    }
    const BytesView whole = sending_->data;
    if (part.position > whole.size()) return false;
    part.data = Bytes(whole.substr(part.position, options_.snapshotPartBytes));
    part.end = part.position + part.data.size() == whole.size();
    return true;
}

// --- The state machine

void RaftMember::apply(const Apply& committed)
{
    for (const RaftEntry& entry : committed.entries) {
        const LogIndex index = entry.place.index;
        const auto* command = std::get_if<SharedBytes>(&entry.what);
        if (command == nullptr) continue;
        machine_.apply(*command, lifetime_.guard([this, index](const Status& status) {
            applied(index, status);
        }));
    }
}

void RaftMember::applied(LogIndex index, const Status& status)
{
    if (!status.ok()) return fail(status.error());
    durable_ = std::max(durable_, index);
    shortenJournal();
}

void RaftMember::sayWhoLeads()
{
    const RaftLeader* const leading = core_->leading();
    if (leading != nullptr) terms_.heard(core_->term(), options_.core.id, env_.strand.wallNow());
    const bool leads = leading != nullptr && core_->applied() >= leading->begin();
    if (leads == leads_) return;
    leads_ = leads;
    machine_.lead(leads);
}

// --- The disk

void RaftMember::writeNext()
{
    if (writing_ || failed_ || writes_.empty()) return;
    writing_ = true;
    if (const auto* part = std::get_if<KeepSnapshotPart>(&writes_.front())) return writePart(*part);
    std::vector<RaftJournal::Write> batch;
    for (Write& write : writes_) {
        if (auto* vote = std::get_if<KeepVote>(&write)) {
            batch.emplace_back(*vote);
        } else if (auto* entries = std::get_if<KeepEntries>(&write)) {
            batch.emplace_back(std::move(*entries));
        } else {
            break;
        }
    }
    const std::size_t count = batch.size();
    writes_.erase(writes_.begin(), writes_.begin() + static_cast<std::ptrdiff_t>(count));
    journal_->keep(batch, lifetime_.guard([this, count](const Status& status) {
        if (env_.strand.now() >= slowUntil_) return written(status, count);
        env_.strand.postAfter(kSlowWrite,
                              lifetime_.guard([this, status, count] { written(status, count); }));
    }));
}

void RaftMember::writePart(const KeepSnapshotPart& keep)
{
    const SnapshotPart part = keep.part;
    writes_.pop_front();
    if (part.position == 0) arriving_.clear();
    arriving_ += BytesView(part.data);
    arrived_ = {part.last, part.members};
    // Parts are kept in memory: after a crash the first one is asked for again.
    if (!part.end) {
        env_.strand.post(lifetime_.guard([this] { written({}, 1); }));
        return;
    }
    install();
}

void RaftMember::install()
{
    machine_.install(std::exchange(arriving_, {}), lifetime_.guard([this](const Status& status) {
        if (!status.ok()) return written(status, 1);
        durable_ = std::max(durable_, arrived_.last.index);
        const RaftSelf& self = core_->self();
        const RaftVote vote{self.term, self.vote.has_value(), self.vote.value_or(MemberId{})};
        journal_->begin(arrived_, vote, {},
                        lifetime_.guard([this](const Status& kept) { written(kept, 1); }));
    }));
}

void RaftMember::written(const Status& status, std::uint64_t writes)
{
    writing_ = false;
    if (!status.ok()) return fail(status.error());
    written_ += writes;
    RaftEffects effects;
    core_->persisted(env_.strand.now(), written_, effects);
    perform(std::move(effects));
    shortenJournal();
}

void RaftMember::shortenJournal()
{
    const RaftSelf& self = core_->self();
    const bool due =
        journal_->bytes() > options_.journalBytesMax && durable_ > self.log.base().index;
    // What is under way may replace entries that would be written again here.
    if (!due || writing_ || failed_ || !writes_.empty()) return;
    writing_ = true;
    const LogPlace last{durable_, self.log.termAt(durable_).value()};
    const RaftBase base{last, self.log.membersAt(durable_)};
    core_->dropThrough(durable_);
    std::vector<RaftEntry> entries;
    if (self.log.last().index > durable_) entries = self.log.from(durable_ + 1, ~std::size_t{0});
    const RaftVote vote{self.term, self.vote.has_value(), self.vote.value_or(MemberId{})};
    journal_->begin(base, vote, entries,
                    lifetime_.guard([this](const Status& status) { written(status, 0); }));
}

}  // namespace foreshard
