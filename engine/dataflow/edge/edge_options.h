#pragma once
// What an edge is told at its start.
#include "engine/common/base/partition_share.h"
#include "engine/common/model/row_limit.h"
#include "engine/storage/box/box_store.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/job/table_time.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace foreshard {

class ParcelCopy;

class BoxReplica;
class BrokerLogs;
struct BrokerBudget;
class Source;
class SourcePause;
class Workers;
struct SourceDoors;
namespace sql {
class LookupTable;
struct LookupStep;
}  // namespace sql

struct EdgeOptions {
    std::string dataDirectory;
    StreamSchema schema;
    double ratePerSecond = 0;               // 0: as fast as the boxes take it
    bool finishAtEnd = false;               // the end of the source is the end of the stream
    bool keepOpen = false;                  // the end of the stream does not close windows
    std::vector<std::int64_t> idleMs = {};  // see TimeRules
    bool feedsPredictor = false;            // so even an idle partition reports at the usual period
    bool slowsWhenIdle = false;             // once the predictor has seen a long silence
    BoxStore::Options boxes;                // `directory` is set by the edge
    std::uint64_t batchBytes = 1U << 20U;   // of input, about, in one batch over all boxes
    std::uint64_t frameBytes = 64U << 10U;  // of packed records; one frame holds little more
    std::uint64_t backlogBytesMax = 128ULL
                                    << 20U;  // durable but not yet applied; the source waits beyond
    std::uint64_t lowSpaceBytes = 0;         // the source waits while fewer are free on the disk
    // While so many batches wait for the disk, the disk is the bottleneck, and workers compress new
    // frames. 0: always.
    std::uint64_t compressFromBatches = 3;
    // Stage frames refer to the texts of their source records: wire/linked_frame.h. Not with a
    // second copy.
    bool linksFrames = false;
    // Makes the workers that parse and cut blocks. Empty: they are tasks of the edge's strand.
    std::function<std::unique_ptr<Workers>(Env&)> makeWorkers = {};
    // Puts something between the source and the edge; may be empty.
    std::function<std::unique_ptr<Source>(std::unique_ptr<Source>)> wrapSource = {};
    std::shared_ptr<SourceDoors> doors = {};  // may be empty
    // The second copy (box_replica.h), which has all that the boxes have; may be empty.
    std::shared_ptr<BoxReplica> replica = {};
    // Opens the lookup tables of a pipeline (sql::OpenLookup); may be empty.
    std::function<Result<std::shared_ptr<sql::LookupTable>>(const sql::LookupStep&)> openLookup =
        {};
    bool hasSinks = false;
    RowLimit rejectLimit = {};  // the source is not read while more rows have been rejected
    bool skipsBadChanges = false;  // that a changelog table cannot apply
    // Of a partitioned job.
    PartitionShare partition = {};
    std::shared_ptr<BrokerLogs> logs = {};
    std::shared_ptr<ParcelCopy> parcelCopy = {};  // see ShuffleLink
    std::shared_ptr<const BrokerBudget> budget = {};  // null: the default
    std::shared_ptr<SourcePause> pause = {};          // for savepoints; may be empty
    // The coordinator's last TableUpdate::times. Called on any thread.
    std::function<std::vector<TableTime>()> clusterTimes = [] { return std::vector<TableTime>(); };
    // A restore may have given up frames, so a shard may not repeat all of its earlier outputs.
    bool skipsLostInput = false;
    // The longest that a row of a pipeline waits to share a batch; see BatchPace. 0: no wait.
    Nanos latencyBudget{0};
    // Called on the edge's strand before the first record is read. An error ends the start.
    std::function<Status(const BoxEnds&)> opened = {};
};

}  // namespace foreshard
