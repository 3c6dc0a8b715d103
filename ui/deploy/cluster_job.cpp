#include "ui/deploy/cluster_job.h"

#include <QRandomGenerator>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kJobReplyPatience{5'000};

template <class Value>
Work<Value> askAboutJob(const EngineBridge& bridge, Command command)
{
    return [ask = bridge.link().asker(),
            command = std::move(command)](const WorkWatch&) -> Result<Value> {
        if (!ask) return Error{Errc::kUnsupported, "the cluster is not connected: open it again"};
        FS_TRY(const CommandReply reply, ask(command, kJobReplyPatience));
        return decodeFields<Value>(reply.job);
    };
}

}  // namespace

JobSnapshot clusterJobOf(const EngineBridge& bridge)
{
    const bool isLive = bridge.newest() && bridge.newestSight() == EngineSight::kLive;
    return isLive ? bridge.newest()->job : JobSnapshot();
}

ManageJobCommand newJobCommand(JobAction action)
{
    return {action, (QRandomGenerator::system()->generate64() >> 1U) + 1};
}

Work<JobVersions> fetchJobVersions(const EngineBridge& bridge)
{
    return askAboutJob<JobVersions>(bridge, {.body = JobVersionsCommand{}});
}

Work<JobReport> pollJobPlan(const EngineBridge& bridge, const ManageJobCommand& command)
{
    return askAboutJob<JobReport>(bridge, {.dryRun = true, .body = command});
}

}  // namespace foreshard::ui
