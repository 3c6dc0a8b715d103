#pragma once
// The settings of a cluster's engine are the section [run] of a --config file: the same that one
// process is run with.
#include "engine/server/config/stored_settings.h"
#include "engine/server/partition/partition_copies.h"
#include "app/settings/engine_flags.h"

#include <string>
#include <vector>

namespace CLI {  // NOLINT(readability-identifier-naming)
class Option;
}

namespace foreshard {

// The [run] section of the file `config` and the file of --sql; either may be empty. `unused` gets
// the keys that mean nothing in a cluster, and may be null. kInvalid names line and key.
Result<RunWords> readConfiguredJob(const std::string& config, const std::string& sqlFile,
                                   bool mayLackJob, std::vector<std::string>* unused = nullptr);

// The directories that a reading command uses: `path` itself, or on a machine of a partitioned
// cluster the chosen partition. Without a choice: all that have records if `takesAll`, else
// kInvalid. Never empty.
using PartitionChoice = std::optional<std::uint32_t>;
Result<std::vector<PartitionCopy>> foldersToRead(const std::string& path, PartitionChoice partition,
                                                 Reading reading, bool takesAll = false,
                                                 const std::string& job = {});
CLI::Option* addJobOption(CLI::App& command, std::string& job,
                          std::string help = "read this job, or that of this view or sink");
void addPartitionOption(CLI::App& command, PartitionChoice& partition);

}  // namespace foreshard
