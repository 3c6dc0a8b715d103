#pragma once
// Lists the newest rejected, late or waiting rows that the buffer boxes retain.
#include "engine/job/archive/inquiry.h"

namespace foreshard {

// For kRejected, and for kLate in a job made of flags.
Result<Findings> listRecords(const InquiryScope& scope);
// For kLate and kWaiting.
Result<Findings> listStageRows(const InquiryScope& scope);

}  // namespace foreshard
