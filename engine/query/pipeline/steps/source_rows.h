#pragma once
// SourceRows turns a block's parsed records into typed rows. Threads may share it.
#include "engine/common/base/result.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"

#include <memory>

namespace foreshard::sql {

// The fields that the parsers must extract as texts, in the form of format/table_fields.h.
std::vector<std::string> sourceFields(const Plan& plan);
// SourceTable::readsAsInsert, unless the source has typed values instead of texts.
bool readsTextsAsInsert(const Plan& plan, const StreamSchema& schema, std::size_t source);

class SourceRows {
public:
    static Result<SourceRows> make(const Plan& plan, const StreamSchema& schema);

    // One batch for each source table, with origins; the texts live as long as `block`. A record
    // with an unusable value is rejected in `block`. REQUIRES: block.readFields() has run.
    // `badChange`, if given, gets an error that locates the first rejected record of a changelog.
    // `errors`, if given, counts for each table the values that have become NULL.
    std::vector<RowBatch> read(ParsedBatch& block, Status* badChange = nullptr,
                               std::span<ValueErrors> errors = {}) const;
    // The texts from which read() makes the only row of `rows`. REQUIRES: no envelope.
    std::vector<std::optional<Bytes>> fieldsOf(const RowBatch& rows, std::size_t source) const;
    // Names the column and value for which a stored record was rejected. `header` is the header
    // line of its CSV file. Empty: the reject reason says all that is known.
    std::string explain(const RecordView& rejected, BytesView header) const;

private:
    struct Tables;
    std::shared_ptr<const Tables> tables_;
};

}  // namespace foreshard::sql
