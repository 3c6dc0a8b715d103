#pragma once
// What an operator puts out, and the words with which nodes hand it to a sink. An output is
// (shard, n, i): the i-th row of the shard's frame n. Rows are a deterministic function of the
// frames, so whoever makes them again makes the same bytes, and a sink can drop repeats by number.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/rows/cell.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

enum class SinkMode : std::uint8_t {
    kCommitted = 0,  // an output leaves when its frame can no longer be lost
    kImmediate = 1   // as soon as its frame is applied
};
template <>
inline constexpr std::array kNames<SinkMode> = {"committed", "immediate"};
enum class SinkFormat : std::uint8_t {
    kJsonl = 0,
    kCsv = 1,
    // Without the fields that identify and check a row.
    kPlainJsonl = 2,
    kPlainCsv = 3
};
template <>
inline constexpr std::array kNames<SinkFormat> = {"jsonl", "csv", "plain jsonl", "plain csv"};
constexpr bool isCsv(SinkFormat format)
{
    return format == SinkFormat::kCsv || format == SinkFormat::kPlainCsv;
}
constexpr bool isPlain(SinkFormat format) { return format >= SinkFormat::kPlainJsonl; }

// What an operator put out when it had one record of a key.
struct OutputRow {
    Offset offset = 0;  // of the record
    BytesView key;
    std::vector<Cell> cells;  // as many as the operator has columns
};

// node -> sink: the rows of one frame. Frames without rows are never sent; `previous` is the last
// one before `n` that had some (0: none), so a sink knows whether it has all before this.
struct OutputBatch : Tenure {
    NodeId node;
    std::uint64_t stream = 0;  // of the data directory; a sink takes one stream only
    FrameNo n = 0;
    FrameNo previous = 0;
    FrameNo floor = 0;  // nothing up to here can be sent again: the sink has confirmed it
    std::uint32_t rows = 0;
    Bytes packed;         // wire/output_codec.h
    std::string columns;  // the names of the cells, one a line
    std::uint32_t roundStage = 0;  // not 0: the rows wait for an OutputRound of this stage
};
// sink -> node: everything of the shard up to n is durable. A failure is final for the sender.
struct OutputTaken : Tenure {
    NodeId node;
    FrameNo n = 0;
    std::optional<Error> failure;
    // The sink has the outputs up to here in memory. They do not count against the sender's limits.
    FrameNo heldN = 0;
};
struct RoundEnd {
    ShardId shard;
    FrameNo n = 0;        // the shard's last frame in the round
    FrameNo neededN = 0;  // with the outputs of this or a later frame, the sink has all up to n
    friend bool operator==(const RoundEnd&, const RoundEnd&) = default;
};
// edge -> sink: the outputs of a stage up to these frames are committed together.
struct OutputRound {
    std::uint32_t stage = 0;
    std::vector<RoundEnd> ends = {};
    bool isApplied = false;  // false: the next round will reach at least these frames
    friend bool operator==(const OutputRound&, const OutputRound&) = default;
};
// control -> sink, now and then: how are you?
struct SinkAsk {};
struct SinkStatus {
    std::uint64_t stream = 0;  // 0: it has none yet
    std::uint64_t rows = 0;    // durable, since the sink was started
    std::uint64_t bytes = 0;   // in its file
    std::string problem;       // not empty: it takes nothing for now, and why
    bool isSlow = false;       // the problem is a write that takes long
};

// How far a sink file has come, as its progress file says: FORMAT.md of engine/connectors/sink.
struct SinkShard {
    ShardId shard;
    Epoch epoch;  // newest heard of
    FrameNo n = 0;
    friend bool operator==(const SinkShard&, const SinkShard&) = default;
};
struct SinkProgress {
    std::uint64_t stream = 0;
    SinkFormat format = SinkFormat::kJsonl;
    std::uint64_t bytes = 0;    // durable bytes of the file that this speaks of
    std::uint32_t tailCrc = 0;  // of the last bytes before that position
    bool cut = false;           // what lies behind was not made durable: cut it off unread
    Bytes tail = {};            // not empty: this belongs behind, whatever lies there
    std::vector<SinkShard> shards;
    std::string columns = {};     // of the rows, one a line; known with the stream
    std::uint64_t rotations = 0;  // files that were closed before this one
    std::int64_t begunMs = 0;     // wall clock at its first row; 0: not known
};

// The end of a shard's frames in the buffer boxes when an edge starts. A sink or a node that is
// further has seen frames that were lost, and whose numbers the edge will use again.
struct BoxEnd {
    ShardId shard;
    FrameNo n = 0;
    Epoch epoch;          // in which frame n was cut; 0: unknown
    FrameNo outputN = 0;  // the newest frame whose outputs the next stage has
};
using BoxEnds = std::vector<BoxEnd>;

// Which sink a data directory belongs to.
struct SinkBinding {
    std::string uri;  // without the mode and any password; a path is absolute
    SinkMode mode = SinkMode::kCommitted;
    std::uint64_t stream = 0;
};

}  // namespace foreshard
