#pragma once
// Model values to sealed envelopes and back. All functions are pure and may run on any thread.
// Encoding cannot fail. Decoding takes the envelope at the front of `envelope` (which may be longer
// and at any alignment) and returns kGap when it is cut short, kCorrupt when it is damaged or holds
// a value out of range, kUnsupported when its type is not the one asked for or is unknown.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/control_entry.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/model/message.h"
#include "engine/common/model/raft.h"
#include "engine/common/model/rows/record.h"

#include <cstdint>

namespace foreshard {

// Numbers are for ever: one that was used is never given to something else.
enum class WireType : std::uint16_t {
    kSubscribe = 1,
    kApplied = 2,
    kRouteTable = 3,
    kTruncate = 4,
    kEdgeReport = 5,
    kAssign = 6,
    kRevoke = 8,
    kSetInterval = 9,
    kCheckpointNow = 10,
    kCheckpointAnswer = 11,
    kCheckpointDone = 12,
    kRecovered = 14,
    kNodeReport = 15,
    kPredictRequest = 16,
    kPredictReply = 17,
    kLocateRequest = 18,
    kLocateReply = 19,
    kCommand = 20,
    kCommandReply = 21,
    kClusterSnapshot = 22,
    kStop = 23,
    kSubscribed = 24,
    kOutputBatch = 30,
    kOutputTaken = 31,
    kSinkAsk = 32,
    kSinkStatus = 33,
    kOutputRound = 34,
    kPoisoned = 40,
    kQuarantined = 41,
    kRetain = 50,
    kRetained = 51,
    kHoldFrames = 52,
    kRestoreFailed = 60,
    kScrubRequest = 61,
    kScrubReply = 62,
    kRecordCosts = 70,
    kProduce = 80,
    kProduced = 81,
    kSnapshotChange = 82,
    kCapacityRequest = 83,
    kCapacityReply = 84,
    kRaftMessage = 90,
    kMachineMessage = 91,
    kPartitionMessage = 95,
    // Disk records.
    kFrame = 100,
    kAssignmentEntry = 101,
    kCheckpointInfo = 102,
    kStreamSchema = 103,
    kCheckpointData = 104,
    kControlEntry = 105,
    kControlSnapshot = 106,
    kColumnFrame = 107,      // a frame of format 3; column_frame.h
    kCompressedFrame = 108,  // the same with compressed records; only in buffer boxes
    kSinkProgress = 110,
    kSinkBinding = 111,
    kDeadLetter = 120,
    kSuspectList = 121,
    kCapacityState = 125,
    kRaftVote = 130,
    kRaftEntry = 131,
    kRaftBase = 132,
    kRoster = 140,
    kPartitionTable = 145,
    // Payloads that another folder packs itself; 200 to 299 are kept for them.
    kSegmentIndex = 200,   // engine/storage/correlation/FORMAT.md
    kSegmentHeader = 201,  // engine/storage/journal/FORMAT.md
    kSegmentMark = 202,    // engine/storage/journal/FORMAT.md
    kCleanSeal = 203,      // engine/storage/journal/FORMAT.md
    kReplicaMark = 210,    // engine/cluster/replica/FORMAT.md
    kTailRecord = 215,     // engine/cluster/partition/repair/FORMAT.md
    kSegmentSummary = 230,  // engine/storage/correlation/FORMAT.md
};

Bytes encode(const Message& message);
Result<Message> decode(BytesView envelope);

constexpr bool isFrameType(std::uint16_t type)
{
    return type == static_cast<std::uint16_t>(WireType::kFrame)
           || type == static_cast<std::uint16_t>(WireType::kColumnFrame)
           || type == static_cast<std::uint16_t>(WireType::kCompressedFrame);
}

// The format of the records decides which type is written; decoding takes all frame types.
Bytes encodeFrame(const Frame& frame);
Result<Frame> decodeFrame(BytesView envelope);
// The same without a copy of the records, unless they are compressed.
Result<SharedFrame> openFrame(SharedBytes envelope);
// The header alone; the records are checked with the rest but not copied.
Result<FrameHeader> decodeFrameHeader(BytesView envelope);

Bytes encodeEntry(const AssignmentEntry& entry);
Result<AssignmentEntry> decodeEntry(BytesView envelope);

Bytes encodeControlEntry(const ControlEntry& entry);
Result<ControlEntry> decodeControlEntry(BytesView envelope);

Bytes encodeControlSnapshot(const ControlSnapshot& snapshot);
Result<ControlSnapshot> decodeControlSnapshot(BytesView envelope);

Bytes encodeCheckpointInfo(const CheckpointInfo& info);
Result<CheckpointInfo> decodeCheckpointInfo(BytesView envelope);

Bytes encodeCheckpointData(const CheckpointData& data);
Result<CheckpointData> decodeCheckpointData(BytesView envelope);

Bytes encodeDeadLetter(const DeadLetter& letter);
Result<DeadLetter> decodeDeadLetter(BytesView envelope);

Bytes encodeSuspects(const SuspectList& list);
Result<SuspectList> decodeSuspects(BytesView envelope);

Bytes encodeCapacityState(const CapacityState& state);
Result<CapacityState> decodeCapacityState(BytesView envelope);

Bytes encodeSchema(const StreamSchema& schema);
Result<StreamSchema> decodeSchema(BytesView envelope);

Bytes encodeSinkProgress(const SinkProgress& progress);
Result<SinkProgress> decodeSinkProgress(BytesView envelope);

Bytes encodeSinkBinding(const SinkBinding& binding);
Result<SinkBinding> decodeSinkBinding(BytesView envelope);

Bytes encodeRaftMessage(const RaftMessage& message);
Result<RaftMessage> decodeRaftMessage(BytesView envelope);

Bytes encodeRaftVote(const RaftVote& vote);
Result<RaftVote> decodeRaftVote(BytesView envelope);

Bytes encodeRaftEntry(const RaftEntry& entry);
Result<RaftEntry> decodeRaftEntry(BytesView envelope);

Bytes encodeRaftBase(const RaftBase& base);
Result<RaftBase> decodeRaftBase(BytesView envelope);

}  // namespace foreshard
