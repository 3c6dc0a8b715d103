// An operator who changes the job of change_model.h. The program's planners choose each method, and
// its builders make the new state. The model follows what the confirmed plan has announced.
#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/worker/predecessor_steps.h"
#include "engine/common/base/error_reason.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/job/archive/replay/output_replay.h"
#include "engine/job/change/change_planner.h"
#include "engine/job/change/restore_planner.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/edit/edited_directory.h"
#include "engine/job/generation/source_division.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/table/plan_schema.h"
#include "engine/server/seeding/log_seeding.h"
#include "engine/simulation/partitions/change_model.h"
#include "engine/simulation/partitions/sim_switch.h"

#include <algorithm>

namespace foreshard::sim {
namespace {

struct JobVersionModel {
    Roster roster;
    Thresholds thresholds = kFirstThresholds;
    std::array<OutputHistory, kChangingOutputs.size()> outputs = {};
    InputPosition counted = {};    // the operator has given up the input before it
    InputPosition unneeded = {};   // no recovery reads the input before it
    std::uint64_t recomputed = 0;  // the last generation that has rewritten a sink
    bool hasStaleKeys = false;     // after a restore, until the last input has updated every key
    std::string method = {};
    // Of the generation before this one.
    std::uint64_t previous = 0;
    SavepointCut previousCut = {};
    InputPosition previousEnd = {};
};

Result<InputPosition> inputPositionOf(const StreamSchema& schema, const GenerationCopy& copy)
{
    InputPosition position;
    for (const SavedPartition& saved : copy.partitions) {
        FS_TRY(const auto sources, positionsBySource(schema, saved.position()));
        if (sources.front().cursor.empty()) continue;
        FS_TRY(const std::vector<LogPartition> inputs, decodeCursor(sources.front().cursor));
        for (const LogPartition& input : inputs)
            position[input.id] = input.place.next;
    }
    return position;
}

sql::Plan planIn(const StreamSchema& schema)
{
    return sql::decodePlan(schema.operators.front().code).value();
}

class SimChanges final : public SimSwitch {
public:
    SimChanges(ClusterContext& context, SimCluster& cluster, Instant end)
        : SimSwitch(context, cluster, end)
    {
        context.changesSinks = true;
        context.checkSinks = [this] { return checkFinalSinks(); };
        JobVersionModel& first = versions_[kFirstStorage] = {context.roster};
        for (std::size_t i = 0; i < kChangingOutputs.size(); ++i) {
            context.sinks[i] = SharedSink(
                i == kKeyedOutput ? TopicJob::SinkRows::kUpserts : TopicJob::SinkRows::kCells,
                kChangingOutputs.at(i));
            first.outputs.at(i) = {kFirstThresholds.at(i), {}};
        }
    }

private:
    enum class Wish : std::uint8_t {
        kDeploy,
        kFromNow,
        kRepartition,
        kRollBack,
        kRestore
    };

    bool isUnfinished() const override { return !context().hasInputOf(context().roster); }

    // Rows of the input expire, or the topic is created again and has only the later rows.
    void harmInput(const Change& change)
    {
        const std::uint32_t fate = process().below(100);
        if (isUnfinished() || fate >= 24) return;
        for (auto& [input, log] : context().job.topics) {
            const std::uint64_t unneeded = versions_.at(storageOf(change.old)).unneeded[input];
            for (std::uint64_t& first = retained_[input]; first < unneeded; ++first)
                hasLostInput_ = log[first].isExpired = true;
            if (fate >= 4) continue;
            std::erase_if(log,
                          [now = context().world.now()](const auto& one) { return one.at <= now; });
            retained_[input] = 0;
            hasLostInput_ = true;
            context().firstWithInput = change.next.generation;
        }
        ++context().counts[fate < 4 ? "inputs_recreated" : "inputs_expired"];
    }

    bool isRetained(InputPosition from) const
    {
        return std::ranges::all_of(retained_,
                                   [&](auto& one) { return one.second <= from[one.first]; });
    }

