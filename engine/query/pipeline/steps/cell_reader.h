#pragma once
// CellReader converts the fields of a source to 64-bit cells, in the source's dialect. Threads may
// share it.
#include "engine/connectors/format/field_forms.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

class CellReader {
public:
    // kInvalid: a time format or zone.
    static Result<CellReader> of(Dialect dialect);

    // Fills `out.cells` from `texts`, which belong to these `rows` of `records`. A blank text is
    // NULL. Returns the positions of the texts that are not of the column's type.
    std::vector<std::size_t> read(const TextColumn& texts, const RecordColumns& records,
                                  RowList rows, bool isTimeColumn, Column& out) const;

private:
    std::optional<std::int64_t> readUnusual(BytesView text, DataType type, ByteArena& arena) const;

    FieldForms forms_;
    FieldForms dateForms_;  // without the time zone
};

}  // namespace foreshard::sql
