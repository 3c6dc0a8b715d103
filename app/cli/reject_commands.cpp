// `foreshard rejects` and `foreshard retry`: rows that could not be read.
#include "app/cli/commands.h"
#include "app/cli/origin.h"
#include "app/cli/run/retry.h"
#include "app/cli/run/run_settings.h"
#include "engine/server/report/reject_keys.h"
#include "app/settings/row_options.h"
#include "engine/job/archive/proof_range.h"
#include "engine/common/model/job/event_time.h"
#include "engine/job/archive/row_lists.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/job/archive/tracing/locate.h"
#include "engine/job/archive/rejects.h"
#include "engine/connectors/format/readable.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/table/describe_job.h"

namespace foreshard {
namespace {

using Counts = std::map<RejectReason, std::uint64_t>;

struct Flags {
    RetryWords words;
    std::string reason;
    std::uint64_t limit = UINT64_MAX;
    bool json = false;
    bool late = false;
    std::string job;
    PartitionChoice partition;
};

Status prepare(Flags& flags)
{
    std::string names;
    for (int i = 0; i < kRejectReasonCount; ++i) {
        const auto reason = static_cast<RejectReason>(i);
        if (!isFault(reason)) continue;
        if (flags.reason == rejectReasonName(reason) || flags.reason == rejectReasonText(reason)
            || flags.reason == rejectReasonKey(reason))
            flags.words.reason = reason;
        names += (names.empty() ? "" : ", ") + std::string(rejectReasonName(reason));
    }
    if (flags.reason.empty() || flags.words.reason) return {};
    return Error{Errc::kInvalid,
                 "--reason " + flags.reason + ": unknown reason: use one of " + names};
}

const char* reasonOf(const RejectedRow& row)
{
    return row.record.kind == RecordKind::kData ? "late" : rejectReasonName(row.record.reason);
}

std::string rowText(const RejectedRow& row, const std::string& detail = {})
{
    constexpr std::size_t kShownBytes = 400;
    std::string text = "offset " + std::to_string(row.record.offset);
    if (row.line > 0)
        text += (row.lines > 1 ? ", lines " + std::to_string(row.line) + '-' : ", line ")
                + std::to_string(row.line + row.lines - 1);
    if (!row.origin.empty()) text += " of " + printable(row.origin);
    return text + ": " + reasonOf(row) + ": " + readable(lineOf(row.record), kShownBytes) + '\n'
           + (detail.empty() ? "" : "  " + printable(detail) + '\n');
}

std::string rowJson(const RejectedRow& row, const std::string& detail = {})
{
    return "\"offset\":" + std::to_string(row.record.offset)
           + ",\"origin\":" + jsonString(row.origin) + ",\"line\":" + std::to_string(row.line)
           + ",\"lines\":" + std::to_string(row.lines) + ",\"reason\":" + jsonString(reasonOf(row))
           + ",\"text\":" + jsonString(lineOf(row.record))
           + (detail.empty() ? "" : ",\"detail\":" + jsonString(detail));
}

std::string countsJson(const Counts& counts)
{
    std::string members;
    for (const auto& [reason, count] : counts)
        members += (members.empty() ? "" : ",") + jsonString(rejectReasonName(reason)) + ':'
                   + std::to_string(count);
    return '{' + members + '}';
}

void sayCounts(const Counts& counts, const std::string& what)
{
    for (const auto& [reason, count] : counts)
        say(std::to_string(count) + what + rejectReasonName(reason) + ": "
            + rejectReasonText(reason));
}

Status print(const std::string& text)
{
    if (writeOut(text)) return {};
    return Error{Errc::kIo,
                 "write to standard output: it is closed or full: check the pipe, or use --limit"};
}

// A stage does not know the source line of its rows, so the keys for that are empty.
std::string stageRowJson(const ListedRow& row)
{
    return "\"offset\":0,\"origin\":" + jsonString(row.place)
           + R"(,"line":0,"lines":0,"reason":"late","text":)" + jsonString(row.text)
           + ",\"time\":" + jsonString(isoMoment(row.timeMs))
           + ",\"watermark\":" + jsonString(isoMoment(row.watermarkMs));
}

std::string stageRowText(const ListedRow& row)
{
    return row.place + ": late: time " + isoMoment(row.timeMs) + ", watermark "
           + isoMoment(row.watermarkMs) + ": " + printable(row.text) + '\n';
}

// Prints the rows of one stream, or of all partitions in turn.
class Listing {
public:
    explicit Listing(const Flags& flags) : flags_(flags) {}

