#include "engine/job/edit/job_edit.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/connectors/broker/message_rows.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/dataflow/edge/stages/stage_cutter.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/job/directory/job_meaning.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/table/plan_schema.h"

#include <algorithm>

namespace foreshard {
namespace {

// Added stages take the slots of stage 0, which needs only one. A star join needs two per bucket.
constexpr std::uint32_t kAddedStageSlots = 1024;
constexpr std::uint32_t kAddedStageSlotsMin = 32;

// Nothing: the source is not a broker.
Result<std::optional<MessageRows>> messageRowsOf(const StreamSchema& schema, std::size_t source)
{
    if (!isBrokerUri(sourceText(schema, source))) return std::optional<MessageRows>();
    FS_TRY(const FeedOptions feed, parseFeedOptions(sourceText(schema, source)));
    FS_TRY(MessageRows rows, MessageRows::make(feed, schema, source));
    return std::optional(std::move(rows));
}

// A new column may need a detected option that the stored columns did not.
void keepDetectedFormat(std::vector<std::string>& words, const std::vector<std::string>& stored)
{
    std::erase_if(words, [&stored](const std::string& word) {
        if (!isDetectedWord(word)) return false;
        const std::string option = word.substr(0, word.find('=', kDetectedPrefix.size()) + 1);
        return std::ranges::any_of(stored, [&](auto& one) { return one.starts_with(option); });
    });
    std::ranges::copy_if(stored, std::back_inserter(words), isDetectedWord);
}

// Fills `edit.tables`, and returns the tables that are parsed as before.
Result<std::set<std::string>> matchTables(JobEdit& edit, const sql::Plan& wanted)
{
    std::set<std::string> same;
    StreamSchema& schema = edit.schema;
    for (std::size_t i = 0; i < wanted.sources.size(); ++i) {
        const auto old = sql::indexOfName(edit.storedPlan.sources, wanted.sources[i].name);
        edit.tables.push_back(old);
        if (!old) continue;
        FS_TRY(const StreamSchema before, schemaOfSource(edit.storedSchema, *old));
        FS_TRY(const StreamSchema now, schemaOfSource(schema, i));
        if (!declaresSameFormat(before, now)) continue;
        same.insert(wanted.sources[i].name);
        keepDetectedFormat(schema.sources.empty() ? schema.dialect : schema.sources[i].options,
                           before.dialect);
    }
    return same;
}

Status usePlan(StreamSchema& schema, const sql::Plan& plan)
{
    FS_TRY(const Job job, jobOf(schema));
    const std::vector<NamedSource> unnamed(plan.sources.size());
    schema.operators = sql::schemaOfPlan(plan, unnamed, job.idleMs).operators;
    return {};
}

std::vector<std::optional<sql::ColumnList>> shufflesInto(const sql::Plan& plan, std::size_t stage)
{
    std::vector<std::optional<sql::ColumnList>> keys;
    for (const sql::StageInput& input : plan.stages[stage].inputs)
        keys.push_back(input.fromSource ? std::nullopt : plan.stages[input.from].shuffle);
    return keys;
}

// False: the keys of a kept stage would move to other partitions. A stage that partitionPlan() adds
// has the name of its receiver, and a suffix.
bool matchStages(JobEdit& edit, const sql::PlanEdit& whole)
{
    for (std::size_t i = 0; i < edit.plan.stages.size(); ++i) {
        const std::string& name = edit.plan.stages[i].name;
        StageEdit& stage = edit.stages.emplace_back();
        stage.kept = sql::indexOfName(edit.storedPlan.stages, name);
        if (whole.copies.contains(name))
            stage.copied = sql::indexOfName(edit.storedPlan.stages, whole.copies.at(name));
        const std::string receiver = name.substr(0, name.rfind('-'));
        stage.catchesUp = whole.fresh.contains(name) || whole.fresh.contains(receiver);
        stage.hasNewSteps = whole.changed.contains(name) || whole.changed.contains(receiver);
        stage.losesFrames = whole.changed.contains(name) && whole.changed.at(name);
        const auto old = stage.kept ? stage.kept : stage.copied;
        if (old && shufflesInto(edit.storedPlan, *old) != shufflesInto(edit.plan, i)) return false;
    }
    return true;
}

// Gives `size` slots to each stage that has none.
bool addSlots(std::vector<SlotRange>& slots, std::uint32_t size)
{
    const std::uint32_t ofRecords = slotOfHash(keyHash({}));
    SlotRange next{0, size};
    const auto overlaps = [&next](SlotRange one) {
        return one.first < next.last && next.first < one.last;
    };
    for (SlotRange& own : slots) {
        if (own.first < own.last) continue;
        while (overlaps({ofRecords, ofRecords + 1}) || std::ranges::any_of(slots, overlaps))
            next = {next.last, next.last + size};
        if (next.last > kSlotCount) return false;
        own = next;
    }
    return true;
}

Result<std::vector<SlotRange>> chooseSlots(const JobEdit& edit)
{
    std::vector<SlotRange> kept(edit.stages.size());
    std::uint32_t free = kSlotCount;
    std::uint32_t added = 0;
    for (std::size_t i = 0; i < kept.size(); ++i) {
        const auto old = edit.stages[i].kept;
        if (old) kept[i] = sql::slotsOfPlanStage(edit.storedPlan, *old + 1);
        free -= kept[i].last - kept[i].first;
        added += old ? 0U : 1U;
    }
    // Later edits can add as many stages as a job may have.
    const auto reserved =
        static_cast<std::uint32_t>(sql::Plan::kStagesMax + 2 - kept.size()) * kAddedStageSlotsMin;
    for (std::uint32_t size = kAddedStageSlots; size >= kAddedStageSlotsMin; size /= 2) {
        if (size > kAddedStageSlotsMin && added * size + reserved > free) continue;
        if (std::vector<SlotRange> slots = kept; addSlots(slots, size)) return slots;
    }
    return Error{Errc::kUnsupported, "the stored plan leaves no slots for another stage"}
        .withAdvice("run the job with --reprocess");
}

std::string describeOutput(const sql::OutputEdit& output, const sql::Plan& stored,
                           const char* input)
{
    if (output.continues) return output.name + " keeps its rows and changes from now on";
    if (output.keptFrom && output.keptFrom != output.name)
        return *output.keptFrom + " is kept as " + output.name;
    if (output.keptFrom)
        return output.name + (output.isRenamed ? " is kept with new column names" : " is kept");
    std::string text = output.name + (output.replaces ? " is recomputed" : " is computed");
    const char* before = " from ";
    const auto add = [&](const char* what, const std::string& name) {
        text.append(std::exchange(before, " and ")).append(what).append(name);
    };
    for (const std::string& state : output.states)
        add("the current rows of ", state);
    for (const std::string& table : output.tables)
        add(sql::indexOfName(stored.sources, table) ? input : "the new table ", table);
    if (!output.obstacle.empty()) text += ", and cannot continue because " + output.obstacle;
    return text;
}

}  // namespace

Result<std::optional<JobEdit>> JobEdit::between(const StreamSchema& stored,
                                                const StreamSchema& wanted,
                                                std::uint32_t partitions, sql::AppliesTo scope)
{
    FS_TRY(const auto before, sql::planOf(stored));
    FS_TRY(const auto compiled, sql::planOf(wanted));
    if (!before || !compiled) return std::optional<JobEdit>();
    JobEdit edit{stored, wanted, *before, {}, partitions, {}, {}, {}, {}};
    FS_TRY(const std::set<std::string> sameTables, matchTables(edit, *compiled));
    if (std::ranges::none_of(edit.tables, [](auto old) { return old.has_value(); }))
        return std::optional<JobEdit>();
    FS_TRY(sql::PlanEdit whole, sql::editPlan(sql::withoutShuffles(*before),
                                              sql::withoutShuffles(*compiled), sameTables, scope));
    FS_TRY_STATUS(usePlan(edit.schema, whole.plan));
    FS_TRY(const PartitionedJob divided, partitionJob(edit.schema, partitions));
    FS_TRY(edit.plan, sql::decodePlan(divided.schema.operators.front().code));
    if (!matchStages(edit, whole)) return std::optional<JobEdit>();
    FS_TRY(const std::vector<SlotRange> slots, chooseSlots(edit));
    sql::pinSlots(edit.plan, slots);
    FS_TRY_STATUS(usePlan(edit.schema, edit.plan));
    edit.outputs = std::move(whole.outputs);
    edit.removed = std::move(whole.removed);
    return std::optional(std::move(edit));
}

Result<JobEdit> JobEdit::withoutFramesOf(const StreamSchema& stored, std::uint32_t partitions,
                                         const std::set<std::uint32_t>& stages)
{
    FS_TRY(const auto plan, sql::planOf(stored));
    FS_CHECK(plan != nullptr);
    JobEdit edit{stored, stored, *plan, *plan, partitions, {}, {}, {}, {}};
    for (std::uint32_t i = 0; i < plan->stages.size(); ++i)
        edit.stages.push_back({.kept = i, .losesFrames = stages.contains(i + 1)});
    for (std::size_t i = 0; i < plan->sources.size(); ++i)
        edit.tables.emplace_back(i);
    return edit;
}

bool JobEdit::keepsAnOutput() const
{
    return std::ranges::any_of(outputs, [](const auto& one) { return one.keptFrom.has_value(); });
}

bool JobEdit::changesOutputs() const
{
    return !removed.empty() || std::ranges::any_of(outputs, [](const auto& one) {
        return !one.keptFrom || one.isRenamed || one.continues;
    });
}

bool JobEdit::changesTables() const
{
    const auto name = &sql::SourceTable::name;
    return !std::ranges::equal(storedPlan.sources, plan.sources, {}, name, name);
}

bool JobEdit::discards() const
{
    return !removed.empty() || std::ranges::any_of(outputs, &sql::OutputEdit::replaces);
}

bool JobEdit::readsStoredRows() const
{
    for (std::size_t table = 0; table < tables.size(); ++table)
        if (readsStoredRowsOf(table)) return true;
    return false;
}

bool JobEdit::readsStoredRowsOf(std::size_t table) const
{
    return tables[table] && std::ranges::any_of(outputs, [&](const sql::OutputEdit& output) {
               return std::ranges::count(output.tables, plan.sources[table].name) > 0;
           });
}

bool JobEdit::mustLoadFirst(std::size_t table) const
{
    const std::vector<SourceSet> read = tablesOfStages(plan);
    for (std::size_t i = 0; i < read.size(); ++i)
        if (plan.stages[i].output && plan.stages[i].retracts && read[i][table]
            && read[i].count() > 1)
            return true;
    return false;
}

std::optional<std::uint32_t> JobEdit::numberOfStage(std::uint32_t stored) const
{
    if (stored == 0) return 0;
    for (std::uint32_t i = 0; i < stages.size(); ++i)
        if (stages[i].kept == std::size_t{stored} - 1) return i + 1;
    return std::nullopt;
}

bool JobEdit::keepsHistoryOf(std::uint32_t stored) const
{
    const std::optional<std::uint32_t> number = numberOfStage(stored);
    return number && (*number == 0 || !stages[*number - 1].losesFrames);
}

std::vector<std::string> JobEdit::describe(bool rereadsSources) const
{
    const char* const input = rereadsSources ? "the source of " : "the stored input of ";
    std::vector<std::string> phrases;
    phrases.reserve(outputs.size() + removed.size());
    for (const sql::OutputEdit& output : outputs)
        phrases.push_back(describeOutput(output, storedPlan, input));
    for (const std::string& name : removed)
        phrases.push_back(name + " is removed");
    for (const sql::SourceTable& table : storedPlan.sources)
        if (!sql::indexOfName(plan.sources, table.name))
            phrases.push_back("the stored input of " + table.name + " is deleted");
    for (std::size_t i = 0; i < tables.size(); ++i)
        if (!tables[i] && mustLoadFirst(i))
            phrases.push_back("all outputs wait until " + plan.sources[i].name + " is loaded");
    return phrases;
}

Status checkStoredRows(const StreamSchema& stored, std::size_t before, const StreamSchema& wanted,
                       std::size_t now)
{
    const auto refuse = [](const std::string& cause) {
        return Error{Errc::kUnsupported, "the job cannot be reprocessed: " + cause};
    };
    FS_TRY(const auto storedRows, messageRowsOf(stored, before));
    FS_TRY(const auto wantedRows, messageRowsOf(wanted, now));
    if (storedRows && wantedRows && !wantedRows->canReadRowsOf(*storedRows))
        return refuse(
            "it uses other message fields than the buffer boxes have: read the source again into "
            "another --data");
    FS_TRY(const Dialect storedDialect, dialectOf(stored, before));
    FS_TRY(const Dialect wantedDialect, dialectOf(wanted, now));
    if (storedDialect.encoding == wantedDialect.encoding) return {};
    return refuse(
        "--encoding has changed, and the buffer boxes hold decoded text: use another --data");
}

Result<Bytes> messageHeaderOf(const StreamSchema& schema)
{
    FS_TRY(const auto messages, messageRowsOf(schema, 0));
    return messages ? Bytes(messages->headerLine()) : Bytes();
}

}  // namespace foreshard
