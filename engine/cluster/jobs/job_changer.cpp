#include "engine/cluster/jobs/job_changer.h"

#include "engine/cluster/membership/generation_change.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/plain_text.h"
#include "engine/control/view/command_reply.h"

namespace foreshard {
namespace {

Status checkJobsMayChange(const Roster& cluster)
{
    if (cluster.dataFormat >= kFirstFormatWithJobChanges) return {};
    return Error{Errc::kUnsupported,
                 "this job cannot change until the cluster has switched its "
                 "data format"}
        .withAdvice("upgrade all of its machines");
}

Result<Roster> withWish(const Roster& job, const std::string& key, const RosterWish& wish,
                        WallMillis now)
{
    if (!std::holds_alternative<GenerationAsked>(wish)
        && !std::holds_alternative<SettingsAsked>(wish))
        return Error{Errc::kInvalid, "the request concerns the cluster, but names a job"};
    FS_TRY_STATUS(checkJobsMayChange(job));
    return changed(job, key, wish, now);
}

bool prepares(const GenerationChange& change, std::uint64_t generation)
{
    return change.step == GenerationStep::kPreparing && change.generation == generation;
}

}  // namespace

Status JobChanger::commit(const CatalogEdit& edit, std::function<void()> done)
{
    FS_TRY(Bytes draft, draftOfChange(*host_.catalog, port_.env.random.next(), edit));
    keeper_.offer(std::move(draft), [this, done = std::move(done)] {
        host_.committed();
        if (done) done();
    });
    return {};
}

void JobChanger::store(JobCatalog& catalog, const Roster& changed) const
{
    const CatalogJob& before = host_.catalog->ownerOfJob(changed.job)->job;
    CatalogObject& object = catalog.storeJob(changed);
    if (changed.settings != before.settings && host_.describe) host_.describe(object);
    if (changed.partitions == before.partitions || object.versions.empty()) return;
    JobVersion next = object.versions.back();
    ++next.number;
    next.createdMs = port_.env.strand.wallNow();
    next.actor = "command line";
    next.summary = "change partitions";
    next.partitions = changed.partitions;
    object.versions.push_back(std::move(next));
    if (object.versions.size() > JobCatalog::kVersionsMax)
        object.versions.erase(object.versions.begin());
}

void JobChanger::ask(const std::string& key, const RosterAsked& asked,
                     const std::function<void(RosterAnswered)>& answer)
{
    // A step that is being written decides what a later one means.
    if (!port_.keeper.isReady() || keeper_.isWriting()) return;
    const CatalogObject* const owner = host_.catalog->ownerOfJob(asked.job);
    if (owner == nullptr || !owner->job.host.empty())
        return answer({asked.id, Error{Errc::kStale, "the job has been dropped"}, {}});
    const Roster before = rosterOfJob(port_.keeper.roster(), owner->job);
    const Result<Roster> next = withWish(before, key, asked.wish, port_.env.strand.wallNow());
    if (!next.ok()) return answer({asked.id, next.error(), {}});
    const RosterAnswered answered{asked.id, {}, seenBy(*next, machineWithKey(*next, key))};
    if (next->version == before.version) return answer(answered);

    const auto* const step = std::get_if<GenerationAsked>(&asked.wish);
    const std::string text =
        printable(host_.catalog->titleOf(*owner)) + ": "
        + (step != nullptr ? describeGenerationStep(step->change) : "the settings change");
    const auto edit = [&](JobCatalog& catalog) {
        store(catalog, *next);
        return Status{};
    };
    const Status offered = commit(edit, [this, answer, answered, text] {
        port_.audit(text, {});
        answer(answered);
    });
    if (!offered.ok()) answer({asked.id, offered.error(), {}});
}

// The coordinator repeats the step in its next tick until the job has it.
void JobChanger::advance(std::uint64_t job, const GenerationAsked& step,
                         const std::function<void()>& done)
{
    const RosterAsked asked{.wish = step, .job = job};
    ask(port_.keeper.self().key, asked, [](const RosterAnswered& /*answer*/) {});
    done();
}

std::optional<Roster> JobChanger::preparerOf(std::uint64_t generation) const
{
    const Roster& cluster = port_.keeper.roster();
    if (prepares(cluster.change, generation)) return cluster;
    for (const CatalogObject& object : host_.catalog->objects)
        if (prepares(object.job.changes.change, generation))
            return rosterOfJob(cluster, object.job);
    return std::nullopt;
}

Status JobChanger::manageReprocessing(const std::string& client, const Command& command)
{
    const auto& asked = std::get<ManageJobCommand>(command.body);
    const std::optional<Roster> parent = preparerOf(asked.task);
    if (command.dryRun || !parent)
        return Error{Errc::kStale, "the leader has abandoned the change: repeat the command"};
    const bool isWanted =
        asked.action == JobAction::kDeploy && machineNamed(*parent, asked.sql) != nullptr;
    if (!keeper_.isWriting() && isWanted == (host_.catalog->ownerOfJob(asked.task) != nullptr)) {
        port_.clients.send(client, accepted({}, command, {}));
        return {};
    }
    FS_TRY_STATUS(commit([&](JobCatalog& catalog) {
        std::erase_if(catalog.reprocessing,
                      [&](const CatalogObject& one) { return one.job.parent == parent->job; });
        const CatalogObject* const owner = catalog.ownerOfJob(parent->job);
        if (isWanted)
            catalog.reprocessing.push_back({.name = owner != nullptr
                                                        ? catalog.fullName(*owner) + ".reprocessing"
                                                        : kReprocessingJob,
                                            .job = {.id = asked.task,
                                                    .since = catalog.version + 1,
                                                    .partitions = parent->change.partitions,
                                                    .host = asked.sql,
                                                    .parent = parent->job}});
        return Status{};
    }));
    return Error{Errc::kBusy, "the leader has not stored the reprocessing job yet"};
}

void JobChanger::endAbandonedReprocessing()
{
    const auto isAbandoned = [this](const CatalogObject& one) { return !preparerOf(one.job.id); };
    if (std::ranges::none_of(host_.catalog->reprocessing, isAbandoned)) return;
    // A failure is repeated in the next tick.
    static_cast<void>(commit([&](JobCatalog& catalog) {
        std::erase_if(catalog.reprocessing, isAbandoned);
        return Status{};
    }));
}

Status checkJobTakes(const JobCatalog& catalog, const CatalogObject& object, const Command& command,
                     const Roster& cluster)
{
    // The job that it replaces would inherit the change.
    if (!object.job.host.empty() && !onlyAsks(command))
        return Error{Errc::kUnsupported, "the reprocessing job cannot be changed"}.withAdvice(
            "wait for the switch, and change the job that it replaces");
    const auto* const manage = std::get_if<ManageJobCommand>(&command.body);
    if (manage == nullptr) return {};
    const JobAction action = manage->action;
    const std::string title = printable(catalog.titleOf(object));
    if (object.kind != ObjectKind::kJob
        && (action == JobAction::kDeploy || action == JobAction::kRollBack))
        return Error{Errc::kUnsupported, "a statement defines the job of " + title}.withAdvice(
            "use CREATE OR REPLACE; SHOW VERSIONS has the statements for a rollback");
    if (object.kind != ObjectKind::kJob && action == JobAction::kBackUp)
        return Error{Errc::kUnsupported, title + " is saved with the catalog"}.withAdvice(
            "use `foreshard backup`");
    return checkJobsMayChange(cluster);
}

}  // namespace foreshard
