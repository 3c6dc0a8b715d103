#pragma once
// What a partition's repository records about the parts of its job that `cluster settings` can
// change (engine/server/partition/connectors/FORMAT.md). A partition has no record until the first
// such change. Uses no thread of its own.
#include "engine/common/env/repository.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/sink/sink_uri.h"

namespace foreshard {

struct JobRecord {
    std::uint64_t claim = 0;          // of the worker that wrote it; 0: `cluster settings` did
    bool complete = true;             // false: that worker has begun a change
    std::uint64_t rosterVersion = 0;  // that the worker had
    std::vector<std::string> sinks;   // SinkUri::uri of those that have the earlier outputs
    StreamSchema schema;              // with the earlier lateness and keep
};

bool isJobRecord(const std::string& objectName);
// The newest one. `objects`: the repository's list. kUnavailable: try again.
Result<std::optional<JobRecord>> readJobRecord(Repository& repository,
                                               const std::vector<std::string>& objects);
// `unique`: a random number. Calls `done` as Repository::put() does.
void putJobRecord(Repository& repository, Strand& strand, const JobRecord& record,
                  std::uint64_t unique, File::Done done);
// After putJobRecord(). A complete record replaces the older ones.
void removeReplacedRecords(Repository& repository, const JobRecord& record);

// Whether the jobs differ in nothing but spelling, addresses, lateness and keep.
bool isSameUpToLimits(const StreamSchema& stored, const StreamSchema& wanted);
// Makes the record's job that of the directory.
Status adoptRecordedJob(Disk& disk, const std::string& dataDirectory, const JobRecord& record);

struct SinkComparison {
    std::vector<SinkUri> kept;
    std::vector<SinkUri> readdressed;  // kept too, but under another name
    std::vector<SinkUri> added;
    std::vector<std::string> omitted;

    bool any() const { return !readdressed.empty() || !added.empty() || !omitted.empty(); }
};
SinkComparison compareSinkNames(std::vector<std::string> before, const std::vector<SinkUri>& now);
std::vector<std::string> namesOfSinks(const std::vector<SinkUri>& sinks);

}  // namespace foreshard
