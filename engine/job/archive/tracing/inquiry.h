#pragma once
// Answers one Inquiry from a data directory, also while an engine runs on it.
#include "engine/common/model/inquiry.h"
#include "engine/job/archive/archive.h"
#include "engine/query/pipeline/plan.h"
#include "engine/storage/control_log/control_state.h"

namespace foreshard {

// Findings::hasLog tells that the directory lacks the start of the stream.
Result<Findings> answerInquiry(Disk& disk, const DataDirectory& data, const Inquiry& inquiry);

struct InquiryScope {
    const Inquiry& inquiry;
    const Archive& archive;
    const ControlState& known;
    const StreamSchema& schema;
    const sql::Plan& plan;  // without stages for a job made of flags

    // Has the place of the frame.
    TraceStep stepAt(const FrameEntry& entry, const Frame& frame) const;
};

}  // namespace foreshard
