#include "engine/cluster/membership/node_seats.h"

namespace foreshard {
namespace {

// A machine that has died while it was busy must not count as busy for ever.
constexpr Nanos kBusyFor = 150ms;
// A node repeats its report every 10 s.
constexpr Nanos kTroubledFor = 15s;

}  // namespace

NodePulse NodeSeats::pulse(NodeId node) const
{
    const Seat& seat = seats_.at(node.value);
    return {seat.beat, seat.behind};
}

std::uint32_t NodeSeats::seat(NodeId node, std::uint64_t process)
{
    Seat& seat = seats_.at(node.value);
    std::uint32_t newest = seat.incarnation;
    if (newest == seat.given && process != seat.process) newest = ++seat.incarnation;
    if (process != seat.process) seat.troubled = false;
    seat.process = process;
    return seat.given = newest;
}

std::uint32_t NodeSeats::living(NodeId node) const
{
    const Seat& seat = seats_.at(node.value);
    return seat.given == seat.incarnation ? seat.given : 0;
}

void NodeSeats::heard(NodeId node, const Hello& hello, Instant now)
{
    Seat& seat = seats_.at(node.value);
    seat.heard = now;
    seat.beat = hello.beat;
    seat.behind = hello.behind;
}

void NodeSeats::noteTrouble(NodeId node, Instant now)
{
    seats_.at(node.value).troubled = true;
    seats_.at(node.value).troubledAt = now;
}

void NodeSeats::tick(Instant now)
{
    for (Seat& seat : seats_) {
        if (now - seat.heard > kBusyFor) seat.behind = false;
        if (now - seat.troubledAt > kTroubledFor) seat.troubled = false;
    }
}

}  // namespace foreshard
