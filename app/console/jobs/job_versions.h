#pragma once
// The definitions with which a local job has been started; see FORMAT.md. Any thread.
#include "ui/start/job_service.h"

namespace foreshard {

inline constexpr std::size_t kLocalVersionsMax = 20;

QString versionsFolderOf(const QString& file);
// Oldest first. Each draft is `job` with the definition of that version.
std::vector<ui::LocalVersion> readJobVersions(const ui::JobDraft& job);
// Whether the definition is that of an earlier version, and not that of the newest.
bool isRollback(const ui::JobDraft& job);
// Does nothing if the newest version has the same definition.
Status recordJobVersion(const ui::JobDraft& job);
// All their files as one text, to find the password files that they name.
std::string textOfJobVersions(const QString& file);

}  // namespace foreshard
