#pragma once
// Conversion between written values and the columns that store texts.
#include "engine/query/pipeline/scalar/kernel.h"

namespace foreshard::sql {

// Whether a written value is stored as it is.
constexpr bool isStoredAsWritten(DataType type)
{
    return type.isString() && type.form == TypeForm::kPlain;
}

// Appends the stored form. False: the text is not a value of this type. JSON is not validated.
// A text that is no UUID stays as it is, because UUID has always accepted any text.
// REQUIRES: type.isText().
bool appendStoredText(Bytes& out, BytesView written, DataType type);

// These two take any type. The first returns false if the text is not a value of the column's type.
bool appendParsedValue(Column& column, BytesView written, ValueContext& context);
// REQUIRES: the value is not NULL.
void appendValueText(Bytes& out, const Operand& values, std::size_t row);

}  // namespace foreshard::sql
