#pragma once
// RetriedTables lets `retry` read the rows of a SQL job with other options. The engine converts
// values with the stored options, so each row is written again in a form that those accept.
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard {

class RetriedTables {
public:
    // Nothing: the job is not a SQL job.
    static Result<std::optional<RetriedTables>> of(const StreamSchema& stored,
                                                   const StreamSchema& changed);

    // A change cannot be applied after later ones.
    bool isChangelog(std::size_t source) const
    {
        return plan_->sources.at(source).envelope != sql::Envelope::kNone;
    }
    FieldCounts fields() const { return {0, textCount_}; }
    // RecordView::moreValues for the only record of `parsed`, which is rejected there if it has an
    // unusable value. REQUIRES: the source is no changelog.
    Bytes valuesOf(ParsedBatch& parsed, std::size_t source) const;

private:
    std::shared_ptr<const sql::Plan> plan_;
    sql::SourceRows stored_;
    sql::SourceRows changed_;
    std::size_t textCount_ = 0;
};

// kInvalid: a lookup table needs an address or a password that is not stored.
Result<sql::OpenLookup> storedLookupsOf(const StreamSchema& stored);

}  // namespace foreshard