    Status printAll(const std::vector<PartitionCopy>& folders)
    {
        if (flags_.json) FS_TRY_STATUS(print(flags_.late ? "{\"late\":[" : "{\"rejects\":["));
        for (const PartitionCopy& folder : folders) {
            partition_ = flags_.partition ? kNoPartition : folder.partition;
            FS_TRY(const StreamSchema schema, schemaOf(disk_, folder.path));
            FS_TRY(const Archive archive, Archive::open(disk_, folder.path));
            begins_[partition_] = archive.begin();
            FS_TRY_STATUS(flags_.late ? printLate(folder.path, archive, schema)
                                      : printRejected(archive, schema));
        }
        if (flags_.json) return print("],\n" + totalsJson() + ',' + beginsJson() + "}\n");
        sayTotals();
        return {};
    }

private:
    static std::string prefixOf(std::uint32_t partition)
    {
        return partition == kNoPartition ? "" : partitionName(partition) + ": ";
    }

    // `members`: of the row's JSON object.
    Status printRow(const std::string& members, const std::string& text)
    {
        if (++rows_ > flags_.limit) return {};
        if (!flags_.json) return print(prefixOf(partition_) + text);
        const std::string partition =
            partition_ == kNoPartition ? "" : "\"partition\":" + std::to_string(partition_) + ',';
        return print((rows_ > 1 ? ",\n{" : "\n{") + partition + members + '}');
    }

    Status printLate(const std::string& data, const Archive& archive, const StreamSchema& schema)
    {
        FS_TRY(const auto plan, planToFollow(disk_, data));
        if (!plan)
            return forLateRows(archive, schema, [this](const RejectedRow& row) {
                return printRow(rowJson(row), rowText(row));
            });
        const auto visit = [this](const ListedRow& row) {
            return printRow(stageRowJson(row), stageRowText(row));
        };
        FS_TRY(const ControlState known, SingleControlLog::readHistory(disk_, data));
        FS_TRY(const auto notes, forLateStageRows({{}, archive, known, schema, *plan}, visit));
        for (const std::string& note : notes)
            say(prefixOf(partition_) + note, Tone::kWarning);
        return {};
    }

    Status printRejected(const Archive& archive, const StreamSchema& schema)
    {
        FS_TRY(const RejectExplainer explain, rejectExplainerOf(schema));
        return forRejectedRows(archive, schema, [&](const RejectedRow& row) -> Status {
            const RejectReason reason = row.record.reason;
            if (!row.rowStart || flags_.words.reason.value_or(reason) != reason) return {};
            ++(row.retriedAt ? retried_ : counts_[reason]);
            if (row.retriedAt || rows_ >= flags_.limit) return {};
            const std::string detail = explain(row.record, row.header);
            return printRow(rowJson(row, detail), rowText(row, detail));
        });
    }

    std::string totalsJson() const
    {
        if (flags_.late) return "\"count\":" + std::to_string(rows_);
        return "\"by_reason\":" + countsJson(counts_) + ",\"retried\":" + std::to_string(retried_);
    }

    std::string beginsJson() const
    {
        if (begins_.contains(kNoPartition))
            return "\"from_offset\":" + std::to_string(begins_.at(kNoPartition));
        std::string members;
        for (const auto& [partition, begin] : begins_)
            members += (members.empty() ? "" : ",") + jsonString(std::to_string(partition)) + ':'
                       + std::to_string(begin);
        return "\"from_offsets\":{" + members + '}';
    }

    void sayTotals() const
    {
        if (flags_.late && begins_.contains(kNoPartition)) {
            say("late rows from offset " + std::to_string(begins_.at(kNoPartition))
                + " on: " + std::to_string(rows_));
            return;
        }
        sayCounts(counts_, " rejected as ");
        if (flags_.late)
            say("late rows: " + std::to_string(rows_));
        else if (counts_.empty())
            say(flags_.words.reason ? "no rows were rejected for this reason"
                                    : "no rows were rejected");
        if (retried_ > 0)
            say(std::to_string(retried_) + " earlier rejects were reprocessed by `retry`");
        for (const auto& [partition, begin] : begins_)
            if (begin > 0)
                say(prefixOf(partition) + "retention has deleted the records before offset "
                        + std::to_string(begin),
                    Tone::kWarning);
    }

