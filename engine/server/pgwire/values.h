#pragma once
// PostgreSQL's types, and the text and binary forms of their values. Pure.
#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/server/pgwire/client_encoding.h"

namespace foreshard::pg {

inline constexpr std::int64_t kRecordOid = 2249;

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
// Text for an unknown type.
sql::DataType dataTypeOfOid(std::int64_t oid);

// A type as clients see it. Only PostgreSQL's dialect has arrays and records; Flink's sends JSON.
struct SentType {
    std::int64_t oid = 0;
    std::int64_t bytes = -1;
    const PgType* element = nullptr;  // the type itself, unless it is an array
    bool isArray = false;
};
SentType wireTypeOf(sql::DataType type, sql::SqlDialect dialect);
// For a column of a result from pg_catalog: an array is sent as one in both dialects, and a text as
// "char". The planner must not get the marked type.
sql::DataType asCatalogType(sql::DataType type);

// Both write the column's first value, and an array or record as JSON. REQUIRES: it is not NULL.
void appendTextValue(Bytes& out, const sql::Column& column, const TimeZone& zone);
void appendBinaryValue(Bytes& out, const sql::Column& column);

// Converts a parameter from the binary to the text form, in UTF-8.
Result<std::string> textOfBinary(BytesView value, std::int64_t oid,
                                 const ClientEncoding& encoding = {});
// With quotes if PostgreSQL would write them.
void appendArrayElement(Bytes& out, BytesView text, bool alwaysQuotes = false);

}  // namespace foreshard::pg
