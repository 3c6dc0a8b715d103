#pragma once
// PostgreSQL's types, and the text and binary forms of their values. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/model/time_zone.h"
#include "engine/query/pipeline/row_batch.h"

namespace foreshard::pg {

struct PgType {
    std::int64_t oid = 0;
    std::int64_t arrayOid = 0;
    const char* name = "";
    const char* sqlName = "";
    std::int64_t bytes = -1;  // -1: variable
    sql::TypeKind kind = sql::TypeKind::kText;
    sql::TypeForm form = sql::TypeForm::kPlain;
};

std::span<const PgType> allTypes();
const PgType& pgTypeOf(sql::DataType type);
// Text for an array or an unknown type.
const PgType& pgTypeWithOid(std::int64_t oid);

// Both write the column's first value. REQUIRES: it is not NULL.
void appendTextValue(Bytes& out, const sql::Column& column, const TimeZone& zone);
void appendBinaryValue(Bytes& out, const sql::Column& column);

// Converts a parameter from the binary to the text form.
Result<std::string> textOfBinary(BytesView value, std::int64_t oid);

}  // namespace foreshard::pg
