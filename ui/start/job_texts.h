#pragma once
// The states and changes of jobs in words. Pure.
#include "ui/bridge/commands/change_gate.h"
#include "ui/start/job_service.h"

namespace foreshard::ui {

QString jobStateText(const JobStatus& status);
// A message of the engine, with the form's terms in the place of flags.
QString jobMessage(const std::string& message);
// Likewise, or the console's own text for the error's reason.
QString jobMessage(const Error& error);
QString jobPlanText(JobPlan plan);
// As a time; for an engine that does not measure that, as the unread input.
QString sourceLagText(const ClusterSnapshot& snapshot);

Change describeJobStart(const JobDraft& job, JobPlan plan, bool restarts);
Change describeJobStop(const QString& name);
Change describeJobDeletion(const JobDraft& job);

}  // namespace foreshard::ui
