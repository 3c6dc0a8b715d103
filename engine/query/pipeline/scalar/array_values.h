#pragma once
// The values of typed arrays. An array is JSON without white space, in which equal elements have
// equal texts. As in PostgreSQL, a value may have more dimensions than its type. An element that
// could not be converted stays as written, and counts as a value error where it is used. Only the
// sources of changelogs and of older plans pass on such an array.
#include "engine/query/pipeline/scalar/kernel.h"

namespace foreshard::sql {

// Gets the JSON text of an innermost element.
using ElementVisitor = std::function<void(BytesView element)>;

void visitElements(BytesView array, DataType type, const ElementVisitor& visit);
// Appends the array's brackets and commas, between which `write` appends the elements. A value that
// is no array only loses its white space.
void rewriteElements(Bytes& out, BytesView array, DataType type, const ElementVisitor& write);

// Whether the value is an array that PostgreSQL could hold: all lists of a dimension are equally
// long, and there are at most kArrayDimensionsMax.
inline constexpr std::size_t kArrayDimensionsMax = 6;
bool isRectangular(BytesView array, DataType type);

// Appends the JSON text that an array stores for an element of this type.
void appendStoredElement(Bytes& out, BytesView element, DataType type);
// Converts JSON to the column's type. An invalid value is NULL, and counted. The column may point
// into `element`.
void readElement(Column& column, BytesView element, ValueContext& context);
// The innermost elements of all dimensions.
Column elementColumn(BytesView array, DataType type, ValueContext& context);

// A member of a ROW, or NULL. As for a column, the exact name has priority over one in another
// letter case.
BytesView memberOfRow(BytesView row, BytesView name, ValueContext& context);

// {1,"a b",NULL}. `print` gets a column with one element that is not NULL; the default writes it as
// a cast to TEXT does.
Bytes postgresArrayText(BytesView array, DataType type,
                        const std::function<Bytes(const Column&)>& print = {});

}  // namespace foreshard::sql
