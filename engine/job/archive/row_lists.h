#pragma once
// Lists the newest rejected, late or waiting rows that the buffer boxes retain.
#include "engine/job/archive/tracing/inquiry.h"

namespace foreshard {

// For kRejected, and for kLate in a job made of flags.
Result<Findings> listRecords(const InquiryScope& scope);
// For kLate and kWaiting.
Result<Findings> listStageRows(const InquiryScope& scope);

// Every row that a stage of a SQL job has dropped as late; ListedRow::place names the stage. The
// notes say what could not be read. REQUIRES: the plan has stages.
Result<std::vector<std::string>> forLateStageRows(
    const InquiryScope& scope, const std::function<Status(const ListedRow&)>& visit);

}  // namespace foreshard
