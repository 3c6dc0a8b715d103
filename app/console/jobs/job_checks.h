#pragma once
// What is tried before a job runs. Each call blocks for seconds and leaves sources, sinks and
// results unchanged. Any thread.
#include "ui/start/job_service.h"

namespace foreshard {

// See ui::JobService::preview(). A source that is reachable but has no rows gives no fields.
Result<ui::StreamPreview> previewSource(const std::string& source, ui::FileForm form);
Status testSinkConnection(const ui::JobDraft& draft, const std::string& sink);
// Asks `program`, so that the answer is that of `foreshard run --dry-run`.
Result<ui::JobPlan> planJob(const QString& program, const ui::JobDraft& draft, bool reprocess);

}  // namespace foreshard