    // The end of an earlier generation serves as a savepoint or as a backup.
    void drawWish(Change& change)
    {
        const JobVersionModel& old = versions_.at(storageOf(change.old));
        using enum Wish;
        constexpr std::array kWishes = {kDeploy,   kDeploy,  kFromNow, kRepartition,
                                        kRollBack, kRestore, kRollBack};
        wish_ = kWishes.at(process().below(old.previous == 0 ? 4 : kWishes.size()));
        if (isUnfinished()) wish_ = Wish::kDeploy;
        next_ = old;
        successor_ = &old;
        while (successor_->previous > kFirstStorage && process().below(2) == 0)
            successor_ = &versions_.at(successor_->previous);
        if (wish_ == Wish::kRestore && (!canReturn() || earlier().recomputed != old.recomputed))
            wish_ = Wish::kRollBack;
        if (wish_ == Wish::kRepartition)
            change.next.partitions =
                1 + (change.old.partitions + process().below(3)) % kSimPartitionsMax;
        else if (wish_ >= Wish::kRollBack)
            next_.thresholds = earlier().thresholds;
        for (std::uint32_t left = 1 + process().below(5); wish_ <= Wish::kFromNow && left > 0;
             --left) {
            std::int64_t& threshold = next_.thresholds.at(process().below(kChangingOutputs.size()));
            threshold = process().below(90);
        }
        const bool recomputesTopic =
            (wish_ == Wish::kDeploy || wish_ == Wish::kRollBack)
            && next_.thresholds[kTopicOutput] != old.thresholds[kTopicOutput];
        if (!recomputesTopic && !isUnfinished()) return;
        change.next.settings.back() = static_cast<char>('0' + context().sinks.size());
        context().sinks.emplace_back(TopicJob::SinkRows::kCells, kChangingOutputs[kTopicOutput]);
    }

    const JobVersionModel& earlier() const { return versions_.at(successor_->previous); }
    bool canReturn() const
    {
        return !successor_->previousCut.empty() && context().hasInputOf(earlier().roster)
               && isRetained(successor_->previousEnd);
    }

    Status plan(Change& change) override
    {
        if (change.old.version != context().roster.version
            || change.old.change.step != GenerationStep::kNone)
            return Error{Errc::kBusy, "the previous change has not ended"};
        harmInput(change);
        drawWish(change);
        saved_ = {};
        if (wish_ == Wish::kRestore) {
            plan_ = {JobMethod::kSavepoint};
            FS_TRY_STATUS(
                copy(earlier().roster, successor_->previousCut, RestoreDepth::kRecovery, saved_));
        } else {
            FS_TRY(plan_, askPlanner(change));
        }
        if (plan_.isPartial() && !hasLostInput_)
            context().violations.report("plan", "the loss is avoidable: " + plan_.text());
        // The model does not know where the stored input begins.
        if (plan_.method < JobMethod::kEdit || (plan_.isPartial() && plan_.edit))
            return Error{Errc::kInvalid, "the operator declines the plan"};
        next_.method = wish_ == Wish::kRestore ? "restore" : nameOf(plan_.method);
        if (plan_.rereadsSources) next_.method = "reread";
        context().world.note("plan: " + plan_.text(next_.method));
        if (plan_.method == JobMethod::kSavepoint)
            change.next.partitions = earlier().roster.partitions;
        if (plan_.discards && !plan_.edit)
            change.next.runStream = partitionStream(change.next.generation << 16U | 1U, 0);
        if (plan_.edit) change.depth = RestoreDepth::kHistory;
        change.stopsJob = !isUnfinished();
        change.awaitsSinks =
            change.stopsJob
            && (wish_ == Wish::kRepartition || wish_ == Wish::kRestore || process().below(2) == 0);
        return {};
    }

