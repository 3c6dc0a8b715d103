// Envelopes, messages, frames, packed records and the records of journals, one by one. Checksums
// would turn nearly every input away, so inputs are payloads that are sealed here first.
#include "engine/common/base/check.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/linked_frame.h"
#include "engine/common/wire/record_codec.h"
#include "engine/common/wire/senders.h"
#include "engine/common/wire/stage_mark.h"
#include "tests/engine/common/wire/described.h"
#include "tests/fuzz/fuzz_target.h"
#include "tests/support/door_rig.h"

#include <cstddef>
#include <cstdint>
#include <utility>

namespace foreshard::fuzz {
namespace {

// Two bytes of type, then the payload.
Bytes opened(BytesView sealed)
{
    const Result<EnvelopeView> envelope = openEnvelope(sealed);
    FS_CHECK(envelope.ok());
    Bytes input;
    input += static_cast<char>(envelope->type & 0xFFU);
    input += static_cast<char>(envelope->type >> 8U);
    return input += envelope->payload;
}

Bytes sealedFrom(BytesView input)
{
    if (input.size() < 2) return {};
    const auto low = static_cast<unsigned char>(input[0]);
    const auto high = static_cast<unsigned char>(input[1]);
    return seal(static_cast<std::uint16_t>(low | (high << 8U)), input.substr(2));
}

void runEnvelope(BytesView input)
{
    const Result<EnvelopeView> raw = openEnvelope(input);
    if (raw.ok()) {
        FS_CHECK(raw->size <= input.size() && raw->payload.size() < raw->size);
        const Result<EnvelopeHead> head = peekEnvelope(input);
        FS_CHECK(head.ok() && head->type == raw->type && head->crc == raw->crc);
    }
    const Bytes sealed = sealedFrom(input);
    if (sealed.empty()) return;
    FS_CHECK(openEnvelope(sealed).ok());
    FS_CHECK(!openEnvelope(BytesView(sealed).substr(0, sealed.size() - 1)).ok());
}

// What one side understands, the other side understands in the same way.
template <class Decode, class Encode>
void checkStable(BytesView bytes, Decode decode, Encode encode)
{
    const auto first = decode(bytes);
    if (!first.ok()) return;
    const Bytes again = encode(*first);
    const auto second = decode(BytesView(again));
    FS_CHECK(second.ok());
    FS_CHECK(encode(*second) == again);
}

void runMessage(BytesView input)
{
    const auto decodeAny = [](BytesView bytes) { return decode(bytes); };
    const auto encodeAny = [](const Message& message) { return encode(message); };
    checkStable(input, decodeAny, encodeAny);
    checkStable(sealedFrom(input), decodeAny, encodeAny);
}

void walk(BytesView packed)
{
    RecordUnpacker records(packed);
    RecordView record;
    RecordPacker packer;
    while (records.next(record))
        packer.add(record);
    if (!records.status().ok()) return;
    const Bytes rows = packer.take();
    FS_CHECK(isColumnar(packed) || rows == packed);
    if (!isColumnar(packed)) return;
    // Columns have several encodings; encoding them again must keep the records.
    RecordColumns columns;
    FS_CHECK(decodeRecords(packed, columns).ok());
    const Bytes again = encodeRecords(columns);
    for (RecordUnpacker decoded(again); decoded.next(record);)
        packer.add(record);
    FS_CHECK(packer.take() == rows);
}

void runFrame(BytesView input)
{
    const Bytes sealed = sealedFrom(input);
    checkStable(sealed, decodeFrame, encodeFrame);
    const Result<Frame> frame = decodeFrame(sealed);
    // The header alone may be sound; the whole never without it.
    const bool headerSound = decodeFrameHeader(sealed).ok();
    FS_CHECK(headerSound || !frame.ok());
    if (frame.ok()) walk(frame->records);
}

void runDiskRecord(BytesView input)
{
    const Bytes sealed = sealedFrom(input);
    checkStable(sealed, decodeEntry, encodeEntry);
    checkStable(sealed, decodeCheckpointInfo, encodeCheckpointInfo);
    checkStable(sealed, decodeCheckpointData, encodeCheckpointData);
    checkStable(sealed, decodeControlEntry, encodeControlEntry);
    checkStable(sealed, decodeControlSnapshot, encodeControlSnapshot);
    checkStable(sealed, decodeSchema, encodeSchema);
}

template <std::size_t kIndex>
Bytes messageSeed()
{
    std::variant_alternative_t<kIndex, Message> message;
    test::Filler().fill(message);
    return opened(encode(message));
}

std::vector<Bytes> messageSeeds()
{
    return []<std::size_t... kIndex>(std::index_sequence<kIndex...>)
    {
        return std::vector<Bytes>{messageSeed<kIndex>()...};
    }
    (std::make_index_sequence<std::variant_size_v<Message>>{});
}

Bytes packedRecords()
{
    RecordPacker packer;
    packer.add({7, RecordKind::kData, RejectReason::kNone, 1'700'000'000'000, -2.5, "more values",
                "type", "key", "raw line\n"});
    packer.add({8, RecordKind::kRejected, RejectReason::kNotJson, 0, 0, {}, {}, {}, "{\n"});
    return packer.take();
}

Bytes packedColumns()
{
    const Bytes rows = packedRecords();
    RecordColumns columns;
    FS_CHECK(decodeRecords(rows, columns).ok());
    columns.setFields({2, 1});
    columns.numbers[1].set(0, 1.0 / 3);
    columns.texts[0].set(0, columns.raw[0].substr(4, 4));
    return encodeRecords(columns);
}

Bytes compressedFrame(const FrameHeader& header)
{
    const Bytes line(400, 'x');
    RecordView record;
    record.raw = line;
    RecordColumns columns;
    columns.append(record);
    const Bytes packed = encodeRecords(columns);
    UnsealedFrame frame(packed.size(), [&](char* to) { packed.copy(to, packed.size()); });
    frame.compress();
    return frame.sealCompressed(header);
}

std::vector<Bytes> frameSeeds()
{
    Frame frame;
    frame.header.shard = ShardId{3};
    frame.header.n = 9;
    frame.header.records = 2;
    frame.header.firstOffset = 7;
    frame.header.lastOffset = 8;
    frame.records = packedRecords();
    return {opened(encodeFrame(frame)), opened(encodeFrame({frame.header, packedColumns()})),
            opened(encodeFrame(Frame{})), opened(compressedFrame(frame.header))};
}

ControlSnapshot controlSnapshot()
{
    ControlSnapshot head;
    head.index = 9;
    head.wallMs = 5;
    head.fences = {{ShardId{1}, 2}};
    head.lastCheckpoint = CheckpointId{3};
    head.parts = 4;
    return head;
}

std::vector<Bytes> diskRecordSeeds()
{
    AssignmentEntry entry;
    CheckpointInfo info;
    StreamSchema schema;
    test::Filler().fill(entry);
    test::Filler().fill(info);
    test::Filler().fill(schema);
    const CheckpointData data{ShardId{2}, Epoch{3}, 4, CheckpointKind::kDelta, "state"};
    return {opened(encodeEntry(entry)),
            opened(encodeCheckpointInfo(info)),
            opened(encodeSchema(schema)),
            opened(encodeCheckpointData(data)),
            opened(encodeControlEntry({7, 1, 5, entry})),
            opened(encodeControlEntry({8, 1, 5, CheckpointListed{info}})),
            opened(encodeControlSnapshot(controlSnapshot()))};
}

// Whatever a node's machine sends, it is heard under no other name than a viewer's.
void runMachines(BytesView input)
{
    test::DoorRig rig;
    rig.greet("one");
    for (const char* sender : {"token", "one"}) {
        rig.comes(sender, sealedFrom(input));
        for (const test::DoorRig::Sent& sent : rig.sent) {
            const std::optional<PeerKey> key = provenKey(sent.from);
            FS_CHECK(sent.from == kMachinesDoor || sent.from == "agent/one"
                     || sent.from == "router/one"
                     || (key && key->role == PeerRole::kViewer && key->name == "one"));
        }
    }
    rig.comes("voter", sealedFrom(input));
    checkStable(sealedFrom(input), decodeMachineMessage, encodeMachineMessage);
}

std::vector<Bytes> machineSeeds()
{
    using test::DoorRig;
    const NodeLife life{DoorRig::kTerm, 1};
    const Roster roster = DoorRig::roster();
    Hello hello;
    hello.process = 1;
    hello.marks.resize(1);
    std::vector<Bytes> seeds;
    for (const MachineBody& body :
         std::vector<MachineBody>{hello, Welcome{{}, {}, 0, 1, life, {NodeJob{}}, {roster}},
                                  Carried{"node/0", "edge", life, encode(Applied{})},
                                  Carried{"peer:01", kOutsideDoor, {}, encode(Command{})},
                                  Carried{"raft/1", "raft/0", {}, encodeRaftMessage({})},
                                  RosterAsked{1, JoinAsked{roster.machines.back()}}})
        seeds.push_back(opened(encodeMachineMessage({kProtocol, DoorRig::kCluster, body})));
    return seeds;
}

Bytes sourceOfLinks()
{
    FrameHeader header;
    header.batch = 1;
    return encodeFrame({header, packedColumns()});
}

Result<Bytes> resolveLinks(Bytes envelope)
{
    const Bytes source = sourceOfLinks();
    return LinkedFrameReader().resolve(
        std::move(envelope), source.size(), [&source](std::uint64_t at, std::size_t length) {
            return Result<Bytes>(source.substr(std::min<std::size_t>(at, source.size()), length));
        });
}

void runLinkedFrame(BytesView input)
{
    const Bytes envelope = sealedFrom(input);
    const Result<Bytes> resolved = resolveLinks(envelope);
    if (resolved.ok() && *resolved != envelope)
        FS_CHECK(isStageFrame(decodeFrame(*resolved).value().records));
}

std::vector<Bytes> linkedFrameSeeds()
{
    const Bytes packed = packedColumns();
    RecordColumns records;
    FS_CHECK(decodeRecords(packed, records).ok());
    Frame frame;
    frame.header.batch = 1;
    appendNumber(frame.records, kStageMagic);
    appendNumber(frame.records, std::uint64_t{1});
    FrameLinker linker;
    const auto longest = std::ranges::max_element(records.raw, {}, &BytesView::size);
    for (int i = 0; i < 64; ++i) {
        linker.link(frame.records.size(), longest->size(),
                    static_cast<std::uint64_t>(longest - records.raw.begin()), 0);
        frame.records += *longest;
    }
    frame.records.append(kStageTailBytes, '\1');
    const Bytes plain = encodeFrame(frame);
    const Bytes linked = sealLinkedFrame(linker.finish(frame.records), frame.header, plain,
                                         sourceOfLinks().size());
    FS_CHECK(resolveLinks(linked).value() == plain);
    return {opened(linked)};
}

}  // namespace

std::vector<FuzzTarget> wireTargets()
{
    return {
        {"envelope", runEnvelope,
         [] {
             return std::vector<Bytes>{seal(5, "payload"), Bytes()};
         }},
        {"message", runMessage, messageSeeds},
        {"machines", runMachines, machineSeeds},
        {"frame", runFrame, frameSeeds},
        {"linked-frame", runLinkedFrame, linkedFrameSeeds},
        {"disk-record", runDiskRecord, diskRecordSeeds},
        {"records", walk,
         [] {
             return std::vector<Bytes>{packedRecords(), packedColumns()};
         }},
    };
}

}  // namespace foreshard::fuzz
