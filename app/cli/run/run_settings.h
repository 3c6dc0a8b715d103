#pragma once
// The settings of a cluster's engine are the section [run] of a --config file: the same that one
// process is run with.
#include "engine/server/partition/partition_copies.h"
#include "app/settings/engine_flags.h"

#include <string>
#include <vector>

namespace foreshard {

// Ends the settings of a cluster whose job has the current rules, so that all its edges agree.
inline constexpr char kCurrentRulesLine[] = "#rules=2";
// Lets the settings of a cluster without a job omit the source.
inline constexpr char kNoJobLine[] = "\n#no-job\n";

// Replaces `sql = FILE` by the file's statements, which the other machines need too. kInvalid:
// they contain a password.
Result<Bytes> withSqlText(const Bytes& settings);
// Sets a pipeline's encoded plan, so that every edge runs the same one whatever its version.
// REQUIRES: `settings` ends with kCurrentRulesLine.
void addStoredPlan(Bytes& settings, const std::string& plan);
Bytes withoutStoredPlan(Bytes settings);

// `unused` gets the keys that mean nothing in a cluster; may be null. kInvalid names line and key.
Result<RunWords> runWordsOf(const Bytes& settings, std::vector<std::string>* unused = nullptr);

// The [run] section of a --config file.
Result<Bytes> readRunSection(const std::string& path);

// The directories that a reading command uses: `path` itself, or on a machine of a partitioned
// cluster the chosen partition. Without a choice: all that have records if `takesAll`, else
// kInvalid. Never empty.
using PartitionChoice = std::optional<std::uint32_t>;
Result<std::vector<PartitionCopy>> foldersToRead(const std::string& path, PartitionChoice partition,
                                                 Reading reading, bool takesAll = false,
                                                 const std::string& job = {});
void addJobOption(CLI::App& command, std::string& job);
void addPartitionOption(CLI::App& command, PartitionChoice& partition);

}  // namespace foreshard
