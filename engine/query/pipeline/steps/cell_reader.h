#pragma once
// CellReader converts the fields of a source to stored values, in the source's dialect. Threads may
// share it.
#include "engine/common/model/job/time_zone.h"
#include "engine/connectors/format/field_forms.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::sql {

class CellReader {
public:
    // kInvalid: a time format or zone. `readsAsInsert`: see SourceTable.
    static Result<CellReader> of(Dialect dialect, bool readsAsInsert = false);

    // Fills `out.cells` from `texts`, which belong to these `rows` of `records`. A blank text is
    // NULL. Returns the positions of the texts that are not of the column's type.
    std::vector<std::size_t> read(const TextColumn& texts, const RecordColumns& records,
                                  RowList rows, bool isTimeColumn, Column& out) const;
    // The same for a type whose texts are not stored as written. `out` points into `arena`.
    // `isJson`: bytes are in base64, unless they are in PostgreSQL's hexadecimal form.
    std::vector<std::size_t> readTexts(const TextColumn& texts, bool isJson, ByteArena& arena,
                                       Column& out) const;
    // One value. A text that is not of the column's type appends NULL, and returns false.
    bool append(BytesView text, ByteArena& arena, Column& out) const;

    // Whether fit() may change or refuse a value of this type.
    bool needsFit(DataType type) const;
    // Completes a row that was just read from `written`: applies the type's limits and, if the
    // source reads as INSERT does, gives it INSERT's value. False: the row is now NULL.
    bool fit(Column& column, std::size_t row, BytesView written, bool isEventTime = false) const;
    // Whether the text is an array in PostgreSQL's form, which readTexts() converts as INSERT does.
    bool isInputArray(BytesView text, DataType type) const;

private:
    const FieldForms& formsOf(DataType type) const;
    bool mayDifferFromInput(BytesView written, std::int64_t cell, DataType type) const;
    std::optional<std::int64_t> inputTime(BytesView written, std::int64_t cell, DataType type,
                                          bool isEventTime) const;
    bool readInputArray(BytesView text, DataType type, Bytes& out) const;
    bool isInputElement(BytesView element, DataType type) const;
    bool readArray(BytesView text, DataType type, bool isJson, Bytes& out) const;
    void addMicros(const TextColumn& texts, Column& out) const;
    std::optional<std::int64_t> readUnusual(BytesView text, DataType type, ByteArena& arena) const;

    FieldForms forms_;
    FieldForms dateForms_;  // without the time zone
    TimeZone zone_;
    bool readsAsInsert_ = false;
    bool readsTimesAsInsert_ = false;  // not with a time format, which INSERT lacks
};

}  // namespace foreshard::sql
