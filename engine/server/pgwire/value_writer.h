#pragma once
// ValueWriter writes values and arrays as one connection expects them. Pure.
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/server/pgwire/settings.h"

namespace foreshard::pg {

// Both methods write the column's first value. kInvalid: the client cannot represent it.
// REQUIRES: the value is not NULL, and `out` is empty.
class ValueWriter {
public:
    ValueWriter(const Settings& settings, sql::SqlDialect dialect)
        : settings_(settings), dialect_(dialect)
    {
    }

    // Not yet in the client's encoding, because COPY must escape the text first.
    Status writeText(Bytes& out, const sql::Column& column) const;
    Status writeBinary(Bytes& out, const sql::Column& column) const;

private:
    Status writeBinaryRecord(Bytes& out, const sql::Column& column) const;

    const Settings& settings_;
    sql::SqlDialect dialect_;
};

}  // namespace foreshard::pg
