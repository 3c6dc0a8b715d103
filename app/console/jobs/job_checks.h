#pragma once
// What is tried before a job runs. Each call blocks for seconds and leaves sources, sinks and
// results unchanged. Any thread.
#include "ui/start/job_service.h"

namespace foreshard {

Status testSinkConnection(const ui::JobDraft& draft, const std::string& sink);
// Asks `program`, so that the answer is that of `foreshard run --dry-run`.
Result<ui::JobPlan> planJob(const QString& program, const ui::JobDraft& draft, bool reprocess);

}  // namespace foreshard
