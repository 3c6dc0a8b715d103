#include "engine/server/partition/server_trials.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/job/directory/sink_check.h"
#include "engine/server/host/number_forms.h"

#include <algorithm>

namespace foreshard {
namespace {

void noteAnswer(ServerAnswers& answers, const std::string& server, const Status& answer)
{
    if (answer.ok()) return;
    const Error& error = answer.error();
    const bool mayPass = error.code == Errc::kUnavailable || error.code == Errc::kTimeout
                         || error.code == Errc::kBusy || error.code == Errc::kNotFound
                         || error.reason == ErrorReason::kNoCredentials;
    if (mayPass && error.reason != ErrorReason::kBrokerRefused)
        answers.warnings.push_back(server + " is not usable yet: " + error.message);
    else
        answers.refusals.push_back(
            error.withCode(Errc::kInvalid).during(server + " cannot be used"));
}

void tryBrokers(const Roster& roster, const EngineHostOptions& job, ServerAnswers& answers)
{
    const std::uint64_t repositories = roster.partitions;
    const bool shared = roster.checkpoints == roster.replica;
    // A private broker does not run yet.
    if (!roster.brokerMachine.empty() && shared) return;
    if (roster.brokerMachine.empty()) {
        const std::uint64_t logs =
            roster.partitions * (1 + countShuffles(job.edge.schema, roster.partitions));
        const Result<std::uint32_t> replicas =
            tryBrokerLogs(roster.replica, roster.cluster, logs + (shared ? repositories : 0));
        if (!replicas.ok()) {
            noteAnswer(answers, "the broker", replicas.error());
            if (shared) return;
        } else if (*replicas == 1) {
            answers.warnings.emplace_back(
                "the partition logs get a replication factor of 1: the broker that stores the "
                "cluster's state has only one copy of it");
        }
    }
    noteAnswer(answers, "the checkpoint repository",
               tryRepositoryStreams(roster.checkpoints, roster.cluster, repositories));
}

}  // namespace

ServerAnswers tryServers(const Roster& roster, const EngineHostOptions& job, bool sinksAreNew)
{
    ServerAnswers answers;
    tryBrokers(roster, job, answers);
    return sinksAreNew ? trySinks(roster, job, std::move(answers)) : answers;
}

ServerAnswers trySinks(const Roster& roster, const EngineHostOptions& job, ServerAnswers answers)
{
    if (const Status numbers = checkNumberForms(job.edge.schema); !numbers.ok())
        answers.refusals.push_back(numbers.error());
    PosixDisk disk;
    // One at a time, so that an unreachable sink does not hide another's refusal.
    SinkSettings settings = sinkSettingsOf(job);
    for (const SinkUri& sink : std::exchange(settings.sinks, {})) {
        settings.sinks.clear();
        for (std::uint32_t i = 0;
             i < roster.partitions && sink.connector().sink->targetPerPartition; ++i)
            settings.sinks.push_back(sinkOfPartition(sink, roster, i));
        if (settings.sinks.empty()) settings.sinks = {sink};
        noteAnswer(answers, "a sink", checkNewSinks(disk, settings));
    }
    return answers;
}

}  // namespace foreshard
