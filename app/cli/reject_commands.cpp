// `foreshard rejects` and `foreshard retry`: rows that could not be read.
#include "app/cli/commands.h"
#include "app/cli/retry.h"
#include "app/cli/row_options.h"
#include "engine/archive/proof_range.h"
#include "engine/archive/rejects.h"
#include "engine/format/readable.h"
#include "engine/model/more_values.h"
#include "engine/model/plain_text.h"

namespace foreshard {
namespace {

using Counts = std::map<RejectReason, std::uint64_t>;

struct Flags {
    RetryWords words;
    std::string reason;
    std::uint64_t limit = UINT64_MAX;
    bool json = false;
};

Status prepare(Flags& flags)
{
    std::string names;
    for (int i = 0; i < kRejectReasonCount; ++i) {
        const auto reason = static_cast<RejectReason>(i);
        if (!isFault(reason)) continue;
        if (flags.reason == rejectReasonName(reason) || flags.reason == rejectReasonText(reason))
            flags.words.reason = reason;
        names += (names.empty() ? "" : ", ") + std::string(rejectReasonName(reason));
    }
    if (flags.reason.empty() || flags.words.reason)
        return checkDataFolder(flags.words.changes.data);
    return Error{Errc::kInvalid,
                 "--reason " + flags.reason + ": there is no such reason: give one of " + names};
}

std::string rowText(const RejectedRow& row)
{
    constexpr std::size_t kShownBytes = 400;
    std::string text = "offset " + std::to_string(row.record.offset);
    if (row.line > 0)
        text += (row.lines > 1 ? ", lines " + std::to_string(row.line) + '-' : ", line ")
                + std::to_string(row.line + row.lines - 1);
    if (!row.origin.empty()) text += " of " + printable(row.origin);
    return text + ": " + rejectReasonName(row.record.reason) + ": "
           + readable(lineOf(row.record), kShownBytes) + '\n';
}

std::string rowJson(const RejectedRow& row)
{
    return "\n{\"offset\":" + std::to_string(row.record.offset)
           + ",\"origin\":" + jsonString(row.origin) + ",\"line\":" + std::to_string(row.line)
           + ",\"lines\":" + std::to_string(row.lines)
           + ",\"reason\":" + jsonString(rejectReasonName(row.record.reason))
           + ",\"text\":" + jsonString(lineOf(row.record)) + '}';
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
                 "write to standard output: it is closed or full: give it a reader, or --limit"};
}

Status list(const Flags& flags)
{
    PosixDisk disk;
    const std::string& data = flags.words.changes.data;
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    Counts counts;
    std::uint64_t rows = 0;
    std::uint64_t retried = 0;
    if (flags.json) FS_TRY_STATUS(print("{\"rejects\":["));
    FS_TRY_STATUS(forRejectedRows(archive, schema, [&](const RejectedRow& row) -> Status {
        const RejectReason reason = row.record.reason;
        if (!row.rowStart || flags.words.reason.value_or(reason) != reason) return {};
        ++(row.retriedAt ? retried : counts[reason]);
        if (row.retriedAt || ++rows > flags.limit) return {};
        return print(flags.json ? (rows > 1 ? "," : "") + rowJson(row) : rowText(row));
    }));
    if (flags.json)
        return print("],\n\"by_reason\":" + countsJson(counts)
                     + ",\"retried\":" + std::to_string(retried)
                     + ",\"from_offset\":" + std::to_string(archive.begin()) + "}\n");
    sayCounts(counts, " rejected as ");
    if (counts.empty())
        say(flags.words.reason ? "no row is rejected for this reason" : "no row is rejected");
    if (retried > 0) say(std::to_string(retried) + " earlier ones were fed again by `retry`");
    if (archive.begin() > 0)
        say("retention has removed what lay in front of offset " + std::to_string(archive.begin()),
            Tone::kWarning);
    return {};
}

Status retry(const Flags& flags)
{
    FS_TRY(const RetryOutcome outcome, retryRejects(flags.words));
    const std::string fed = std::to_string(outcome.fed);
    FS_TRY_STATUS(
        print(flags.json ? "{\"fed\":" + fed + ",\"left\":" + countsJson(outcome.left)
                               + ",\"more\":" + (outcome.more ? "true" : "false") + "}\n"
                         : fed + (flags.words.dryRun ? " would be fed again\n" : " fed again\n")));
    sayCounts(outcome.left, " left as ");
    for (const std::string& warning : outcome.warnings)
        say(warning, Tone::kWarning);
    if (outcome.more)
        say("there are more than fit into memory at once: run this again", Tone::kWarning);
    return {};
}

std::shared_ptr<Flags> addCommon(CLI::App& command, Status (*work)(const Flags&), int& exitCode)
{
    auto flags = std::make_shared<Flags>();
    addOption(command, "--data DIR", flags->words.changes.data, "data directory")->required();
    addOption(command, "--reason REASON", flags->reason,
              "only those rejected for it, e.g. value-not-a-number");
    command.add_flag("--json", flags->json, "one JSON document");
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
        "rejects", "the rows that could not be read: where, why, and their text");
    addOption(rejects, "--limit N", addCommon(rejects, list, exitCode)->limit,
              "list so many at most; all are counted");

    CLI::App& command = *app.add_subcommand(
        "retry", "read rejected rows again with other flags; those that fit count, once");
    RetryWords& words = addCommon(command, retry, exitCode)->words;
    RunWords& changes = words.changes;
    command.add_flag("--rejects")
        ->description("what is fed again: the rows that `foreshard rejects` lists")
        ->required();
    addDialOptions(command, changes.security);
    command.add_flag("--dry-run", words.dryRun, "only say how many would count");
    for (const auto& [option, word] : {std::pair{"--key FIELD", &changes.key},
                                       {"--value FIELD", &changes.value},
                                       {"--time FIELD", &changes.time},
                                       {"--type FIELD", &changes.type},
                                       {"--pattern REGEX", &changes.pattern},
                                       {"--where EXPR", &changes.where}})
        addOption(command, option, *word, "in place of the run's");
    addOption(command, "--let NAME=EXPR", changes.lets,
              "mends or makes a field: \"total=ltrim(total, '$')\"; again for more")
        ->allow_extra_args(false);
    addDialectOptions(command, changes.dialect);
    addOption(command, "--sink URI", changes.sink,
              "the run's, if that is a server or is rotated; else it is known");
}

}  // namespace foreshard
