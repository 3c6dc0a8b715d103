#pragma once
// The first step of a trace: a record, with its place in the source.
#include "engine/job/archive/tracing/inquiry.h"

namespace foreshard {

// For kOffset and kSource. No step: the directory does not have the record.
Result<Findings> traceRecord(const InquiryScope& scope);

// Printable, without its line end, and shortened.
std::string shownRecord(BytesView raw);

}  // namespace foreshard
