#pragma once
// RowShaper makes a record of the fields of a row where that takes more than finding them: --let,
// --where, a key of several fields, a time that must be there, values in a dialect. The format only
// finds inputs(). Pure; for one thread at a time, a copy is for another one.
#include "engine/connectors/expression/expression.h"
#include "engine/connectors/format/column_shaper.h"
#include "engine/connectors/format/field_forms.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/common/model/job/job.h"

#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// What a format means by a field without a value.
enum class EmptyFields : std::uint8_t {
    kMissing,    // JSON
    kEmptyText,  // CSV: as a key, the empty one
    kDash        // logs: as a number, "-" is 0
};

class RowShaper {
public:
    static bool isNeeded(const StreamSchema& schema);
    // `source`: which of several. kInvalid names the expression.
    static Result<RowShaper> make(const StreamSchema& schema, std::size_t source,
                                  EmptyFields empty);

    const std::vector<std::string>& inputs() const { return inputs_; }
    // Each of them, for every row; the text lives as long as the record.
    void set(std::size_t input, FieldText text)
    {
        row_[lets_.size() + input] = text && forms_.isNull(*text) ? std::nullopt : text;
    }
    // Fills in key, times, type and values.
    RejectReason shape(RecordView& record, ByteArena& arena);
    // The same steps for ColumnShaper.
    ColumnPlan columnPlan() const;
    FieldCounts fields() const { return {numbers_.size(), texts_.size()}; }
    // The record shaped last counts, with an unknown time.
    bool timeUnreadable() const { return timeUnreadable_; }
    // About the most text that lets can add to the record of a row of this length.
    double keptBytesEstimate(double rowBytes) const;
    // The text that lets have added to records since the last call.
    std::size_t takeKeptBytes();

private:
    struct Step {
        std::string name;
        Expression expression;
        std::vector<std::size_t> places = {};
        bool forWhere = false;  // else it is not evaluated for a row that is left out
        bool forTime = false;   // the event time depends on it
        bool kept = false;      // the record contains its text
        std::size_t keptBytes = 0;
    };
    static constexpr std::size_t kAbsent = ColumnPlan::kAbsent;

    void placeFields(const Job& job, const StreamSchema& own, std::size_t source);
    Status placeTable(const StreamSchema& schema, std::size_t source, const std::string& timeField);
    Status addSteps(const StreamSchema& schema, const std::vector<std::string>& derived);
    Result<Expression> compile(const std::string& text) const;
    // In row_, for who comes behind so many lets.
    std::size_t placeOf(const std::string& name, std::size_t lets);
    FieldText at(std::size_t place) const { return place == kAbsent ? std::nullopt : row_[place]; }
    RejectReason evaluate(Step& step);
    // For plainRow_: what is a number only outside of the dialect is none.
    FieldText plainOf(FieldText text, ByteArena& arena) const;
    void makeNumbersPlain(ByteArena& arena);
    RejectReason evaluateLet(std::size_t index, ByteArena& arena);
    RejectReason evaluateLets(bool forWhere, ByteArena& arena);
    RejectReason readEventTime(RecordView& record);
    RejectReason computeEventTime(RecordView& record) const;
    void readTimeOfFiltered(RecordView& record, ByteArena& arena);
    RejectReason readKey(RecordView& record, ByteArena& arena);
    RejectReason readValues(RecordView& record, ByteArena& arena);

    EmptyFields empty_ = EmptyFields::kMissing;
    std::vector<Step> lets_;
    std::optional<Step> where_;
    std::vector<std::string> inputs_;
    std::vector<FieldText> row_;  // the lets, then the inputs
    std::vector<FieldText>
        plainRow_;  // the same, with a point in its numbers and no groups; or empty
    FieldForms forms_;
    std::string timestampField_;  // the input that expressions see as a timestamp; may be empty
    std::vector<ColumnPlan::TimeCopy> timeCopies_;
    bool timeUnreadable_ = false;
    struct {
        bool acceptsKey = false;     // as the empty one
        bool rejectsNumber = false;  // the first one
    } empties_;
    std::vector<std::size_t> key_, numbers_, texts_;  // a SQL table has only texts
    std::size_t time_ = kAbsent;
    std::shared_ptr<const ComputedTime> computedTime_;  // in place of time_
    std::size_t type_ = kAbsent;
    std::int64_t plainMinute_ = kNoTime;  // see FieldForms::repeatsAfter()
    TimeUse timeUse_ = TimeUse::kNone;
    Bytes packed_;
};

}  // namespace foreshard