    Result<ChangePlan> askPlanner(const Change& change)
    {
        const std::vector<SinkUri> bound = context().sinkUrisOf(change.old);
        ChangeFacts facts{
            .stored = context().schemaOf(change.old),
            .wanted = changingSchema(next_.thresholds),
            .isSameQuery = next_.thresholds == versions_.at(storageOf(change.old)).thresholds,
            .partitions = change.old.partitions,
            .isFailing = isUnfinished(),
            .hasSavepoint = wish_ == Wish::kRollBack && canReturn(),
            .sinks = context().sinkUrisOf(change.next)};
        facts.isBound = [&bound](const ChangePlan& /*plan*/, const SinkUri& sink) {
            return std::ranges::count(bound, sink.uri, &SinkUri::uri) > 0;
        };
        bool isUnavailable = false;
        facts.examine = [&](ChangePlan& plan) -> Status {
            if (plan.method == JobMethod::kSettings && !facts.isSameQuery)
                return Error{Errc::kInvalid, "the query differs", ErrorReason::kDifferentJob};
            Status status = examine(change, plan);
            isUnavailable =
                isUnavailable || (!status.ok() && status.error().code == Errc::kUnavailable);
            return status;
        };
        ChangeRequest request{Reprocessing::kAlsoIfEditFails, wish_ == Wish::kFromNow,
                              wish_ == Wish::kRepartition};
        // The planner would choose a savepoint only after the input has expired.
        if (facts.hasSavepoint && change.next.settings != change.old.settings
            && process().below(2) == 0)
            request.confirmed = JobMethod::kSavepoint;
        Result<ChangePlan> plan = planChange(request, facts);
        return isUnavailable ? Error{Errc::kUnavailable, "the broker is unavailable"} : plan;
    }

    Status examine(const Change& change, ChangePlan& plan)
    {
        for (const SinkUri& sink : plan.sinks.filled)
            if (sink.output == kChangingOutputs[kTopicOutput]
                && change.next.settings == change.old.settings)
                return Error{Errc::kInvalid, "the rows of a topic cannot be taken back"};
        if (plan.method == JobMethod::kSavepoint) return examineSavepoint();
        if (plan.method == JobMethod::kReprocess || plan.rereadsSources) {
            if (hasLostInput_) plan.losses = {"the source has lost input"};
            plan.mayHaveLostPosition = isUnfinished();
        } else if (plan.method == JobMethod::kEdit) {
            GenerationCopy stored;
            FS_TRY_STATUS(copy(change.old, {}, RestoreDepth::kHistory, stored));
            if (std::ranges::any_of(stored.partitions,
                                    std::bind_front(lacksStoredRows, std::cref(*plan.edit))))
                plan.losses = {"the stored input is incomplete"};
        }
        return {};
    }

    // The simulated sinks can be filled only by replaying all frames.
    Status examineSavepoint()
    {
        const StreamSchema& schema = context().schemaOf(earlier().roster);
        FS_TRY_STATUS(
            copy(earlier().roster, successor_->previousCut, RestoreDepth::kHistory, saved_));
        FS_TRY(const auto job, compileJob(schema));
        for (const SavedPartition& saved : saved_.partitions) {
            for (const char* const output : kChangingOutputs) {
                const OutputReplay replay(*job, saved.control(),
                                          sinkOutputOf(schema, output).value().stage);
                if (saved.archive()) FS_TRY_STATUS(replay.checkFrames(*saved.archive()));
            }
        }
        return {};
    }

    Status build(Change& change) override
    {
        const JobVersionModel& old = versions_.at(storageOf(change.old));
        JobVersionModel next = next_;
        next.roster = change.next;
        next.previous = storageOf(change.old);
        next.previousCut = change.cut;
        FS_TRY(next.previousEnd, inputPositionOf(context().schemaOf(change.old), change.stopped));
        const bool isStillStopped = context().roster.change.step == GenerationStep::kPreparing;
        if (change.awaitsSinks && isStillStopped) {
            if (const std::string wrong = checkSinks(old, next.previousEnd); !wrong.empty())
                context().violations.report("results", "at a savepoint, " + wrong);
        }
        change.seeds.clear();
        FS_TRY(const StreamSchema schema, buildByPlan(change));
        context().schemas[change.next.generation] = schema;
        if (plan_.edit || plan_.discards) {
            change.record.emplace().schema = schema;
            change.record->sinks = namesOfSinks(plan_.sinks.continued);
        }
        followPlan(next);
        versions_[change.next.generation] = std::move(next);
        return {};
    }

