#include "engine/job/archive/tracing/inquiry.h"

#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/row_lists.h"
#include "engine/job/archive/tracing/locate.h"
#include "engine/job/archive/tracing/record_trace.h"
#include "engine/job/archive/tracing/stage_trace.h"
#include "engine/storage/control_log/single_control_log.h"

namespace foreshard {
namespace {

Result<Findings> answerIn(const InquiryScope& scope)
{
    const Inquiry& asked = scope.inquiry;
    const std::vector<sql::Stage>& stages = scope.plan.stages;
    const bool hasStage = asked.stage > 0 && asked.stage <= stages.size()
                          && asked.input < stages[asked.stage - 1].inputs.size();
    switch (asked.kind) {
        case InquiryKind::kKey:
            return traceKey(scope);
        case InquiryKind::kResult:
            return traceResult(scope);
        case InquiryKind::kOffset:
        case InquiryKind::kSource:
            if (asked.origins.empty()) break;
            return traceRecord(scope);
        case InquiryKind::kCause:
            if (!hasStage || stages[asked.stage - 1].inputs[asked.input].fromSource) break;
            return traceCause(scope);
        case InquiryKind::kEffect:
            if (!hasStage) break;
            return traceEffect(scope);
        case InquiryKind::kRejected:
            return listRecords(scope);
        case InquiryKind::kLate:
            if (stages.empty()) return listRecords(scope);
            [[fallthrough]];
        case InquiryKind::kWaiting:
            if (hasStage) return listStageRows(scope);
    }
    return Error{Errc::kStale,
                 "the search does not match the job: its query has changed: search again"};
}

}  // namespace

TraceStep InquiryScope::stepAt(const FrameEntry& entry, const Frame& frame) const
{
    TraceStep step{.shard = entry.shard, .box = entry.place.box, .frame = entry.n};
    step.wallMs = frame.header.wallMs;
    if (const CheckpointInfo* const covering = known.checkpoints.covering(entry.shard, entry.n))
        step.checkpoint = covering->id;
    return step;
}

Result<Findings> answerInquiry(Disk& disk, const DataDirectory& data, const Inquiry& inquiry)
{
    FS_TRY(const Archive archive, Archive::open(disk, data));
    FS_TRY(const ControlState known, SingleControlLog::readHistory(disk, data));
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    FS_TRY(const auto plan, planToFollow(disk, data));
    const sql::Plan none;
    FS_TRY(Findings found, answerIn({inquiry, archive, known, schema, plan ? *plan : none}));
    found.hasLog = lacksStart(archive);
    return found;
}

}  // namespace foreshard
