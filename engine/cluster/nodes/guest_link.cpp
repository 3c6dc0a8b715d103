#include "engine/cluster/nodes/guest_link.h"

#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/partition_codec.h"

namespace foreshard {
namespace {

constexpr Nanos kGuestHelloEvery = 100ms;

}  // namespace

GuestLink::GuestLink(const WorkerSeat& seat) : seat_(seat)
{
    hello_.process = seat.env.random.next() | 1U;
    hello_.marks = seat.marks;
}

void GuestLink::assign(const PartitionAssignment& row)
{
    row_ = row;
    if (row.owner == seat_.self.name) edgeAhead_ = 0;
    if (isGuest() && !std::exchange(ticks_, true)) tick();
}

void GuestLink::tick()
{
    ticks_ = isGuest();
    if (!ticks_) return;
    seat_.env.strand.postAfter(kGuestHelloEvery, lifetime_.guard([this] { tick(); }));
    sayHello();
}

void GuestLink::sayHello()
{
    const NodePulse pulse = seat_.pulse();
    hello_.beat = pulse.beat;
    hello_.behind = pulse.behind;
    hello_.sentAt = seat_.env.strand.now();
    toOwner(hello_);
}

void GuestLink::take(const ServicePeer& from, MachineBody body)
{
    if (!isGuest() || from.machine != row_.owner) return;
    if (const auto* welcome = std::get_if<Welcome>(&body)) return onWelcome(*welcome);
    auto* const carried = std::get_if<Carried>(&body);
    if (carried != nullptr && carried->life == hello_.life)
        seat_.env.network.send(carried->from, mailboxOf(hello_.life), std::move(carried->message));
}

void GuestLink::onWelcome(const Welcome& welcome)
{
    if (welcome.process != hello_.process || welcome.term < term_) return;
    if (std::exchange(term_, welcome.term) != welcome.term) clock_ = {};
    edgeAhead_ = clock_.heard(welcome.sentAt, welcome.now, seat_.env.strand.now()).count();
    if (welcome.marksCounted) hello_.marks.clear();
    const NodeLife& life = welcome.life;
    const bool isLater =
        life.term == term_
        && (hello_.life.term != term_ || hello_.life.incarnation < life.incarnation);
    if (!isLater || welcome.job.empty()) return;
    hello_.life = life;
    seat_.beginNode({life, welcome.job.front()});
}

void GuestLink::take(const ServicePeer& from, const HandOver& drained) const
{
    if (from.machine == row_.owner && drained.epoch == row_.epoch && row_.target == seat_.self.name)
        seat_.onShardsArrived();
}

void GuestLink::fromNode(Carried carried) const
{
    if (isGuest() && carried.life == hello_.life) toOwner(std::move(carried));
}

void GuestLink::reportReady() const
{
    if (row_.target == seat_.self.name)
        seat_.services.send({}, kHandOverService, encodePartitionMessage({HandOver{row_.epoch}}));
}

void GuestLink::toOwner(MachineBody body) const
{
    seat_.services.send({row_.owner, seat_.partition}, kNodeService,
                        encodeMachineMessage({kProtocol, 0, std::move(body)}));
}

}  // namespace foreshard
