#pragma once
// Questions about the rows in the buffer boxes, and their answers. A trace is a chain of them: each
// answer has one step of the path, and the questions that lead to its neighbours. Values only.
#include "engine/common/base/ids.h"
#include "engine/common/base/time.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/scaling/partition_snapshot.h"

#include <string>
#include <vector>

namespace foreshard {

enum class InquiryKind : std::uint8_t {
    kKey,       // the newest row with the key `text`
    kOffset,    // the record at origins[0], and where it went
    kResult,    // a cause of the row `values` of the view `text`
    kSource,    // the record at origins[0]
    kCause,     // a cause of the row `values` in this input of `stage`
    kEffect,    // that row itself, and where it went
    kRejected,  // the newest rejected records of the table `text`, or of all
    kLate,      // the newest such rows of `stage`
    kWaiting
};
template <>
inline constexpr std::array kNames<InquiryKind> = {
    "key", "offset", "result", "source", "cause", "effect", "rejected", "late", "waiting"};

struct Inquiry {
    InquiryKind kind = InquiryKind::kKey;
    std::string text = {};
    std::uint32_t stage = 0;
    std::uint32_t input = 0;
    std::vector<std::string> values = {};    // by column, as JSON; empty: unknown
    std::vector<Offset> origins = {};        // the row has one of these; none: any
    std::uint64_t batch = 0;                 // that has the row; 0: any
    std::uint32_t partition = kNoPartition;  // to ask; kNoPartition: all
    std::uint32_t partitions = 0;            // of the cluster; 0: the job is not partitioned
    bool usesLog = false;                    // search the partition log instead of the boxes

    bool listsRows() const { return kind >= InquiryKind::kRejected; }
};

enum class RowFate : std::uint8_t {
    kPassed,
    kWaiting,
    kLate,
    kFiltered,
    kRejected,
    kNoPartner,
    kNotArrived,  // in this stage
    kNotRetained
};
template <>
inline constexpr std::array kNames<RowFate> = {"passed",      "waiting",     "late",
                                               "filtered",    "rejected",    "no partner",
                                               "not arrived", "not retained"};

struct TraceStep {
    std::uint32_t stage = 0;  // 0: a source record
    RowFate fate = RowFate::kPassed;
    std::string table = {};
    std::string place = {};              // in the source: "orders/3 offset 17", "line 12"
    std::vector<std::string> rows = {};  // as text; two for the sides of a join
    std::string output = {};       // of the last stage: the values that the row gives its result
    std::uint64_t alike = 0;       // rows of the stage that have the key or feed the result
    std::int64_t dueMs = kNoTime;  // the watermark that a waiting row needs
    Offset offset = 0;
    std::uint32_t partition = kNoPartition;
    ShardId shard = kNoShard;
    BoxId box = {};
    FrameNo frame = 0;
    CheckpointId checkpoint = {};  // the oldest retained one that covers the frame; 0: none
    WallMillis wallMs = 0;
    bool isFromLog = false;
    std::vector<std::uint32_t> inputs = {};  // indexes of steps
};

struct ListedRow {
    std::string text;
    std::string place = {};  // of a source record
    std::string reason = {};
    std::int64_t timeMs = kNoTime;
    std::int64_t watermarkMs = kNoTime;  // at a late row's arrival, or awaited by a waiting one
};

struct Findings {
    static constexpr std::size_t kRowsMax = 100;

    std::vector<TraceStep> steps = {};
    std::vector<Inquiry> leads = {};
    std::uint64_t rank = 0;  // among the answers of all partitions, the highest is followed
    std::vector<ListedRow> rows = {};
    std::int64_t lateByMs = 0;  // the farthest that a late row was behind the watermark
    bool hasLog = false;        // the partition log may have older rows
    std::vector<std::string> notes = {};
};

}  // namespace foreshard
