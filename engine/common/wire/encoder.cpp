// The half of codec.h that encodes.
#include "engine/common/base/made_bytes.h"
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/field_writer.h"
#include "engine/common/wire/partition_codec.h"

#include <capnp/message.h>
#include <capnp/serialize.h>
#include <kj/io.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <utility>
#include <variant>

namespace foreshard {
namespace {

constexpr unsigned kUsualWords = 512;  // most messages fit into one segment of 4 KiB

// Cap'n Proto writes behind room for the head, so the payload is copied once.
template <class T>
Bytes encodeAs(const T& value, std::size_t wordsExpected = kUsualWords)
{
    capnp::MallocMessageBuilder message(static_cast<unsigned>(wordsExpected));
    write(message.initRoot<typename WireOf<T>::Schema>(), value);
    const std::size_t payload = capnp::computeSerializedSizeInWords(message) * sizeof(capnp::word);
    Bytes envelope(kEnvelopeHeadBytes + payload, '\0');
    kj::ArrayOutputStream out(
        {reinterpret_cast<kj::byte*>(envelope.data()) + kEnvelopeHeadBytes, payload});
    capnp::writeMessage(out, message);
    return sealInPlace(typeNumber(WireOf<T>::kType), std::move(envelope));
}

// A large report is read faster from one segment, because a pointer to another needs a lookup.
std::size_t expectedWords(const Message& message)
{
    constexpr std::size_t kManyShards = 64;
    constexpr std::size_t kWordsPerShard = 40;
    std::size_t shards = 0;
    if (const auto* node = std::get_if<NodeReport>(&message)) shards = node->shards.size();
    if (const auto* edge = std::get_if<EdgeReport>(&message)) shards = edge->shards.size();
    return kUsualWords + (shards > kManyShards ? shards * kWordsPerShard : 0);
}

}  // namespace

Bytes encode(const Message& message)
{
    const std::size_t words = expectedWords(message);
    return std::visit([words](const auto& value) { return encodeAs(value, words); }, message);
}

// As encodeAs(), but built where it stays: most of all bytes are frames.
Bytes encodeFrame(const Frame& frame)
{
    if (isColumnar(frame.records)) {
        const auto copy = [&frame](char* to) { frame.records.copy(to, frame.records.size()); };
        return UnsealedFrame(frame.records.size(), copy).seal(frame.header);
    }
    // More than it needs.
    const std::size_t wordsOfHeader =
        64 + frame.header.sourceAfter.cursor.size() / sizeof(capnp::word);
    constexpr std::size_t kTableBytes = 8;  // of one segment
    const std::size_t words = frame.records.size() / sizeof(capnp::word) + wordsOfHeader;
    constexpr std::size_t kFront = kEnvelopeHeadBytes + kTableBytes;
    const std::size_t wordsOfRecords = frame.records.size() / sizeof(capnp::word);
    Bytes envelope = makeBytes(kFront + words * sizeof(capnp::word), [&](char* to) {
        char* const begin = to + kFront;
        FS_CHECK(reinterpret_cast<std::uintptr_t>(begin) % sizeof(capnp::word) == 0);
        // The builder wants zeros. What the records will cover needs none: they begin within the
        // first wordsOfHeader words, and end behind as many words as they fill.
        const std::size_t zeros = std::min(words, wordsOfHeader) * sizeof(capnp::word);
        std::memset(to, 0, kFront + zeros);
        std::memset(begin + wordsOfRecords * sizeof(capnp::word), 0,
                    wordsOfHeader * sizeof(capnp::word));
        capnp::FlatMessageBuilder message({reinterpret_cast<capnp::word*>(begin), words});
        write(message.initRoot<WireOf<Frame>::Schema>(), frame);
        const auto segments = message.getSegmentsForOutput();
        FS_CHECK(segments.size() == 1);
        // The segment table: how many more there are, and how many words this one has.
        const auto used = static_cast<std::uint32_t>(segments[0].size());
        std::memcpy(begin - sizeof used, &used, sizeof used);
        return kFront + used * sizeof(capnp::word);
    });
    return sealInPlace(typeNumber(WireOf<Frame>::kType), std::move(envelope));
}

Bytes encodeEntry(const AssignmentEntry& entry) { return encodeAs(entry); }

Bytes encodeControlEntry(const ControlEntry& entry) { return encodeAs(entry); }

Bytes encodeControlSnapshot(const ControlSnapshot& snapshot) { return encodeAs(snapshot); }

Bytes encodeCheckpointInfo(const CheckpointInfo& info) { return encodeAs(info); }

Bytes encodeCheckpointData(const CheckpointData& data)
{
    return encodeAs(data, (data.state.size() + data.outputs.size()) / sizeof(capnp::word) + 64);
}

Bytes encodeDeadLetter(const DeadLetter& letter) { return encodeAs(letter); }

Bytes encodeSuspects(const SuspectList& list) { return encodeAs(list); }

Bytes encodeCapacityState(const CapacityState& state) { return encodeAs(state); }

Bytes encodeSchema(const StreamSchema& schema) { return encodeAs(schema); }

Bytes encodeSinkProgress(const SinkProgress& progress) { return encodeAs(progress); }

Bytes encodeSinkBinding(const SinkBinding& binding) { return encodeAs(binding); }

Bytes encodeRaftMessage(const RaftMessage& message) { return encodeAs(message); }

Bytes encodeRaftVote(const RaftVote& vote) { return encodeAs(vote); }

Bytes encodeRaftEntry(const RaftEntry& entry) { return encodeAs(entry); }

Bytes encodeRaftBase(const RaftBase& base) { return encodeAs(base); }

Bytes encodePartitionTable(const PartitionTable& table) { return encodeAs(table); }

Bytes encodePartitionMessage(const PartitionMessage& message) { return encodeAs(message); }

Bytes encodeRoster(const Roster& roster) { return encodeAs(roster); }

Bytes encodeMachineMessage(const MachineMessage& message)
{
    const auto* carried = std::get_if<Carried>(&message.body);
    if (carried == nullptr) return encodeAs(message);
    return encodeAs(message, carried->message.size() / sizeof(capnp::word) + 64);
}

}  // namespace foreshard
