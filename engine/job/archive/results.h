#pragma once
// What a data directory has made of its stream: per shard a checkpoint plus the replay of its box
// behind it. The same answer whether the engine ended well or was killed.
#include "engine/common/base/work_count.h"
#include "engine/common/env/env.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/record.h"
#include "engine/query/compiled/compiled_job.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// The results of one operator, sorted by key in byte order, and the rows of a key by time; a top
// list by rank. A pipeline's view is sorted by all its columns. Borrows its job.
class ResultTable {
public:
    // See CompiledJob::readResult().
    ResultTable(const CompiledJob& job, ShardStates shards, std::size_t index = 0,
                std::int64_t streamTimeMs = kNoTime);
    // Borrows `result`.
    ResultTable(const JobResult& result, ResultContent content);

    // "key", or the fields of a key that has several; then columns(). A view has no key.
    const std::vector<std::string>& header() const { return header_; }
    const std::vector<std::string>& columns() const { return result_->columns; }
    bool isView() const { return result_->view != nullptr; }
    const sql::Output& view() const { return *result_->view; }  // REQUIRES: isView()
    sql::SqlDialect dialect() const { return result_->dialect; }
    const std::string& timeZone() const { return result_->timeZone; }
    std::size_t size() const { return content_.rows.size(); }
    // Of a view: a binary sort key.
    BytesView key(std::size_t row) const { return content_.rows[row].key; }
    // Of columns(). Texts live as long as the table.
    void cells(std::size_t row, std::vector<Cell>& out) const;
    // A row as header() names it.
    struct Line {
        std::vector<Cell> cells;
        std::vector<std::string> keyParts;  // that the first cells point to
    };
    void line(std::size_t row, Line& out) const;
    // From now on the table has these rows, in this order. REQUIRES: each is below size().
    void choose(const std::vector<std::size_t>& rows);
    // Copies the rows of a table of the same operator, and adds its figures. REQUIRES: this table
    // was created without states.
    void append(const ResultTable& other);
    void sortByKey();
    void keepKey(BytesView key);
    // Reduces the rows to the top list, if the operator has one. REQUIRES: sorted by key.
    void keepTop();
    // Of a view. A table that is in error has no rows.
    sql::OutputHealth& health() { return content_.health; }
    const sql::OutputHealth& health() const { return content_.health; }
    // Of all operators of the stream.
    const std::vector<OperatorSnapshot>& operators() const { return content_.operators; }

private:
    const JobResult* result_;
    ResultContent content_;
    std::vector<std::string> header_;
};

// "count desc", "key", "max(price)": a column as the header names it, lowest first unless `desc`
// follows. What is missing comes last either way. kInvalid names the columns that there are.
struct ResultOrder {
    std::size_t column = 0;  // of the header
    bool descending = false;
};
Result<ResultOrder> parseOrder(const std::string& text, const std::vector<std::string>& header);
// The first `most` rows in that order; rows that are equal keep their order.
void arrange(ResultTable& table, const ResultOrder& order, std::size_t most);

// Leaves the rows for which an SQL expression over the header's columns holds. kInvalid.
Status keepWhere(ResultTable& table, const std::string& expression);

struct RowSelection {
    std::string where;
    std::string orderBy;
    std::optional<std::uint64_t> limit;
};
// kInvalid: see keepWhere() and parseOrder().
Status selectRows(ResultTable& table, const RowSelection& selection);

// The job that the data directory was made with.
Result<std::unique_ptr<CompiledJob>> storedJobOf(Disk& disk, const DataDirectory& dataDirectory);

struct ResultQuery {
    std::optional<Offset> asOf;
    std::optional<Bytes> key;  // the rows of this key only, if there are any
    std::string name = {};     // of the operator or view; empty: the first one
    RowSelection rows = {};
    std::int64_t streamTimeMs = kNoTime;  // used if later than that of the directory
    bool withOpenWindows = false;  // of a view; an operator always shows them
};

// With `asOf`: the state after exactly the records with an offset
// below it, from the newest checkpoint of each shard that contains nothing later; one that cannot
// be read is passed over when an older one and the frames behind it still give the same state.
// kGap when frames are gone that are needed, or when the stream does not reach `asOf`: it names
// what is missing and the first offset that can be had. kCorrupt names file and offset, or a
// control log that does not reach as far as the frames: it would not say which records were given
// up. `watch` is told in bytes.
Result<ResultTable> readResults(Disk& disk, const DataDirectory& dataDirectory,
                                const CompiledJob& job, const ResultQuery& query = {},
                                const WorkWatch& watch = {});

// The shards of a stage as one state, without its row files. kStale: a running engine has split
// one of them meanwhile.
struct StageState {
    std::unique_ptr<KeyedState> state;
    std::uint64_t batch = 0;  // the state has exactly the write batches up to this one
};
Result<StageState> readStageState(Disk& disk, const DataDirectory& dataDirectory,
                                  const CompiledJob& job, std::uint32_t stage);

struct ResultSource {
    Disk& disk;
    DataDirectory directory;
};
// The results of a job whose keys are divided among several directories, as one process has them.
Result<ResultTable> readMergedResults(const std::vector<ResultSource>& sources,
                                      const CompiledJob& job, const ResultQuery& query);

// Of boxes that an edge has filled alone: no control, so no checkpoints and no dead letters.
Result<ResultTable> readBoxResults(Disk& disk, const DataDirectory& dataDirectory,
                                   const CompiledJob& job);

// The header, then the rows; fields are quoted where CSV asks for it.
enum class For {
    kFile,
    kSpreadsheet,  // formulas are escaped
    kTerminal  // keys and texts as printable() shows them
};
std::string formatCsv(const ResultTable& table, For reader = For::kFile);
std::string formatJsonl(const ResultTable& table);

}  // namespace foreshard
