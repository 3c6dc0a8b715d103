#pragma once
// Infers the columns of a CSV or JSON table from the first 256 KiB of its largest file.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard {

// kInvalid: the table is not such a file, or the file has no rows.
Result<sql::Fields> inferTableColumns(sql::Options options);

}  // namespace foreshard
