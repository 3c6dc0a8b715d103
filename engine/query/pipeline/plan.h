#pragma once
// The plan of a pipeline: sources, a graph of keyed stages, and outputs. Columns are referred to by
// position. A data directory stores its plan, so a later planner cannot change a running job.
#include "engine/query/pipeline/plan_steps.h"

namespace foreshard::sql {

struct SortKey {
    std::size_t column = 0;
    bool descending = false;
    bool nullsFirst = false;
};

// Made by operators/aggregate_calls.h. Arguments are columns: an input's steps compute them.
struct Aggregation {
    std::string function;
    ColumnList arguments = {};               // none: count(*)
    std::optional<std::size_t> filter = {};  // a boolean column
    bool distinct = false;
    DataType type = {};
    // Of a call that keeps all its values (operators/collected_values.h): a literal with the
    // fraction of a percentile, the separator of texts, or TRUE.
    std::optional<Scalar> collects = {};
    std::vector<SortKey> order = {};  // of those values; empty: by arrival
};

// Flags that run as SQL call `$sum` and `$avg`, which add a DOUBLE with a short decimal form as
// that decimal (model/decimal.h). Returns `sum` and `avg` for these, and other names unchanged.
inline std::string standardAggregate(const std::string& function)
{
    return function.starts_with('$') ? function.substr(1) : function;
}

// Emits its inputs, which all have the same columns.
struct PassOperator {};
// Emits the key, the start and end of the window if there is one, and the calls. A window is
// emitted once, when it closes; other groups retract their previous row.
struct GroupOperator {
    std::vector<Aggregation> calls = {};
    std::optional<WindowSpec> window = {};
    // Around a shuffle (operators/partial_groups.h): the operator emits partial rows, or its input
    // is the partial rows of rows with these columns.
    bool partial = false;
    std::optional<Fields> merges = {};
    // The only group has a row even while it is empty. The last column that the calls could refer
    // to is NULL in the rows of a seed input, which create the group without belonging to it.
    bool keepsEmpty = false;

