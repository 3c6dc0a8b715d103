#include "app/console/entry_list.h"

#include "app/console/clusters/connections.h"
#include "engine/common/model/status/machine_silence.h"
#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/start/job_texts.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

namespace foreshard {
namespace {

QString jobLineOf(const ClusterSnapshot& snapshot)
{
    switch (snapshot.job.phase) {
        case JobPhase::kNoJob:
            if (const auto jobs = std::ranges::count_if(snapshot.catalog, &CatalogEntry::hasJob))
                return QObject::tr("Jobs: %1").arg(jobs);
            return QObject::tr("Machines: %1").arg(snapshot.machines.size());
        case JobPhase::kStopped:
        case JobPhase::kRunning:
            return QObject::tr("Job v%1").arg(std::max(1U, snapshot.job.version));
        case JobPhase::kUnmanaged:
            break;
    }
    return {};
}

QString taskTextOf(const ui::LocalClusterStatus& status)
{
    switch (status.task) {
        case ui::ClusterTask::kStarting:
            return QObject::tr("Starting\u2026");
        case ui::ClusterTask::kStopping:
            return QObject::tr("Stopping\u2026");
        case ui::ClusterTask::kDeleting:
            return QObject::tr("Deleting\u2026");
        case ui::ClusterTask::kNone:
            break;
    }
    return QObject::tr("Stopped");
}

}  // namespace

bool isConnection(const ui::SavedCluster& cluster)
{
    return cluster.kind == ui::ClusterKind::kConnect
           || cluster.kind == ui::ClusterKind::kLocalCluster;
}

EntryList::EntryList(LocalJobs::Options options)
    : options_(std::move(options)),
      jobs_(options_),
      clusters_(options_.root + QStringLiteral("/clusters"), options_.program)
{
}

std::vector<ui::SavedCluster> EntryList::all()
{
    std::vector<ui::SavedCluster> entries = ui::savedClusters();
    std::erase_if(entries,
                  [](const auto& one) { return one.kind == ui::ClusterKind::kLocalCluster; });
    for (const ui::JobStatus& job : jobs_.jobs())
        entries.push_back(job.entry);
    for (const ui::SavedCluster& cluster : clusters_.list())
        entries.push_back(ui::asRemembered(cluster));
    return entries;
}

std::vector<ui::SavedCluster> EntryList::deployTargets()
{
    std::vector<ui::SavedCluster> targets = all();
    std::erase_if(targets, [this](const ui::SavedCluster& one) {
        return one.kind != ui::ClusterKind::kLocalCluster && !clusterAddresses_.contains(one.where);
    });
    return targets;
}

ui::TreeEntry EntryList::describe(const ui::SavedCluster& cluster, const ui::EngineBridge* bridge)
{
    ui::TreeEntry entry{.cluster = cluster, .details = cluster.where};
    if (cluster.kind == ui::ClusterKind::kDemo) return entry;
    ui::SavedCluster engine = cluster;
    if (!isConnection(cluster)) engine = {ui::ClusterKind::kConnect, describeJob(entry)};
    const std::optional<LocalFolder> folder = localFolderOf(cluster);
    if (folder) describeLocal(entry, *folder);
    if (entry.isIdle) return entry;
    if (bridge != nullptr && bridge->newest()) {
        if (bridge->linkState() == ui::LinkState::kConnected)
            describeEngine(entry, *bridge->newest());
        if (ui::conditionOf(*bridge) == ui::Condition::kLost) entry.pulse = ui::Pulse::kSilent;
        entry.alert.clear();  // its view notifies
        return entry;
    }
    const StatusPoller::Outcome polled = poller_.poll(resolveConnection(engine, defaultKeys()));
    if (!polled) {
        entry.state = ui::conditionText(ui::Condition::kConnecting);
    } else if (polled->ok()) {
        describeEngine(entry, **polled);
    } else {
        entry.state = QObject::tr("No answer");
        entry.details += u'\n' + ui::errorText(polled->error());
        entry.failed = entry.isIdle = true;
        entry.pulse = ui::Pulse::kSilent;
    }
    return entry;
}

void EntryList::describeLocal(ui::TreeEntry& entry, const LocalFolder& folder)
{
    const ui::LocalClusterStatus status = clusters_.status(folder);
    entry.isIdle = status.task != ui::ClusterTask::kNone || status.isStopped();
    entry.state = taskTextOf(status);
    if (entry.isIdle)
        entry.pulse =
            status.task == ui::ClusterTask::kNone ? ui::Pulse::kSilent : ui::Pulse::kStopped;
    entry.failed = !status.error.empty();
    if (entry.failed) entry.details += u'\n' + ui::engineText(status.error);
}

QString EntryList::describeJob(ui::TreeEntry& entry)
{
    const ui::JobStatus status = jobs_.status(entry.cluster);
    const ui::ClusterKind kind = entry.cluster.kind;
    entry.isIdle = kind != ui::ClusterKind::kJob || status.state != ui::JobState::kRunning
                   || status.endpoint.empty();
    entry.failed = status.state == ui::JobState::kFailed;
    if (!status.active()) entry.pulse = entry.failed ? ui::Pulse::kSilent : ui::Pulse::kStopped;
    if (kind == ui::ClusterKind::kJob || status.state != ui::JobState::kNew)
        entry.state = ui::jobStateText(status);
    if (kind == ui::ClusterKind::kStream) {
        entry.state = QObject::tr("Recent file");
        entry.details = ui::streamOf(entry.cluster.where).source;
    }
    if (kind == ui::ClusterKind::kJob)
        entry.details = QObject::tr("Job file: %1").arg(entry.cluster.where) + u'\n'
                        + QObject::tr("Data directory: %1").arg(ui::plainText(status.data));
    if (entry.failed) entry.details += u'\n' + ui::jobMessage(status.error);
    return QString::fromStdString(status.endpoint);
}

void EntryList::describeEngine(ui::TreeEntry& entry, const ClusterSnapshot& snapshot)
{
    if (!snapshot.machines.empty()) clusterAddresses_.insert(entry.cluster.where);
    entry.job = jobLineOf(snapshot);
    entry.details += u'\n' + ui::formatRate(snapshot.recordsPerSecond);
    entry.details += u'\n' + QObject::tr("Lag: %1").arg(ui::sourceLagText(snapshot));
    entry.pulse = snapshot.state == EngineState::kDone ? ui::Pulse::kStopped : ui::Pulse::kAlive;
    const ui::Sighting seen{ui::LinkState::kConnected, EngineSight::kLive, 0};
    entry.state = ui::conditionText(ui::conditionOf(seen, &snapshot, ui::SnapshotHistory()));
    if (snapshot.diagnosis.isKnown()) {
        entry.details += u'\n' + ui::engineText(snapshot.diagnosis.summary);
        const std::vector<ui::HealthPart> alerts = ui::alertPartsOf(snapshot);
        entry.failed = !alerts.empty() && alerts.front().tone == ui::HealthTone::kFailed;
        if (alerts.empty()) return;
        entry.alert = alerts.front().text;
        entry.state =
            entry.failed ? QObject::tr("\u25B2 unhealthy") : QObject::tr("\u25B3 warning");
        return;
    }
    entry.failed = std::ranges::any_of(snapshot.machines, [&snapshot](const MachineSnapshot& one) {
        return isSilent(one, snapshot.uptimeSeconds);
    });
    for (const std::string& problem :
         {snapshot.failure, snapshot.source.problem, snapshot.sink.problem}) {
        if (problem.empty()) continue;
        entry.failed = true;
        entry.details += u'\n' + ui::engineText(problem);
    }
    if (entry.failed) entry.state = QObject::tr("\u25B2 unhealthy");
}

QString EntryList::whyNoAnswer(const ui::SavedCluster& cluster)
{
    const StatusPoller::Outcome polled = poller_.poll(resolveConnection(cluster, defaultKeys()));
    return polled && !polled->ok() ? ui::errorText(polled->error(), 1000) : QString();
}

}  // namespace foreshard
