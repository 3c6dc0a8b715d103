#pragma once
// One step of a trace in a stage of a SQL job: the newest input row that fits the inquiry, in a
// join with its partner. No step: this directory has no such row.
#include "engine/job/archive/tracing/inquiry.h"

namespace foreshard {

// In the last stage that has this key, or else in any column of a source's rows.
Result<Findings> traceKey(const InquiryScope& scope);
Result<Findings> traceResult(const InquiryScope& scope);
// REQUIRES, of both: the inquiry's stage and input exist.
Result<Findings> traceCause(const InquiryScope& scope);
Result<Findings> traceEffect(const InquiryScope& scope);

}  // namespace foreshard
