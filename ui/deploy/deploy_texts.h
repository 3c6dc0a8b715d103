#pragma once
// The changes of a cluster's job in words. Pure.
#include "engine/common/model/scaling/job_reports.h"
#include "ui/bridge/commands/change_gate.h"

namespace foreshard::ui {

Change describeJobCommand(const ManageJobCommand& command, const JobChangePlan& plan = {});
// The current step or the outcome.
QString jobTaskText(const JobTask& task);
// A message of the engine, translated and with a capital letter.
QString engineSentence(const std::string& text);

}  // namespace foreshard::ui
