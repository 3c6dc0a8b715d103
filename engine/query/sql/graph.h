#pragma once
// The logical plan: a graph of relational operations. The binder builds it, the passes at the end
// of this file refine it, and buildStages() turns it into a Plan.
#include "engine/query/sql/binding/terms.h"
#include "engine/query/sql/problem.h"

#include <deque>

namespace foreshard::sql::planner {

// What is known of a time column, relative to the source or stage that its rows last came from.
struct TimeTrait {
    Clock clock = Clock::kEvent;
    std::int64_t delayMs = 0;  // no row on time is further below the watermark
    std::int64_t lagMs = 0;    // the watermark is at most this far behind the clock
    std::int64_t aheadMs = 0;  // no value is further ahead of the clock at the last source row
    // The columns of one family differ only by their offsets.
    std::size_t family = 0;
    std::int64_t offsetMs = 0;
    bool isWindowBound = false;
    bool isEventTime = false;  // it derives from a WATERMARK column
};

struct Traits {
    bool retracts = false;
    std::map<ColumnId, TimeTrait> times = {};  // empty if it retracts
    std::vector<ColumnSet> keys = {};          // each meets the rules of Output::primaryKey
    ColumnSet notNull = {};
    bool forgets = false;  // a row may replace another of its key without retracting it

    bool hasKeyWithin(const ColumnSet& columns) const;
    bool isNeverNull(const Scalar& value) const
    {
        return isColumn(value) ? notNull.contains(idOf(value))
                               : isConstantOf(value, value.type.kind);
    }
};

struct BoundOrder {
    Scalar value;
    bool descending = false;
    bool nullsFirst = false;
    friend bool operator==(const BoundOrder&, const BoundOrder&) = default;
};

struct BoundCall {
    std::string function;
    Scalars arguments = {};
    std::optional<Scalar> filter = {};
    bool distinct = false;
    ColumnId result = 0;
    TextPosition at = {};
    std::optional<Scalar> collects = {};  // these two as in Aggregation
    std::vector<BoundOrder> order = {};

    // The arguments, the filter and the sort keys.
    Scalars expressions() const;
    // Whether both compute the same result.
    bool isLike(const BoundCall& other) const;
};

// The window of OVER.
struct Frame {
    Scalars partition = {};
    std::vector<BoundOrder> order = {};
    std::optional<std::uint64_t> preceding = {};
    bool withPeers = false;
    std::optional<std::uint64_t> range = {};  // as in OverOperator
    friend bool operator==(const Frame&, const Frame&) = default;
};

struct ScanNode {
    SourceTable table;  // with all its stored columns
    ColumnList columns;
    std::int64_t delayMs = 0;
    std::optional<ColumnId> time = {};        // of WATERMARK
    std::optional<Scalar> computedTime = {};  // its value, unless it is stored
    // Of a changelog with a time: see UpsertOperator::emitsVersions.
    std::optional<ColumnId> deletedAt = {};
    bool isVersioned = false;  // a temporal join reads it
    bool isTimed = false;      // the job uses its time; set by markNeededColumns()

