#include "engine/control/message_gate.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/base/overloaded.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/control/view/command_reply.h"
#include "engine/storage/journal/segment_reader.h"
#include "engine/common/model/peer_key.h"
#include "engine/common/model/version_skew.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/senders.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

constexpr Nanos kSayAgain = 60s;
constexpr std::size_t kShardsNamedMax = 4096;
constexpr std::size_t kActorBytesMax = 256;  // and of a drill's name
constexpr Nanos kEdgeTick = 100ms;
// How far a count may be ahead of what control has heard: reports are lost, late or on their way.
constexpr std::uint64_t kTicksAhead = 600;
constexpr std::uint64_t kFirstTickMax = 1ULL << 32U;
constexpr FrameNo kFramesAhead = 1U << 20U;

// "checkpoint/3/000000000017.seg", and nothing else, is a file of node 3.
bool isFileOf(NodeId node, const std::string& file)
{
    const std::string folder = "checkpoint/" + std::to_string(node.value);
    if (!file.starts_with(folder + "/")) return false;
    std::uint64_t segment = 0;
    std::from_chars(file.data() + folder.size() + 1, file.data() + file.size(), segment);
    return segmentPath(folder, segment) == file;
}

}  // namespace

std::optional<Message> MessageGate::admit(Instant now, const std::string& from,
                                          const std::string& to, const Bytes& bytes,
                                          Effects& effects)
{
    const auto refused = [&](const std::string& what) {
        refuse(now, from, what, effects);
        return std::nullopt;
    };
    const Result<EnvelopeHead> head = peekEnvelope(bytes);
    if (!head.ok()) return refused("a message that is not part of this engine's protocol");
    if (!maySay(from, to, static_cast<WireType>(head->type)))
        return refused("a message of type " + std::to_string(head->type));
    Result<Message> decoded = decode(bytes);
    if (!decoded.ok()) return refused("a damaged message");
    if (!speaksForItself(from, *decoded)) return refused("a message with a false sender");
    if (!isPossible(now, *decoded)) return refused("an invalid message");
    auto* const command = std::get_if<Command>(&*decoded);
    if (command == nullptr) return std::move(decoded).value();
    if (!authorize(now, from, *command, effects)) return std::nullopt;
    if (command->partition != kNoPartition) {
        const Error error{Errc::kInvalid, "this engine has no partitions: omit --partition"};
        effects.send(from, foreshard::refused(view_.assignment, *command, error));
        return std::nullopt;
    }
    if (command->protocol == kProtocol || onlyAsks(*command)) return std::move(decoded).value();
    // It may mean something that this engine would miss, or miss something of what it does.
    const Error skew{Errc::kReadOnly, skewText({.client = command->protocol})};
    effects.send(from, foreshard::refused(view_.assignment, *command, skew));
    return refused("a command of protocol " + std::to_string(command->protocol) + ", not "
                   + std::to_string(kProtocol));
}

bool MessageGate::authorize(Instant now, const std::string& from, Command& command,
                            Effects& effects)
{
    const std::optional<PeerKey> peer = provenKey(from);
    if (!peer) return true;  // the socket's owner, or with --insecure
    command.actor = describe(*peer);
    if (peer->role == PeerRole::kOperator || onlyAsks(command)) return true;
    refuse(now, from, "a command that requires the operator role", effects);
    const Error error = errorOf(ErrorReason::kViewerKey, {command.actor});
    effects.send(from, foreshard::refused(view_.assignment, command, error));
    return false;
}

void MessageGate::refuse(Instant now, const std::string& from, const std::string& what,
                         Effects& effects)
{
    ++refused_;
    const std::optional<PeerKey> peer = provenKey(from);
    const auto [said, first] = lastSaid_.try_emplace(peer ? peer->key : "", now);
    if (!first && now - said->second < kSayAgain) return;
    said->second = now;
    effects.say(EventSeverity::kWarning, EventCode::kMessageRefused,
                (peer ? describe(*peer) : from) + " sent " + what
                    + ": it was refused and had no effect (" + std::to_string(refused_)
                    + " refused so far)");
}

bool MessageGate::isPossible(Instant now, const Message& message)
{
    return std::visit(Overloaded{
                          [this](const NodeReport& m) { return mayBe(m); },
                          [this, now](const EdgeReport& m) { return mayBe(now, m); },
                          [this](const CheckpointDone& m) { return mayBe(m); },
                          [this](const Poisoned& m) { return mayBe(m); },
                          [this](const OutputTaken& m) {
                              return !options_.sinkUri.empty()
                                     && m.node.value < nodeSeats(options_);
                          },
                          [this](const SinkStatus&) { return !options_.sinkUri.empty(); },
                          [](const Command& m) { return mayBe(m); },
                          [](const auto&) { return true; },
                      },
                      message);
}

bool MessageGate::mayBe(ShardId shard, FrameNo n) const
{
    return isShard(shard) && n <= view_.edge.of(shard).lastN + kFramesAhead;
}

bool MessageGate::isShard(ShardId shard) const
{
    return shard.value < std::max(firstShardCount(options_), nextShard(view_.assignment).value);
}

bool MessageGate::mayBe(const Command& command)
{
    // The history keeps every command whole, even a refused one.
    if (command.actor.size() > kActorBytesMax) return false;
    const auto* move = std::get_if<MoveCommand>(&command.body);
    return move == nullptr || move->shards.size() <= kShardsNamedMax;
}

bool MessageGate::mayBe(const NodeReport& report) const
{
    if (report.node.value >= nodeSeats(options_)) return false;
    if (report.incarnation > supervisor_.newestIncarnation(report.node)) return false;
    return std::all_of(report.shards.begin(), report.shards.end(),
                       [this](const NodeShardReport& entry) { return isShard(entry.shard); });
}

bool MessageGate::mayBe(Instant now, const EdgeReport& report)
{
    const bool known = std::all_of(report.shards.begin(), report.shards.end(),
                                   [this](const auto& entry) { return isShard(entry.tick.shard); });
    if (!known) return false;
    if (edgeHeard_.nanos == 0) {
        if (report.tick > kFirstTickMax) return false;
        edgeHeard_ = now;
        edgeTick_ = report.tick;
    }
    const auto since = static_cast<std::uint64_t>((now - edgeHeard_) / kEdgeTick);
    return report.tick <= edgeTick_ + since + kTicksAhead;
}

bool MessageGate::mayBe(const CheckpointDone& done) const
{
    const CheckpointInfo& info = done.info;
    return isFileOf(done.node, info.file) && mayBe(info.shard, info.n);
}

bool MessageGate::mayBe(const Poisoned& poisoned) const
{
    const DeadLetter& letter = poisoned.letter;
    return letter.crc == crc32c(letter.raw) && mayBe(letter.place.shard, letter.place.n);
}

}  // namespace foreshard
