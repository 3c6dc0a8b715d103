#pragma once
// The phrases that identify reject reasons in a status's JSON, and that `--reason` accepts. Scripts
// rely on them, so they stay as released even when rejectReasonText() is reworded.
#include "engine/common/model/rows/record.h"

namespace foreshard {

const char* rejectReasonKey(RejectReason reason);

}  // namespace foreshard
