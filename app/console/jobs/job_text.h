#pragma once
// A job file as text; see FORMAT.md. Pure.
#include "app/settings/engine_flags.h"
#include "ui/start/job_service.h"

namespace foreshard {

// kInvalid names the line; kUnsupported: a newer console wrote the file.
Result<ui::JobDraft> parseJob(const std::string& text);
// The whole [run] section.
Result<RunSettings> runSettingsOf(const std::string& text);
// `draft.text`, with only those lines replaced whose settings have changed.
Result<std::string> formatJob(const ui::JobDraft& draft);
// The same job as a shell command.
Result<QString> formatCommand(const ui::JobDraft& draft);

}  // namespace foreshard