    bool isInsertOnly() const { return table.rules && table.rules->isInsertOnly; }
    bool retracts() const { return table.envelope != Envelope::kNone && !isInsertOnly(); }
};
// One row without columns.
struct UnitNode {};
struct FilterNode {
    Scalars conjuncts;
};
struct ProjectNode {
    Definitions values;
    bool hidesInput = false;  // otherwise the values are appended
};
// Its inputs define the same columns.
struct UnionNode {};
struct UnnestNode {
    Scalar array;
    bool outer = false;
    ColumnList added = {};  // the element, and its number if that was asked for
};
struct WindowNode {
    ColumnId time = 0;
    WindowSpec spec = {};
    ColumnList bounds = {};  // window_start, window_end, window_time
    std::optional<Scalars> partition = {};
};
struct ArrivalNode {
    ColumnId column = 0;
};
// Filters by conditions on now(), or appends their values.
struct ClockNode {
    ColumnId clock = 0;  // stands for now() in the conditions, and is not a column of any rows
    Scalars begins = {};
    Scalars lasts = {};
    Definitions tests = {};
};
struct WatermarkNode {
    ColumnId time = 0;
    ColumnId added = 0;
};
struct LookupNode {
    LookupStep step;  // without columns and condition; its key columns are ColumnIds
    ColumnList columns;
    Scalars conjuncts = {};
    std::optional<ColumnId> matchNumber = {};  // if the rows are retracted
};
// The right side of a temporal join.
struct Versions {
    ColumnSet key = {};  // empty: the columns that the join compares for equality
    // Of a changelog, which has no time column for any other use.
    std::optional<ColumnId> deletedAt = {};
    std::int64_t delayMs = 0;
};
struct JoinNode {
    JoinOperator join = {};
    Scalars conjuncts = {};  // after chooseOperators(), those that are neither keys nor time bounds
    std::array<Scalars, 2> keys = {};
    std::array<std::optional<ColumnId>, 2> times = {};
    // An anti join that only looks for NULL among these is omitted if none can be NULL.
    std::array<Scalars, 2> nullTested = {};
    std::optional<Versions> versions = {};
};
struct GroupNode {
    Definitions keys;
    std::vector<BoundCall> calls = {};
    std::optional<WindowNode> window = {};
    bool keepsEmpty = false;  // as in GroupOperator
};
struct OverNode {
    Frame frame;
    std::vector<BoundCall> calls;
    std::optional<ColumnId> time = {};
};
struct TopNode {
    Frame frame;
    TopOperator top;
    ColumnId rank = 0;
    std::optional<ColumnId> time = {};
};
struct UpsertNode {
    Scalars key;
    bool isApplied = false;  // by the stage that follows the scan of a Debezium table
    std::vector<std::string> placeholders = {};
    std::string table = {};
    bool ofView = false;  // its input is a query, and not a table
};
using Operation = std::variant<ScanNode, UnitNode, FilterNode, ProjectNode, UnionNode, UnnestNode,
                               WindowNode, ArrivalNode, LookupNode, JoinNode, GroupNode, OverNode,
                               TopNode, UpsertNode, ClockNode, WatermarkNode>;

// Visits the expressions that the binder gives an operation.
void forEachExpression(Operation& operation, const std::function<void(Scalar&)>& visit);

struct Node {
    Operation operation;
    std::vector<Node*> inputs;
    TextPosition at;
    std::int64_t ttlMs = 0;  // SET state_ttl
    ColumnSet columns = {};
    std::size_t consumers = 0;       // set by Graph::sorted()
    ColumnSet filteredNotNull = {};  // by conditions that pushFilters() moved below this node
    Traits traits = {};              // set by chooseOperators()
    ColumnSet needed = {};           // set by markNeededColumns()
    std::size_t depth = 0;           // as bound
    std::string reason = {};         // as in Stage
};

// Of the table whose rows reach `node` through first inputs alone; null if there is none.
ScanNode* scanBelow(Node* node);

struct ClockUse {
    std::int64_t reachMs = 0;  // as in Plan
    bool eventTime = false;
};

struct Root {
    Output output;  // with the declared primary key
    Node* node = nullptr;
    ColumnList columns;
    TextPosition at;
    std::int64_t ttlMs = 0;
};

class Graph {
public:
    struct Copies {
        Node* node = nullptr;
        Scalar number;  // of a row's copy, from 1
    };

    Node* add(Operation operation, std::vector<Node*> inputs, TextPosition at);
    // These two return `input` if there is nothing to do.
    Node* filter(Node* input, Scalars conjuncts);
    Node* extend(Node* input, Definitions values);
    Node* unit(TextPosition at);
    // Repeats each row for the elements of an array, or a number of times.
    Copies repeat(Node* input, Scalar array);
    Copies repeat(Node* input, std::size_t times);
    // The nodes that the roots use, each after its inputs.
    std::vector<Node*> sorted();
    Status checkSize(TextPosition at) const;
    Graph copy() const;

    ColumnId addColumn(Field field);
    // The column that has this value. A new one is added to `definitions`.
    ColumnId columnFor(const Scalar& value, const std::string& name, Definitions& definitions);
    void rename(ColumnId id, const std::string& name) { fields_[id].name = name; }
    const Field& field(ColumnId id) const { return fields_[id]; }
    Scalar column(ColumnId id) const { return Scalar::column(id, fields_[id].type); }
    // A short name for a computed column.
    std::string describe(const Scalar& value) const;

    std::vector<Root> roots;
    std::int64_t ttlMs = 0;  // of the nodes that are added

private:
    std::deque<Node> nodes_;
    Node* unit_ = nullptr;
    Fields fields_;
    std::size_t depth_ = 0;
};

// Moves conditions towards the sources and into joins, and turns a limit on a rank into a top-N.
void pushFilters(Graph& graph);
// Avoids joins without a key. Comes after pushFilters().
void orderJoins(Graph& graph);
// Orders inner joins so that they store fewer rows. Needs SourceTable::bytes, or primary keys.
void orderJoinsByCost(Graph& graph);
// Computes equal joins, and other equal operations with state, only once.
void shareSubplans(Graph& graph);
// Derives the traits of each node, and from them how the node runs.
Result<ClockUse> chooseOperators(Graph& graph);
// `timed`: sources keep their time columns.
void markNeededColumns(Graph& graph, bool timed);
Result<Plan> buildStages(Graph& graph, std::int64_t reachMs);

}  // namespace foreshard::sql::planner