    // Returns the new generation's job.
    Result<StreamSchema> buildByPlan(Change& change)
    {
        if (plan_.edit) {
            FS_TRY_STATUS(buildEdit(change));
            return plan_.edit->schema;
        }
        if (plan_.method == JobMethod::kSavepoint) {
            const StreamSchema& schema = context().schemaOf(earlier().roster);
            if (wish_ == Wish::kRestore) FS_TRY_STATUS(buildRestore(change, schema));
            for (std::size_t i = change.seeds.size(); i < saved_.partitions.size(); ++i)
                FS_TRY_STATUS(
                    addSeed(change, saved_.partitions[i], saved_.partitions[i].data(), {}));
            return schema;
        }
        StreamSchema whole = changingSchema(next_.thresholds);
        if (plan_.method == JobMethod::kRepartition) {
            const sql::Plan stored = planIn(context().schemaOf(change.old));
            whole.operators =
                sql::schemaOfPlan(sql::withoutShuffles(stored), {NamedSource{}}).operators;
            FS_TRY_STATUS(divide(change, whole, sql::slotsOfStages(stored)));
        }
        FS_TRY(const PartitionedJob divided, partitionJob(whole, change.next.partitions));
        return divided.schema;
    }

    Status buildEdit(Change& change)
    {
        SourceHistory history;
        history.open = std::bind_front(
            openTopicHistory, TopicAccess{context().world, context().job.topics,
                                          [] { return true; }, context().counts["cuts_copied"]});
        history.onBatch = [](std::size_t /*rows*/) { return Status{}; };
        Bytes replaced;
        for (const SinkUri& sink : plan_.sinks.filled)
            replaced += sink.uri + '\n';
        for (std::uint32_t i = 0; i < change.old.partitions; ++i) {
            const SavedPartition& saved = change.stopped.partitions[i];
            if (!plan_.rereadsSources && lacksStoredRows(*plan_.edit, saved))
                return Error{Errc::kBusy, "input has been deleted since the plan was made"};
            history.share = {i, change.old.partitions};
            FS_TRY_STATUS(addEdited(change, *plan_.edit, saved,
                                    plan_.rereadsSources ? &history : nullptr, nullptr));
            if (!replaced.empty())
                change.objects[i][kReplacedSinksObject] = {SharedBytes(replaced)};
        }
        return {};
    }

    Status buildRestore(Change& change, const StreamSchema& schema)
    {
        RestoreFacts facts{outputStreamOf(change.old, 0)};
        facts.findLostInput = [] { return std::string(); };
        for (const SavedPartition& saved : saved_.partitions) {
            FS_TRY(facts.partitions.emplace_back(), SavedOutputs::of(saved, planIn(schema)));
        }
        for (const SinkUri& uri : context().sinkUrisOf(change.old)) {
            facts.sinks.push_back({uri, sinkOutputOf(schema, uri.output).value().stage});
            for (std::uint32_t i = 0; i < kSimPartitionsMax; ++i) {
                const SharedSink::Progress& progress = context().sinkAt(uri).progressOf(i);
                facts.sinks.back().parts.push_back({progress.stream, progress.frames});
            }
        }
        const RestorePlan plan = planRestore(facts, {.acceptsRepeats = true});
        plan_.sinks = plan.sinks;
        if (!plan.sinks.blocking.empty()) return Error{Errc::kInvalid, plan.text()};
        FS_TRY(const JobEdit edit,
               JobEdit::withoutFramesOf(schema, change.next.partitions, plan.renumberedStages));
        for (std::size_t i = 0; i < plan.renumberings.size(); ++i)
            FS_TRY_STATUS(
                addEdited(change, edit, saved_.partitions[i], nullptr, &plan.renumberings[i]));
        return {};
    }

    Status addEdited(Change& change, const JobEdit& edit, const SavedPartition& saved,
                     const SourceHistory* history, const ShardRenumbering* renumbering)
    {
        EdgeOptions options;
        options.doors = std::make_shared<SourceDoors>();
        SourceSnapshot counts;
        const DataDirectory to = "copy-" + std::to_string(++context().counts["copies"]);
        EditRequest request{
            edit, saved, to, options, true, counts, process().env().strand.wallNow()};
        request.history = history;
        request.renumbering = renumbering;
        FS_TRY(Objects checkpoints, writeEditedDirectory(request, process().env().random));
        return addSeed(change, saved, to, std::move(checkpoints));
    }

