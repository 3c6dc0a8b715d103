#pragma once
// A job's data directory, seen from outside. Any thread.
#include "ui/start/job_service.h"

namespace foreshard {

bool isSamePlace(const std::string& one, const std::string& other);
bool isMissingOrEmpty(const std::string& folder);
bool isDataDirectory(const std::string& folder);

// An unsaved job with the source, processing and sinks that the directory has stored.
Result<ui::JobDraft> draftOfDirectory(const std::string& data);

// Removes what an engine wrote, and the directory if nothing else is in it. kBusy: it is in use.
Status removeEngineFiles(const std::string& data);

}  // namespace foreshard
