#include "engine/cluster/nodes/owner_nodes.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/addresses.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/envelope.h"

namespace foreshard {
namespace {

constexpr Nanos kGuestRunsWithin = 500ms;
// A guest's worker that restarts is back by then.
constexpr Nanos kSpreadGuestAfter = 300ms;
constexpr std::size_t kGuestMarksMax = 16;
constexpr std::size_t kGuestTroubleBytesMax = 600;

}  // namespace

OwnerNodes::OwnerNodes(const WorkerSeat& seat) : seat_(seat), seats_(kMachinesMax) {}

void OwnerNodes::assign(const PartitionAssignment& row)
{
    const std::lock_guard lock(shared_.mutex);
    shared_.row = row;
    seat_.env.strand.post(lifetime_.guard([this, row] { adopt(row); }));
}

// The coordinator notices a lost machine sooner than an idle control does.
void OwnerNodes::adopt(const PartitionAssignment& row)
{
    for (const PartitionGuest& guest : std::exchange(guests_, row.guests))
        if (row.guest(guest.machine) == nullptr) reportGone(guest.node);
    std::erase_if(guests_, [this](const PartitionGuest& guest) { return !seats_.has(guest.node); });
}

void OwnerNodes::reportGone(NodeId node) const
{
    if (engine_) engine_->withControl([node](ControlDriver& control) { control.nodeGone(node); });
}

void OwnerNodes::configure(Term term, ControlOptions& control)
{
    term_ = term;
    const PoolMembers all = members({});
    control.nodes = all.empty() ? 1 : all.rbegin()->first.value + 1;
    control.nodesMax = kMachinesMax;
    control.places.assign(control.nodes, {});
    for (const auto& [node, member] : all)
        control.places[node.value] = member.place;
    control.homeNode = seat_.self.node;
    control.provider = this;
    control.spreadAfter = kSpreadGuestAfter;
}

void OwnerNodes::lead(PartitionEngine engine)
{
    engine_ = std::move(engine);
    seat_.beginNode({ownLife(), engine_->job, true});
    leads_ = true;
}

PoolMembers OwnerNodes::members(Instant now) const
{
    const std::lock_guard lock(shared_.mutex);
    const PartitionAssignment& row = shared_.row;
    const bool movesAway = row.isWarmingUp();
    PoolMembers all;
    for (const PartitionGuest& guest : row.guests) {
        if (!seats_.has(guest.node)) continue;
        const auto heard = shared_.heardAt.find(guest.node);
        PoolMember& member = all[guest.node];
        member.place = guest.place;
        member.running = heard != shared_.heardAt.end() && now - heard->second < kGuestRunsWithin;
        member.leaving = guest.leaving;
        member.troubled = seats_.isTroubled(guest.node);
        member.reserved = movesAway ? guest.machine != row.target : !guest.lent;
    }
    all[seat_.self.node] = {seat_.self.place, std::nullopt, true, movesAway};
    return all;
}

void OwnerNodes::restart(NodeId node)
{
    seats_.restart(node);
    if (!seat_.isHome(node)) return;
    seat_.env.strand.post(lifetime_.guard([this, life = ownLife()] {
        if (engine_ && life == ownLife()) seat_.beginNode({life, engine_->job, true});
    }));
}

NodePulse OwnerNodes::pulse(NodeId node) const
{
    if (!seat_.isHome(node)) return seats_.pulse(node);
    // Before its start, the node counts as waiting for the machine and not as silent.
    return leads_ ? seat_.pulse() : NodePulse{0, true};
}

void OwnerNodes::drill(DrillKind kind, std::uint32_t /*member*/, const StandStill& still)
{
    seat_.env.strand.post(lifetime_.guard([this, kind, still] {
        if (kind == DrillKind::kDelayBox && engine_) engine_->holdBack(still);
        if (kind != DrillKind::kFreezeNode || !still.node) return;
        if (seat_.isHome(*still.node)) return seat_.freezeNode(still.span);
        seats_.freeze(*still.node, seat_.env.strand.now() + still.span);
    }));
}

void OwnerNodes::toNode(Carried carried)
{
    if (carried.to == nodeAddress(seat_.self.node))
        return seat_.env.network.send(carried.from, mailboxOf(ownLife()), carried.message);
    seat_.env.strand.post(lifetime_.guard([this, carried = std::move(carried)]() mutable {
        const auto guest = std::ranges::find_if(
            guests_, [&](const auto& one) { return nodeAddress(one.node) == carried.to; });
        if (guest == guests_.end() || seats_.living(guest->node) == 0) return;
        carried.life = {term_, seats_.living(guest->node)};
        const Result<EnvelopeHead> head = peekEnvelope(carried.message);
        if (head.ok() && static_cast<WireType>(head->type) == WireType::kAssign) {
            const Result<Message> assign = decode(carried.message);
            if (assign.ok()) warden_.assigned(guest->node, std::get<Assign>(*assign));
        }
        toGuest(*guest, std::move(carried));
    }));
}

void OwnerNodes::fromOwnNode(Carried carried) const
{
    // Control sees the same trouble with the repository.
    if (carried.life == ownLife() && carried.to != kTroubleDoor) toEngine(std::move(carried));
}

void OwnerNodes::toEngine(Carried carried) const
{
    const bool isSigned = carried.to == "sink" && engine_ && engine_->network != nullptr;
    Network& network = isSigned ? *engine_->network : seat_.env.network;
    network.send(carried.from, carried.to, std::move(carried.message));
}

void OwnerNodes::take(const ServicePeer& from, MachineBody body)
{
    const auto guest = std::ranges::find(guests_, from.machine, &PartitionGuest::machine);
    if (!engine_ || guest == guests_.end()) return;
    if (const auto* hello = std::get_if<Hello>(&body)) onHello(*guest, *hello);
    if (auto* const carried = std::get_if<Carried>(&body)) fromGuest(*guest, std::move(*carried));
}

void OwnerNodes::onHello(const PartitionGuest& guest, const Hello& hello)
{
    const Instant now = seat_.env.strand.now();
    const NodeId node = guest.node;
    if (hello.process == 0 || seats_.isFrozen(node, now) || !hasCountedMarks(node, hello)) return;
    const std::uint32_t before = seats_.living(node);
    Welcome welcome{hello.sentAt, now, term_, hello.process};
    welcome.marksCounted = true;
    welcome.life = {welcome.term, seats_.seat(node, hello.process)};
    if (welcome.life.incarnation != before) warden_.newLife(node);
    if (hello.life == welcome.life) {
        seats_.heard(node, hello, now);
        // A machine that has died while it was busy must not count as busy for ever.
        seat_.env.strand.postAfter(
            kGuestRunsWithin / 2, lifetime_.guard([this] { seats_.tick(seat_.env.strand.now()); }));
    } else {
        welcome.job = {engine_->job};
    }
    toGuest(guest, std::move(welcome));
    const std::lock_guard lock(shared_.mutex);
    shared_.heardAt[node] = now;
}

// A record that has ended the guest's process is counted before the node can meet it again.
bool OwnerNodes::hasCountedMarks(NodeId node, const Hello& hello)
{
    if (hello.marks.empty() || counted_[node] == hello.process) return true;
    std::vector<OperatorMark> marks = hello.marks;
    marks.resize(std::min(marks.size(), kGuestMarksMax));
    auto done =
        lifetime_.guard([this, node, process = hello.process] { counted_[node] = process; });
    engine_->withControl([&strand = seat_.env.strand, log = engine_->log, node, marks,
                          done](ControlDriver& control) mutable {
        keepMarksOf(node, log->state().assignment, marks);
        if (control.countTries(marks).ok()) strand.post(done);
    });
    return false;
}

void OwnerNodes::fromGuest(const PartitionGuest& guest, Carried carried)
{
    const NodeId node = guest.node;
    const Instant now = seat_.env.strand.now();
    const NodeLife life{term_, seats_.living(node)};
    if (life.incarnation == 0 || carried.life != life || seats_.isFrozen(node, now)) return;
    if (carried.to == kTroubleDoor) {
        const std::string text =
            nameOf(node) + " (machine " + guest.machine + ") can neither restore nor checkpoint: "
            + printable(BytesView(carried.message).substr(0, kGuestTroubleBytesMax))
            + ": check the repository; if only that machine stays affected, stop it so that its "
              "shards move to the others";
        if (!seats_.isTroubled(node))
            engine_->withControl([text](ControlDriver& control) {
                control.note(EventSeverity::kError, EventCode::kDiskProblem, text);
            });
        return seats_.noteTrouble(node, now);
    }
    const Result<Message> message = decode(carried.message);
    if (!message.ok()) return;
    const bool isTail = std::holds_alternative<LocateReply>(*message) && carried.to == "control";
    const WardenCore::Verdict verdict =
        isTail ? WardenCore::Verdict::kPass
               : warden_.judge(node, life.incarnation, carried.to, *message);
    if (verdict == WardenCore::Verdict::kPass)
        toEngine({nodeAddress(node), carried.to, {}, std::move(carried.message)});
    if (verdict == WardenCore::Verdict::kForged)
        engine_->withControl([](ControlDriver& control) { control.turnedAway({}); });
}

void OwnerNodes::toGuest(const PartitionGuest& guest, MachineBody body) const
{
    seat_.services.send({guest.machine, seat_.partition}, kNodeService,
                        encodeMachineMessage({kProtocol, 0, std::move(body)}));
}

}  // namespace foreshard