    // The next partition starts from `data`, with these objects and those of `saved`.
    static Status addSeed(Change& change, const SavedPartition& saved, const DataDirectory& data,
                          Objects objects)
    {
        FS_TRY(SavedPartition seed, SavedPartition::open(saved.disk(), data));
        Repository& repository = *saved.disk().repository();
        FS_TRY(const std::vector<std::string> names, objectsToSeed(repository, seed.control()));
        for (const std::string& name : names) {
            FS_TRY(Bytes content, repository.get(name));
            objects.try_emplace(name, Pieces{SharedBytes(std::move(content))});
        }
        change.objects[static_cast<std::uint32_t>(change.seeds.size())] = std::move(objects);
        change.seeds.push_back(std::move(seed));
        return {};
    }

    void followPlan(JobVersionModel& next) const
    {
        const InputPosition& end = next.previousEnd;
        next.unneeded = end;
        if (plan_.discards) next.recomputed = next.roster.generation;
        if (plan_.method == JobMethod::kReprocess) {
            next.counted = plan_.isPartial() ? retained_ : InputPosition();
            next.unneeded = {};
        }
        if (plan_.method == JobMethod::kSavepoint) {
            next.counted = earlier().counted;
            next.unneeded = successor_->previousEnd;
        }
        for (std::size_t i = 0; i < kChangingOutputs.size(); ++i) {
            OutputHistory& output = next.outputs.at(i);
            const std::int64_t threshold = next.thresholds.at(i);
            const auto planned =
                std::ranges::find(plan_.outputs, kChangingOutputs.at(i), &PlannedOutput::name);
            const bool repeats = i != kKeyedOutput
                                 && std::ranges::count(plan_.sinks.repeating,
                                                       kChangingOutputs.at(i), &SinkUri::output)
                                        > 0;
            if (repeats)
                output.continueWith(threshold, end, successor_->previousEnd);
            else if (plan_.method == JobMethod::kSavepoint)
                output = earlier().outputs.at(i);
            else if (planned->origin == OutputOrigin::kContinued)
                output.continueWith(threshold, end, end);
            else if (planned->origin != OutputOrigin::kKept)
                output = {threshold, next.counted};
        }
        next.hasStaleKeys = next.hasStaleKeys || wish_ == Wish::kRestore;
    }

    std::string checkSinks(const JobVersionModel& version, const std::optional<InputPosition>& end)
    {
        const std::vector<std::size_t> sinks = sinksOf(version.roster);
        for (std::size_t i = 0; i < sinks.size(); ++i) {
            if (i == kKeyedOutput && end && version.hasStaleKeys) continue;
            const std::string wrong = firstDifference(
                context().sinks[sinks[i]].rows(),
                version.outputs.at(i).rows(context().job.topics, i == kKeyedOutput, end));
            if (!wrong.empty())
                return kChangingOutputs.at(i) + (" after " + version.method + wrong);
        }
        return {};
    }

    std::string checkFinalSinks()
    {
        const JobVersionModel& last = versions_.at(storageOf(context().roster));
        std::map<std::string, std::uint64_t> methods;
        for (const JobVersionModel* one = &last; one->previous != 0;
             one = &versions_.at(one->previous))
            context().counts["method_" + one->method] = ++methods[one->method];
        return checkSinks(last, std::nullopt);
    }

    std::map<std::uint64_t, JobVersionModel> versions_;  // by storageOf(); also the abandoned ones
    InputPosition retained_;
    bool hasLostInput_ = false;
    // Of the current change.
    Wish wish_ = Wish::kDeploy;
    JobVersionModel next_;
    const JobVersionModel* successor_ = nullptr;  // of the version to return to
    GenerationCopy saved_;                        // of that version
    ChangePlan plan_;
};

}  // namespace

std::unique_ptr<SimClient> startChanges(ClusterContext& context, SimCluster& cluster, Instant end)
{
    return std::make_unique<SimChanges>(context, cluster, end);
}

}  // namespace foreshard::sim
