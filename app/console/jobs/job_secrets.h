#pragma once
// Moves the passwords of sources and sinks into files that only their owner can read. Any thread.
#include "ui/start/job_service.h"

namespace foreshard {

// The addresses of the result name new files in `folder`. An address that cannot be parsed is an
// error, because it may hide a password.
Result<ui::JobDraft> withSecretsIn(const std::string& folder, ui::JobDraft draft);

// kInvalid if the draft has a password.
Status checkHasNoSecrets(const ui::JobDraft& draft);
// Also accepts the login of a schema registry, which release 0.3.0 saved in the job file.
Status checkSavedJobHasNoSecrets(ui::JobDraft job);

}  // namespace foreshard
