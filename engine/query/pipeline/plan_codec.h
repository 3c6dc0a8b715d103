#pragma once
// The stored form of a plan; see FORMAT.md. It is the code of a stream's operator `pipeline`.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"
#include "engine/query/pipeline/plan.h"

#include <memory>

namespace foreshard::sql {

std::string encodePlan(const Plan& plan);
// kCorrupt; kUnsupported for a newer version.
Result<Plan> decodePlan(std::string_view text);
// Null for a job that is not a pipeline.
Result<std::shared_ptr<const Plan>> planOf(const StreamSchema& schema);

// A type as the newest plans store it. Equal types have equal texts. Nothing: the text is damaged.
std::string encodeType(DataType type);
std::optional<DataType> decodeType(std::string_view text);

// What plans before version 5 do not do.
bool keepsEmptyGroups(const Plan& plan);
// Some stage differs from the written query.
bool isOptimized(const Plan& plan);
bool ordersViews(const Plan& plan);

}  // namespace foreshard::sql
