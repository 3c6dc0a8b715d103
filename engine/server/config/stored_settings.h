#pragma once
// Encodes the JobSettings and ClusterSettings of RunWords for Roster::settings, for
// CatalogJob::settings and for a job's versions (FORMAT.md). Pure.
#include "engine/common/model/cluster.h"
#include "engine/server/config/text_settings.h"
#include "engine/server/host/run_options.h"

#include <optional>

namespace foreshard {

// Leaves out what belongs to one process. Equal settings give equal bytes within one program.
Bytes encodeSettings(RunWords words);
// Also reads data formats 2 to 5.
Result<RunWords> decodeSettings(BytesView stored);
// Also if they are stored in different forms.
bool areSameSettings(BytesView first, BytesView second);
// kUnsupported while a rolling upgrade still has machines that could not decode them.
Status checkMayStoreSettings(const Roster& roster);

// The statements without their comments. kInvalid: they contain a password.
Result<std::string> sqlToStore(const std::string& text);

bool isStoredSetting(const std::string& name);
// The names of the settings that differ, sorted. Plans, rules and rewritten streams do not count.
std::vector<std::string> differingSettings(RunWords before, RunWords now);
// Replaces the named settings; one without a value gets its default. Skips other names.
Status applySettings(const SettingValues& values, RunWords& words);

// "1536MB", "2 gib" or bytes. All units are powers of 1,024.
std::optional<std::uint64_t> parseMemorySize(const std::string& text);

}  // namespace foreshard
