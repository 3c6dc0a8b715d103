#pragma once
// Reads the job of the cluster behind a bridge. Qt thread only, except for the returned Work.
#include "engine/common/model/scaling/job_reports.h"
#include "ui/bridge/engine_bridge.h"

namespace foreshard::ui {

// Of the newest snapshot; kUnmanaged before the first.
JobSnapshot clusterJobOf(const EngineBridge& bridge);
// With a new task id.
ManageJobCommand newJobCommand(JobAction action);

Work<JobVersions> fetchJobVersions(const EngineBridge& bridge);
// Starts the command's dry run, or asks for its progress.
Work<JobReport> pollJobPlan(const EngineBridge& bridge, const ManageJobCommand& command);

}  // namespace foreshard::ui
