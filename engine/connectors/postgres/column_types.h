#pragma once
// The SQL types of PostgreSQL's columns. Pure.
#include "engine/connectors/postgres/table_column.h"

namespace foreshard::cdc {

// Replaces the inferred type of an enum on whose order the job does not depend.
inline constexpr char kAnyEnum[] = "ANY_ENUM";

// As in Foreshard's CREATE TABLE.
std::string sqlTypeOf(const TableColumn& column);
// Whether the values, or the elements of an array, have the order and equality of TEXT.
bool comparesAsText(const TableColumn& column);
// Whether a job can still read the column. `inferred` is an earlier result of sqlTypeOf().
bool fitsInferredType(const TableColumn& column, const std::string& inferred);
// What the job cannot do with the values of a widened column; empty if it can use all.
std::string limitOfInferredType(const TableColumn& column);

}  // namespace foreshard::cdc
