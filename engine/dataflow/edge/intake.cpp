#include "engine/dataflow/edge/intake.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/senders.h"

#include <utility>

namespace foreshard {

Intake::~Intake() { env_.network.close(kSourceDoor); }

Status Intake::open()
{
    return env_.network.open(
        kSourceDoor, env_.strand,
        [this](const std::string& from, const Bytes& message) { onMessage(from, message); });
}

void Intake::onMessage(const std::string& from, const Bytes& message)
{
    const Result<EnvelopeHead> head = peekEnvelope(message);
    if (head.ok() && !maySay(from, kSourceDoor, static_cast<WireType>(head->type))) return;
    Result<Message> decoded = decode(message);
    if (auto* const chunk = decoded.ok() ? std::get_if<Produce>(&*decoded) : nullptr)
        return gate_(
            [this, from, one = std::move(*chunk)]() mutable { onChunk(from, std::move(one)); });
    say(from, {0, 0,
               Error{Errc::kInvalid,
                     "the message is not a valid chunk: its header, length or checksum is wrong: "
                     "see the handbook's page on producers"}});
}

void Intake::onChunk(const std::string& from, Produce chunk)
{
    const std::uint64_t producer = chunk.producer;
    const std::uint64_t n = chunk.n;
    const auto refuse = [&](const char* why) {
        say(from, {producer, n, Error{Errc::kInvalid, why}});
    };
    if (n == 0) {
        if (!chunk.lines.empty())
            return refuse("a chunk has the number 0: that number closes a session: count from 1");
        queue_.leave(producer);
        return say(from, {producer, queue_.durableOf(producer), {}});
    }
    const std::string lost = sayLoss_ ? queue_.lostBefore(chunk) : std::string();
    switch (queue_.offer(from, std::move(chunk))) {
        case PushQueue::Verdict::kTaken:
            if (!lost.empty()) sayLoss_(lost);
            return;
        case PushQueue::Verdict::kLater:
            return say(from, {producer, queue_.durableOf(producer), {}});
        case PushQueue::Verdict::kKnown:
            return say(from, queue_.answerToRepeat(producer));
        case PushQueue::Verdict::kRefused:
            return refuse("the chunk does not end with a line break: end every record with one");
        case PushQueue::Verdict::kChanged:
            return refuse(
                "the chunk differs from an earlier one with the same number: two producers share "
                "an id, or the chunk was rebuilt: resend chunks unchanged");
    }
}

void Intake::durable(std::uint64_t byte)
{
    gate_([this, byte] {
        for (const PushQueue::Receipt& receipt : queue_.durable(byte, env_.strand.now()))
            say(receipt.to, receipt.produced);
    });
}

void Intake::say(const std::string& to, const Produced& produced)
{
    env_.network.send(kSourceDoor, to, encode(produced));
}

}  // namespace foreshard
