#include "engine/simulation/raft/raft_world.h"

#include "engine/common/base/overloaded.h"

#include <algorithm>
#include <functional>

namespace foreshard {
namespace {

constexpr Nanos kFaultsFor = 15s;
constexpr Nanos kHealsWithin = 10s;
constexpr std::uint32_t kSpares = 2;  // that may join

std::uint64_t hashOf(const RaftEntry& entry)
{
    const auto* bytes = std::get_if<SharedBytes>(&entry.what);
    return bytes == nullptr ? entry.what.index() : std::hash<BytesView>{}(*bytes);
}

}  // namespace

RaftWorld::RaftWorld(std::uint64_t seed) : random_(seed), healsAt_(now_ + kFaultsFor)
{
    const auto voters = static_cast<std::uint32_t>(random_.chance(600) ? 3 : 5);
    membersChange_ = random_.chance(400);
    snapshotEvery_ = random_.chance(600) ? 10 + random_.below(100) : 0;
    delay_ = Nanos{2ms};
    RaftMembers members;
    for (std::uint32_t i = 1; i <= voters; ++i)
        members.voters.push_back({i});
    const std::size_t part = 16 + random_.below(64);
    for (std::uint32_t i = 1; i <= voters + (membersChange_ ? kSpares : 0); ++i) {
        RaftCore::Options options{.id = {i}, .seed = random_.next()};
        const RaftMembers known = i <= voters ? members : RaftMembers{};
        members_.try_emplace(MemberId{i}, now_, options, known, part);
        tickLater({i});
    }
    clients_.resize(1 + random_.below(4));
    schedule(now_ + 1ms, {.kind = Event::Kind::kClients});
    schedule(now_ + 500ms, {.kind = Event::Kind::kFault});
}

void RaftWorld::fail(const std::string& what)
{
    if (!outcome_.broken.empty()) return;
    outcome_.broken = std::to_string(toMillis(now_ - Instant{})) + " ms: " + what;
}

void RaftWorld::schedule(Instant at, Event event)
{
    event.at = at;
    event.order = ++order_;
    events_.push_back(std::move(event));
    std::ranges::push_heap(events_, std::greater<>(),
                           [](const Event& e) { return std::pair(e.at, e.order); });
}

RaftWorld::Outcome RaftWorld::run()
{
    const Instant began = now_;
    while (outcome_.broken.empty()) {
        std::ranges::pop_heap(events_, std::greater<>(),
                              [](const Event& e) { return std::pair(e.at, e.order); });
        const Event event = std::move(events_.back());
        events_.pop_back();
        now_ = event.at;
        if (!healed_ && now_ >= healsAt_) heal();
        if (healed_ && event.kind == Event::Kind::kClients && level()) break;
        if (now_ >= healsAt_ + kHealsWithin) fail("not converged 10 s after the last fault");
        step(event);
    }
    outcome_.committed = committed_.size();
    outcome_.virtualSeconds = toSeconds(now_ - began);
    return outcome_;
}

void RaftWorld::step(const Event& event)
{
    if (event.kind == Event::Kind::kClients) return clients();
    if (event.kind == Event::Kind::kFault) return fault();
    Member& member = members_.at(event.member);
    RaftEffects effects;
    if (event.kind == Event::Kind::kRestart) {
        if (member.host.core() != nullptr) return;
        member.host.restart(now_);
        return after(event.member, {});
    }
    RaftCore* core = member.host.core();
    if (core == nullptr || (event.life != 0 && event.life != member.life)) return;
    if (event.kind == Event::Kind::kTick) {
        if (event.at != member.ticks) return;
        member.ticks = {};
        core->tick(now_, effects);
    } else if (event.kind == Event::Kind::kDisk) {
        for (; member.writes > 0; --member.writes)
            member.host.finishWrite(now_, effects);
    } else {
        core->receive(now_, *event.message, effects);
    }
    after(event.member, std::move(effects));
}

void RaftWorld::after(MemberId id, RaftEffects effects)
{
    Member& member = members_.at(id);
    for (RaftEffect& effect : member.host.take(std::move(effects))) {
        watch(id, effect);
        if (auto* sent = std::get_if<SendToMember>(&effect)) send(std::move(sent->message));
    }
    const RaftCore& core = *member.host.core();
    if (snapshotEvery_ != 0 && core.applied() >= core.self().log.base().index + snapshotEvery_
        && member.host.pending() == 0)
        member.host.makeSnapshot();
    writeLater(id);
    tickLater(id);
}

void RaftWorld::writeLater(MemberId id)
{
    Member& member = members_.at(id);
    if (member.writes > 0 || member.host.pending() == 0) return;
    // Whatever waits is one write.
    member.writes = member.host.pending();
    const Nanos takes = 100us + Nanos{static_cast<std::int64_t>(random_.below(1'000'000))};
    schedule(now_ + takes + member.diskSlow,
             {.kind = Event::Kind::kDisk, .member = id, .life = member.life});
}

void RaftWorld::tickLater(MemberId id)
{
    Member& member = members_.at(id);
    const Instant due = std::max(member.host.core()->due(), now_ + 1us);
    if (member.ticks != Instant{} && member.ticks <= due) return;
    member.ticks = due;
    schedule(due, {.kind = Event::Kind::kTick, .member = id, .life = member.life});
}

void RaftWorld::send(RaftMessage message)
{
    ++outcome_.messages;
    if (cut_.contains({message.from, message.to}) || random_.chance(drops_)) return;
    const auto arrives = [this] {
        return now_ + 50us
               + Nanos{static_cast<std::int64_t>(
                   random_.below(static_cast<std::uint64_t>(delay_.count())))};
    };
    if (random_.chance(doubles_))
        schedule(arrives(),
                 {.kind = Event::Kind::kMessage, .member = message.to, .message = message});
    const MemberId to = message.to;
    schedule(arrives(),
             {.kind = Event::Kind::kMessage, .member = to, .message = std::move(message)});
}

// --- Clients

std::optional<MemberId> RaftWorld::someLeader()
{
    std::vector<MemberId> leaders;
    for (const auto& [id, member] : members_) {
        if (member.host.core() != nullptr && member.host.core()->leading() != nullptr)
            leaders.push_back(id);
    }
    if (leaders.empty()) return std::nullopt;
    return leaders[random_.below(leaders.size())];
}

void RaftWorld::clients()
{
    schedule(now_ + 5ms + Nanos{static_cast<std::int64_t>(random_.below(60'000'000))},
             {.kind = Event::Kind::kClients});
    const auto leader = someLeader();
    if (!leader) return;
    const auto client = static_cast<std::uint32_t>(random_.below(clients_.size()));
    propose(client, *leader);
    if (!random_.chance(100)) return;
    const std::uint64_t read = ++lastRead_;
    reads_[read] = {committed_.size(), *leader};
    RaftEffects effects;
    if (!members_.at(*leader).host.core()->read(now_, read, effects).ok()) reads_.erase(read);
    after(*leader, std::move(effects));
}

void RaftWorld::propose(std::uint32_t index, MemberId id)
{
    Client& client = clients_[index];
    if (client.asked && now_ - *client.asked < 500ms) return;
    // No answer means "unknown": the same command is proposed again.
    if (client.done == client.number) ++client.number;
    RaftEffects effects;
    const Bytes command = ClientCommand{index, client.number}.encode();
    const auto place = members_.at(id).host.core()->propose(now_, {command}, effects);
    if (place.ok()) {
        client.asked = now_;
        client.place = *place;
        client.at = id;
    }
    after(id, std::move(effects));
}

// --- Faults

void RaftWorld::fault()
{
    if (healed_) return;
    schedule(now_ + 20ms + Nanos{static_cast<std::int64_t>(random_.below(600'000'000))},
             {.kind = Event::Kind::kFault});
    const auto any = [this] {
        return MemberId{static_cast<std::uint32_t>(1 + random_.below(members_.size()))};
    };
    const auto leader = someLeader();
    switch (random_.below(9)) {
        case 0:
            return crash(any());
        case 1:
            return leader ? crash(*leader) : void();
        case 2:
            for (std::uint64_t i = 0; i <= random_.below(6); ++i)
                cut_.emplace(any(), any());
            return;
        case 3:
            return cut_.clear();
        case 4:
            drops_ = static_cast<std::uint32_t>(random_.below(250));
            doubles_ = static_cast<std::uint32_t>(random_.below(200));
            return;
        case 5:
            drops_ = 0;
            delay_ = random_.chance(300) ? Nanos{400ms} : Nanos{2ms};
            return;
        case 6:
            members_.at(any()).diskSlow = random_.chance(300) ? Nanos{900ms} : Nanos{0};
            return;
        case 7: {
            RaftEffects effects;
            if (!leader) return;
            if (members_.at(*leader).host.core()->handOver(now_, any(), effects).ok())
                after(*leader, std::move(effects));
            return;
        }
        default:
            return leader && membersChange_ ? changeMembers(*leader) : void();
    }
}

void RaftWorld::crash(MemberId id)
{
    Member& member = members_.at(id);
    if (member.host.core() == nullptr) return;
    member.host.crash(random_.below(member.host.pending() + 1));
    ++member.life;
    member.writes = 0;
    member.ticks = {};
    const Nanos down = random_.chance(500) ? Nanos{1ms} : Nanos{2s};
    schedule(now_
                 + Nanos{static_cast<std::int64_t>(
                     random_.below(static_cast<std::uint64_t>(down.count())))},
             {.kind = Event::Kind::kRestart, .member = id});
}

void RaftWorld::changeMembers(MemberId leader)
{
    RaftCore& core = *members_.at(leader).host.core();
    RaftMembers members = core.self().log.members();
    const MemberId id{static_cast<std::uint32_t>(1 + random_.below(members_.size()))};
    const bool learner = members.has(id) && !members.isVoter(id);
    if (learner) {
        std::erase(members.learners, id);
        if (random_.chance(800)) members.voters.push_back(id);
    } else if (members.isVoter(id)) {
        std::erase(members.voters, id);
    } else {
        members.learners.push_back(id);
    }
    RaftEffects effects;
    if (core.changeMembers(now_, std::move(members), effects).ok()) ++outcome_.memberChanges;
    after(leader, std::move(effects));
}

void RaftWorld::heal()
{
    healed_ = true;
    cut_.clear();
    drops_ = 0;
    doubles_ = 0;
    delay_ = 2ms;
    for (auto& [id, member] : members_) {
        member.diskSlow = {};
        if (member.host.core() != nullptr) continue;
        member.host.restart(now_);
        after(id, {});
    }
}

// --- What must hold

// Has everybody who belongs to the log the same, with something of the last leader in it?
bool RaftWorld::level()
{
    const auto leader = someLeader();
    if (!leader || now_ < healsAt_ + 1s) return false;
    const RaftHost& host = members_.at(*leader).host;
    const RaftCore& core = *host.core();
    const RaftSelf& self = core.self();
    if (self.commit != self.log.last().index || self.log.last().term != self.term) return false;
    for (const MemberId id : self.log.members().voters) {
        if (members_.at(id).host.ledger() != host.ledger()) return false;
    }
    for (std::uint32_t i = 0; i < clients_.size(); ++i) {
        const auto done = host.ledger().done.find(i);
        if (clients_[i].done > (done == host.ledger().done.end() ? 0 : done->second))
            fail("client " + std::to_string(i) + "'s confirmed command is gone");
    }
    return true;
}

void RaftWorld::watch(MemberId id, const RaftEffect& effect)
{
    std::visit(Overloaded{[&](const Apply& apply) { watch(id, apply); },
                          [&](const RoleChange& change) { watch(id, change); },
                          [&](const ReadReady& ready) {
                              const auto read = reads_.find(ready.read);
                              if (read == reads_.end()) return;
                              if (ready.index < read->second.confirmed)
                                  fail("a read at " + nameOf(id) + " misses what was committed");
                              reads_.erase(read);
                          },
                          [](const auto&) {}},
               effect);
}

void RaftWorld::watch(MemberId id, const Apply& apply)
{
    for (const RaftEntry& entry : apply.entries) {
        const Committed seen{entry.place.term, hashOf(entry)};
        const LogIndex index = entry.place.index;
        if (index == committed_.size() + 1) committed_.push_back(seen);
        if (index > committed_.size() || committed_[index - 1] != seen)
            return fail(nameOf(id) + " applied another entry at " + std::to_string(index));
        for (Client& client : clients_) {
            if (client.at != id || !client.asked || client.place != entry.place) continue;
            client.done = client.number;
            client.asked.reset();
        }
    }
}

void RaftWorld::watch(MemberId id, const RoleChange& change)
{
    if (change.role != RaftRole::kLeader) return;
    ++outcome_.elections;
    const auto [leader, first] = leaders_.emplace(change.term, id);
    if (!first && leader->second != id)
        return fail(nameOf(id) + " and " + nameOf(leader->second) + " both lead in term "
                    + std::to_string(change.term));
    // Of a term that is over already it may lack what a later one has committed.
    if (committed_.empty() || leaders_.rbegin()->first != change.term) return;
    const RaftLog& log = members_.at(id).host.core()->self().log;
    const LogPlace last{committed_.size(), committed_.back().term};
    if (log.base().index < last.index && !log.has(last))
        fail(nameOf(id) + " leads without entry " + std::to_string(last.index)
             + ", which was committed");
}

}  // namespace foreshard
