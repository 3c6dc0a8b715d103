#pragma once
// ColumnShaper turns the text columns of a block into typed record columns: --let, --where, key,
// time, type and the job's fields, one column at a time. It accepts or filters a row only where
// the row parser would do the same; every doubtful row becomes kSlow. For one thread at a time; a
// copy is for another one. Pure.
#include "engine/common/model/rows/record_columns.h"
#include "engine/connectors/expression/column_expression.h"
#include "engine/connectors/format/computed_time.h"
#include "engine/connectors/format/field_forms.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/format/row_block.h"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

// Which rows advance the stream time.
enum class TimeUse : std::uint8_t {
    kNone,  // no operator uses event time
    kData,  // the job has the rules of data format 2
    kDataAndFiltered
};

// Where each part of a record comes from. A place counts the lets first, then the inputs.
struct ColumnPlan {
    static constexpr std::size_t kAbsent = SIZE_MAX;
    struct Step {
        ColumnExpression expression;
        std::vector<std::size_t> places;  // of its fields
        bool forWhere = false;            // the filter needs it, or the time of a filtered row
        bool kept = false;                // the record contains its text
    };

    // An input that repeats the time field, and is converted before any expression runs.
    struct TimeCopy {
        std::size_t place = 0;
        TimeForm form = TimeForm::kMillis;
    };

    std::vector<std::string> inputs;
    std::vector<TimeCopy> timeCopies;
    std::vector<Step> lets;
    std::optional<Step> where;
    std::vector<std::size_t> key, numbers, texts;  // a SQL table has only texts
    std::size_t time = kAbsent;
    std::shared_ptr<const ComputedTime> computedTime;  // in place of `time`
    std::size_t type = kAbsent;
    TimeUse timeUse = TimeUse::kNone;
    bool required = false;        // every record must have the first number
    bool nullKeyIsEmpty = false;  // else the row is rejected
    FieldForms forms;
};

class ColumnShaper {
public:
    // REQUIRES: plan.forms.hasPlainNumbers(), if the plan has numbers or expressions.
    explicit ColumnShaper(ColumnPlan plan);

    // The fields that the format must extract, and a column for each of them.
    const std::vector<std::string>& inputNames() const { return plan_.inputs; }
    std::span<TextColumn> inputs() { return std::span(columns_).subspan(plan_.lets.size()); }

    // Fills the run's records in `out` for the rows that stay kFast. REQUIRES: inputs() hold
    // valid UTF-8 for these rows, which lives as long as `out`.
    void shape(const RowRun& run, ParsedBatch& out);

private:
    // The rows that one call works on.
    struct Target {
        BytesView text;
        std::span<RowPath> paths;
        std::size_t first = 0;  // record of the first row
        ParsedBatch& out;
        ByteArena& scratch;  // for the lets that are not kept

        // The cell of the first row. The column stores all rows up to the last one.
        template <class Column>
        auto* cellsOf(Column& column) const
        {
            // The capacity grows in few steps, although a broker's batch has many small blocks.
            return column.materialize(first + paths.size(), out.records.raw.capacity()) + first;
        }
    };

    std::vector<const TextColumn*> fieldsOf(const ColumnPlan::Step& step) const;
    void applyNullWords(const Target& target);
    void computeLets(bool forWhere, const Target& target);
    void readKeys(const Target& target);
    void joinKeys(const Target& target);
    void readTimes(const Target& target);
    void computeTimes(const Target& target);
    void readNumbers(std::size_t field, const Target& target);
    void readTexts(std::size_t place, std::size_t bytesMax, SparseColumn<BytesView>& to,
                   const Target& target);

    ColumnPlan plan_;
    std::vector<TextColumn> columns_;  // by place
};

}  // namespace foreshard