    // The columns that the calls refer to.
    const Fields& argumentsIn(const Fields& input) const { return merges ? *merges : input; }
};
enum class JoinKind : std::uint8_t {
    kInner,
    kLeft,
    kRight,
    kFull,
    kSemi,
    kAnti
};
// Emits the columns of side 0 and then, except in semi and anti joins, those of side 1. The keys
// of both sides have the same types. A key with a NULL matches nothing.
struct JoinOperator {
    JoinKind kind = JoinKind::kInner;
    std::optional<Scalar> condition = {};  // on the combined row
    // Inclusive bounds of side 1's time minus side 0's, for inputs without retractions. With both
    // bounds the join never retracts: an unmatched row is emitted when it expires.
    std::optional<std::int64_t> lowerMs = {};
    std::optional<std::int64_t> upperMs = {};
    std::int64_t ttlMs = 0;  // rows are forgotten this long after their time; 0: never
    // A row of side 0 is emitted once, when the watermark has passed it, with the row of side 1
    // that has the latest time up to its own. Only inner and left joins.
    bool isTemporal = false;
    // Of side 1 of a temporal join: the column that UpsertOperator::emitsVersions appends.
    std::optional<std::size_t> deletedAt = {};
    // A temporal join whose side 0 retracts. The join keeps all rows and versions, emits a row at
    // once, and corrects the row when its version changes.
    bool corrects = false;
};
enum class RankKind : std::uint8_t {
    kRowNumber,
    kRank,
    kDenseRank
};
// Emits the first rows of each key. Equal rows keep the order of their arrival, unless the input
// retracts and there are sort keys.
struct TopOperator {
    RankKind kind = RankKind::kRowNumber;
    std::vector<SortKey> order;
    std::uint64_t limit = 1;
    bool emitsRank = false;    // appended as a BIGINT
    bool newestFirst = false;  // reverses the order of arrival
    // The time column is a window's end, and the same for all rows of a key. The key is emitted
    // once, when the watermark has passed that time. Otherwise displaced rows are retracted.
    bool perWindow = false;
};
// Appends the calls over each row and its predecessors. If the input has a time column, that is
// the first sort key, and rows are emitted once, when the watermark has passed them. Without sort
// keys, rows are emitted on arrival. Otherwise changed rows are retracted.
struct OverOperator {
    std::vector<SortKey> order;
    std::optional<std::uint64_t> preceding = {};  // rows; nothing: all
    bool withPeers = false;                       // later rows with equal sort keys count too
    std::vector<Aggregation> calls = {};
    // The frame begins at the rows whose only sort key, a 64-bit cell, is this far from the row's.
    std::optional<std::uint64_t> range = {};
};
// The rows of a Debezium table. The input is as change_rows.h says. The stage emits the table's
// columns and a text, which is NULL unless the row reports a change that cannot be applied.
struct ChangeTable {
    std::string name;
    ColumnList key = {};  // empty: equal rows are counted
    bool isSharded = false;
    bool hasOneSource = false;         // changes of a second database table are faults
    std::uint64_t deletedKeysMax = 0;  // that a bucket remembers, to detect repeated events
    // Of an insert-only table, whose stage never retracts: the columns that must not change.
    std::optional<ColumnList> fixedColumns = {};
};
// Keeps the newest row of each key and retracts the one that it replaces. A retraction deletes
// the key's row, whatever its other columns hold.
struct UpsertOperator {
    std::vector<std::string> placeholders = {};  // texts that stand for the stored value
    std::optional<ChangeTable> changes = {};
    // Emits every change instead of a frame's net changes. A TIMESTAMP follows the table's columns:
    // when the key was deleted, or NULL if the row is not a deletion.
    bool emitsVersions = false;
};
// Emits a row once the wall clock meets `begins`, and retracts it once the clock fails `lasts`.
// Both see the clock as a TIMESTAMP after the row's columns, and change their value at most once.
struct ClockOperator {
    std::optional<Scalar> begins = {};
    std::optional<Scalar> lasts = {};
    // In place of those: conditions of the same kind, whose current values are appended to each
    // row.
    std::vector<Scalar> tests = {};
};
// Appends the latest time that is late at the row's arrival.
struct WatermarkOperator {};
// Follows a lookup for rows that are retracted. The key is the row before the lookup, and a
// retraction gets the values that its insertion had.
struct RecallOperator {};
struct StarTable {
    ColumnList factKey;    // the columns of side 0 that must equal the table's key
    bool isOuter = false;  // a fact without a match gets NULLs
};
// Joins the facts of side 0, which never retract, with the table of each further side. Emits the
// columns of all sides. The key of side 0 is that for the divided table; see star_join.h.
struct StarJoinOperator {
    static constexpr std::size_t kTablesMax = 16;
    static constexpr std::uint32_t kBucketsMax = 16;
    std::vector<StarTable> tables = {};
    std::size_t divided = 0;  // index into `tables`
    std::uint32_t buckets = 1;
};
using Operator = std::variant<PassOperator, GroupOperator, JoinOperator, TopOperator, OverOperator,
                              UpsertOperator, ClockOperator, WatermarkOperator, RecallOperator,
                              StarJoinOperator>;

enum class Envelope : std::uint8_t {
    kNone,
    kDebezium,  // retracts `before` and inserts `after`
    kUpsert     // a tombstone is a retraction that has only the primary key
};

// How a changelog is read.
struct ChangeRules {
    static constexpr std::uint32_t kBucketsMax = 4096;
    std::string tables = {};                     // the option source_table
    std::vector<std::string> placeholders = {};  // of an unchanged value; the shortest is first
    std::vector<std::uint8_t> timeDigits = {};   // by column: its declared precision, or 0
    // Above 0, the table's last columns are those of change_rows.h, and it feeds a ChangeTable.
    std::uint32_t buckets = 0;
    bool hasClock = false;  // the database's heartbeats set the stream time, and rows do not
    bool isInsertOnly = false;
};

struct SourceTable {
    std::string name;
    Options options;
    Fields columns;            // only those that the job uses; a name may be a JSON path
    ColumnList required = {};  // NOT NULL
    ColumnList primaryKey = {};
    std::optional<std::size_t> timeColumn = {};
    Envelope envelope = Envelope::kNone;
    // Plans before version 4 have neither, and keep their rules, so that a replay is exact.
    std::optional<ChangeRules> rules = {};
    bool readsConnectJson = false;  // a record may be a `payload` with its `schema`
    // In place of timeColumn, for a computed time and for a changelog.
    std::optional<Scalar> time = {};
    ColumnList metadata = {};    // fields of the message or of the event, and not of the row
    bool isInferred = false;     // a value that its column's type would change is rejected
    std::uint64_t bytes = 0;     // the size by which joins were planned; 0: none
    bool skipsRejected = false;  // the option on_error = 'skip'
    bool readsAsInsert = false;  // a text has the value that INSERT gives it, or is rejected
};

enum class Clock : std::uint8_t {
    kEvent,
    kArrival,
    kWall  // as kArrival, but the end of the input does not advance it
};

// Rows on their way into a stage. The edge runs the steps and routes their result by the key.
struct StageInput {
    bool fromSource = false;
    std::size_t from = 0;  // index into Plan::sources or Plan::stages
    std::vector<Step> steps = {};
    Fields columns = {};  // after the steps
    // Empty: all rows have one key. A PassOperator instead spreads them over its shards.
    ColumnList key = {};
    std::optional<std::size_t> timeColumn = {};
    // The input's watermark is this much below that of `from`: the stream time of a source, or the
    // watermark up to which a stage has emitted everything. No row that is on time is earlier.
    std::int64_t delayMs = 0;
    Clock clock = Clock::kEvent;  // otherwise the edge's clock replaces the watermark of `from`
    bool retracts = false;
    std::uint8_t side = 0;  // of a join. Inputs of one side are a union: same columns, key and time
    // In place of a table's rows, the steps get one row without columns for each block of records.
    bool isSeed = false;
    bool isPortioned = false;  // the edge cuts frames for each portion of rows that the steps make
};

// A stage feeds either later stages or one output.
struct Stage {
    std::string name;     // short and unique
    std::string summary;  // one line for people
    std::vector<StageInput> inputs;
    Operator operation;
    Fields emitted;           // by the operator
    std::vector<Step> steps;  // the node runs them on the emitted rows
    Fields columns;           // after the steps
    bool retracts = false;
    std::optional<std::size_t> output = {};  // index into Plan::outputs
    // Each row goes to the partition that owns the hash of these columns.
    std::optional<ColumnList> shuffle = {};
    // The operator forgets a key that had no row for this long, by the wall clock. 0: never.
    std::int64_t ttlMs = 0;
    // The stage has the state and the outputs per frame of plan version 7; see FORMAT.md.
    bool isRevised = false;
    std::string reason = {};  // why the stage differs from the written query; empty: it does not
    bool broadcasts = false;  // with a shuffle without columns: every partition gets each row
};

struct Output {
    std::string name;
    Fields columns;
    // May be empty. Rows with an equal primary key come from the same key of the stage, and the
    // old one is retracted before the new one is inserted.
    ColumnList primaryKey = {};
    bool retracts = false;
    bool materialized = false;        // a view: its stage keeps the rows for `foreshard results`
    Options options = {};             // of a sink table
    std::vector<SortKey> order = {};  // in which a view is shown
    bool isConsistent = false;        // changes are released by rounds: docs/internals/rounds.md
    bool isGathered = false;          // its stage runs in partition 0, so a commit has all its rows
};
// False for a blackhole table, whose rows are never sent.
bool goesToSink(const Output& output);

// Of SET dialect.
enum class SqlDialect : std::uint8_t {
    kFlink,
    kPostgres
};

// Of SET on_error: what a rejected row or a failed value does to the outputs that it affects.
enum class OnError : std::uint8_t {
    kSkip,  // the row is left out, or the value is NULL
    kFail,
    kSkipRejected  // only failed values are errors, because the job has a limit of rejected rows
};

struct Plan {
    static constexpr std::size_t kStagesMax = 512;
    std::string text;  // the SQL
    std::vector<SourceTable> sources;
    std::vector<Stage> stages;  // each after those that feed it
    std::vector<Output> outputs;
    // Once the clocks are this far past the last row, every window has closed. 0: no stage has one.
    std::int64_t reachMs = 0;
    SqlDialect dialect = SqlDialect::kFlink;
    OnError onError = OnError::kSkip;

    bool failsOnErrors() const { return onError != OnError::kSkip; }
};

}  // namespace foreshard::sql
