#include "engine/common/model/job/job_traits.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr JobTraits::Unsupported kUnsupportedWithFlags[] = {
    {JobCommand::kResultsOfView, Errc::kInvalid,
     "results --view {}: only a SQL job has views: use --operator"},
    {JobCommand::kSinkOfView, Errc::kInvalid, "only a SQL job has views: remove view="},
};

constexpr JobTraits::Unsupported kUnsupportedWithSql[] = {
    {JobCommand::kSpreadKey, Errc::kUnsupported,
     "isolate --over is not available for a SQL job: each stage needs all rows of a key in one "
     "shard: omit --over"},
    {JobCommand::kRouteByClass, Errc::kInvalid,
     "a SQL job cannot route by class: each stage needs all "
     "rows of a key in one shard: omit --routing"},
    {JobCommand::kResultsOfKey, Errc::kInvalid,
     "--key {}: the views of a SQL job have no key: use --where \"COLUMN = VALUE\""},
    {JobCommand::kResultsAsOf, Errc::kInvalid,
     "--as-of is not available for a SQL job: its stages advance independently, so "
     "no stored state matches one offset: run the query on the output of `foreshard "
     "rebuild --to {}`"},
};

constexpr JobTraits kFlagTraits{.unsupported = kUnsupportedWithFlags,
                                .defaultShards = 16,
                                .shardCountSuffix = "",
                                .partitioningOption = "?partitioned-by=FIELD",
                                .recordsHaveKey = true,
                                .sinkAffectsState = true};

constexpr JobTraits kSqlTraits{.unsupported = kUnsupportedWithSql,
                               .defaultShards = 4,
                               .shardCountSuffix = " per stage",
                               .partitioningOption = "the table option partitioned_by",
                               .declaresTables = true,
                               .logsDerivedRows = true};

}  // namespace

bool JobTraits::supports(JobCommand command) const
{
    return std::ranges::count(unsupported, command, &Unsupported::command) == 0;
}

Status JobTraits::check(JobCommand command, std::string_view argument) const
{
    const auto found = std::ranges::find(unsupported, command, &Unsupported::command);
    if (found == unsupported.end()) return {};
    std::string message(found->message);
    if (const std::size_t at = message.find("{}"); at != std::string::npos)
        message = message.substr(0, at) + printable(argument) + message.substr(at + 2);
    return Error{found->code, message};
}

const JobTraits& traitsOf(const StreamSchema& schema)
{
    return traitsOfStages(stageCountOf(schema));
}

const JobTraits& traitsOfStages(std::size_t stages)
{
    return stages == 0 ? kFlagTraits : kSqlTraits;
}

}  // namespace foreshard