    const Flags& flags_;
    PosixDisk disk_;
    std::uint32_t partition_ = kNoPartition;  // unless several partitions are listed
    std::map<std::uint32_t, Offset> begins_;
    Counts counts_;
    std::uint64_t rows_ = 0;
    std::uint64_t retried_ = 0;
};

Status list(const Flags& flags)
{
    FS_TRY(const std::string data, dataOrDefaultCluster(flags.words.changes.data, "rejects"));
    FS_TRY(const auto folders,
           foldersToRead(data, flags.partition, Reading::kRecords, true, flags.job));
    return Listing(flags).printAll(folders);
}

Status retry(const Flags& flags)
{
    FS_TRY_STATUS(checkDataFolder(flags.words.changes.data));
    FS_TRY(const RetryOutcome outcome, retryRejects(flags.words));
    const std::string fed = std::to_string(outcome.fed);
    FS_TRY_STATUS(print(
        flags.json ? "{\"fed\":" + fed + ",\"left\":" + countsJson(outcome.left)
                         + ",\"more\":" + (outcome.more ? "true" : "false") + "}\n"
                   : fed + (flags.words.dryRun ? " would be reprocessed\n" : " reprocessed\n")));
    sayCounts(outcome.left, " still rejected as ");
    for (const std::string& warning : outcome.warnings)
        say(warning, Tone::kWarning);
    if (outcome.more)
        say("more rejects remain than fit in memory: run this command again", Tone::kWarning);
    return {};
}

std::shared_ptr<Flags> addCommon(CLI::App& command, Status (*work)(const Flags&), int& exitCode)
{
    auto flags = std::make_shared<Flags>();
    if (work == list)
        addOption(command, "--data DIR", flags->words.changes.data, kAnyDirectoryHelp);
    else
        addOption(command, "--data DIR", flags->words.changes.data, "data directory")->required();
    addOption(command, "--reason REASON", flags->reason,
              "only rows rejected for this reason, e.g. value-not-a-number");
    command.add_flag("--json", flags->json, "print one JSON document");
    command.callback([flags, work, &exitCode] {
        Status status = prepare(*flags);
        if (status.ok()) status = work(*flags);
        exitCode = status.ok() ? 0 : reportError(status.error());
    });
    return flags;
}

}  // namespace

void addRejectCommands(CLI::App& app, int& exitCode)
{
    CLI::App& rejects = *app.add_subcommand(
        "rejects", "list the rejected rows with their position, reason and text");
    Flags& listed = *addCommon(rejects, list, exitCode);
    addJobOption(rejects, listed.job);
    addPartitionOption(rejects, listed.partition);
    addOption(rejects, "--limit N", listed.limit, "maximum number to list; all are counted");
    rejects
        .add_flag("--late", listed.late, "list the rows that arrived after the watermark instead")
        ->excludes("--reason");

    CLI::App& command = *app.add_subcommand(
        "retry", "parse rejected rows again with other flags; valid rows are applied exactly once");
    RetryWords& words = addCommon(command, retry, exitCode)->words;
    RunWords& changes = words.changes;
    command.add_flag("--rejects")
        ->description("reprocess the rows that `foreshard rejects` lists")
        ->required();
    addDialOptions(command, changes.security);
    command.add_flag("--dry-run", words.dryRun, "only report how many rows would be applied");
    for (const auto& [option, word] : {std::pair{"--key FIELD", &changes.key},
                                       {"--value FIELD", &changes.value},
                                       {"--time FIELD", &changes.time},
                                       {"--type FIELD", &changes.type},
                                       {"--pattern REGEX", &changes.pattern},
                                       {"--where EXPR", &changes.where}})
        addOption(command, option, *word, "overrides the run's setting");
    addOption(command, "--let NAME=EXPR", changes.lets,
              "correct or add a field: \"total=ltrim(total, '$')\"; repeatable")
        ->allow_extra_args(false);
    addDialectOptions(command, changes.dialect);
    addOption(command, "--sink URI", changes.sinks,
              "the run's sinks; required for a server, or to keep parameters; repeatable")
        ->allow_extra_args(false);
}

}  // namespace foreshard
