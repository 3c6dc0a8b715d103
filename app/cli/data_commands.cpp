// The commands that read a data directory: results, rebuild, verify.
#include "app/cli/commands.h"
#include "app/cli/ctl/ctl_client.h"
#include "app/cli/origin.h"
#include "app/cli/ctl/reply_output.h"
#include "app/cli/run/run_settings.h"
#include "engine/job/archive/view_health.h"
#include "engine/server/report/operator_report.h"
#include "app/settings/add_option.h"
#include "engine/job/archive/archive.h"
#include "engine/job/archive/proof.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/remote_results.h"
#include "engine/job/archive/results.h"
#include "engine/job/archive/verify.h"
#include "engine/job/directory/rebuilt_stream.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/stream_words.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/storage/history/history_reader.h"

#include <cmath>
#include <cstdio>
#include <deque>
#include <limits>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

// What a table holds that is not what the records say, and the first key that has it.
struct Beyond {
    std::size_t keys = 0;
    std::string first;

    void note(bool here, BytesView key)
    {
        if (here && keys++ == 0) first = printable(key);
    }
    std::string who() const
    {
        return "results: " + std::to_string(keys) + " keys, the first one " + first + ", have a ";
    }
};

void sayBeyond(const ResultTable& table, const std::string& format)
{
    constexpr double kIntegersEnd = 9007199254740992.0;
    Beyond overflown;  // sums may leave what a double can hold; the values that make them cannot
    Beyond rounded;    // from 2^53 on a double has no place for every integer
    std::vector<Cell> cells;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.cells(row, cells);
        bool infinite = false;
        bool inexact = false;
        for (const Cell& cell : cells) {
            const auto* const number = std::get_if<Number>(&cell);
            if (number == nullptr) continue;
            const bool finite = std::isfinite(number->value);
            infinite = infinite || !finite;
            inexact =
                inexact || (finite && number->rounded && std::abs(number->value) >= kIntegersEnd);
        }
        overflown.note(infinite, table.key(row));
        rounded.note(inexact, table.key(row));
    }
    if (overflown.keys > 0) {
        say(overflown.who() + "sum that overflows a double: it is printed as "
                + (format == "jsonl" ? "null" : "inf or nan")
                + ": count, min and max are valid; scale the values down at the source",
            Tone::kWarning);
    }
    if (rounded.keys > 0) {
        say(rounded.who()
            + "sum above 2^53, which is rounded to the nearest double: if you need exact sums, "
              "scale the values down at the source",
            Tone::kWarning);
    }
}

struct ResultFlags {
    Origin origin;
    std::string format = "csv";
    ResultQuery query;
    RowSelection rows;
    bool escapeFormulas = true;
    std::string view;
    PartitionChoice partition;
};

void noteOtherResults(const ResultTable& table, std::vector<std::string> all)
{
    for (const OperatorSnapshot& one : table.operators())
        all.push_back(one.name);
    if (all.size() < 2) return;
    std::string names;
    for (const std::string& name : all)
        names += (names.empty() ? "" : ", ") + printable(name);
    const std::string kind = table.isView() ? "view" : "operator";
    say("results: showing the first of the " + kind + "s " + names + ": select another with --"
            + kind + " NAME",
        Tone::kNote);
}

// Applies `query.rows` first. `what`: the thing that has a key.
int printResults(ResultTable& table, const ResultFlags& flags, const ResultQuery& query,
                 const std::vector<std::string>& views, const std::string& what)
{
    const std::string& format = flags.format;
    if (const Status health = checkHealth(table); !health.ok()) return reportError(health.error());
    if (table.health().skippedRows > 0)
        say("results: " + sql::skippedRowsText("the view", table.health().skippedRows),
            Tone::kWarning);
    if (!table.isView()) sayBeyond(table, format);
    for (const OperatorSnapshot& one : table.operators()) {
        const bool asked =
            one.name == (query.name.empty() ? table.operators()[0].name : query.name);
        if (asked && one.figures.late > 0 && !query.key && !query.asOf)
            say(lateText(one), Tone::kWarning);
    }
    if (query.key && table.size() == 0) {
        const bool ranks = std::ranges::any_of(table.operators(), [](const OperatorSnapshot& one) {
            return one.text.starts_with("topk");
        });
        const std::string more = ranks ? "; a top list has only the first k" : "";
        return reportError({Errc::kNotFound, "results: no " + what + " has the key " + *query.key
                                                 + ": check its spelling" + more});
    }
    if (const Status chosen = selectRows(table, query.rows); !chosen.ok())
        return reportError(chosen.error());
    if (query.name.empty()) noteOtherResults(table, views);
    if (format == "jsonl") return printOut(formatJsonl(table));
    if (onTerminal()) return printOut(formatCsv(table, For::kTerminal));
    return printOut(formatCsv(table, flags.escapeFormulas ? For::kSpreadsheet : For::kFile));
}

int remoteResults(const ResultFlags& flags)
{
    ResultQuery query = flags.query;
    query.rows = flags.rows;
    if (!flags.view.empty()) query.name = flags.view;
    const ResultsCommand command{query.name,
                                 !flags.view.empty(),
                                 query.key.has_value(),
                                 query.key.value_or(""),
                                 query.rows.where,
                                 query.rows.orderBy,
                                 query.rows.limit.value_or(ResultsCommand::kAll),
                                 query.asOf.value_or(ResultsCommand::kAll),
                                 INT64_MIN,
                                 ResultsCommand::kBytesMax,
                                 query.withOpenWindows};
    const auto reply = askOrigin(flags.origin, command, flags.partition.value_or(kNoPartition));
    if (!reply.ok()) return reportError(reply.error());
    RemoteResults remote;
    Result<ResultTable> table = remote.merge(reply->results, command);
    if (!table.ok()) return reportError(table.error());
    return printResults(*table, flags, query, remote.viewNames(), "row");
}

int results(const ResultFlags& flags)
{
    auto [origin, format, query, rows, escapeFormulas, view, partition] = flags;
    if (!origin.endpoint.empty()) return remoteResults(flags);
    const Result<std::string> directory = directoryOf(origin);
    if (!directory.ok()) return reportError(directory.error());
    const std::string& data = *directory;
    // The rows of one key are selected afterwards, so that an unknown key can be reported.
    if (!query.key) std::swap(query.rows, rows);
    const auto folders = foldersToRead(
        data, partition, query.asOf ? Reading::kRecords : Reading::kState, !query.asOf, origin.job);
    // The machines have the job's environment variables and files, which this process may lack.
    if (!folders.ok() && folders.error().code == Errc::kInvalid && !partition && !query.asOf
        && isRunningCluster(data))
        return remoteResults(flags);
    if (!folders.ok()) return reportError(folders.error());
    std::deque<PosixDisk> disks;
    std::vector<ResultSource> sources;
    for (const PartitionCopy& folder : *folders) {
        sources.push_back({disks.emplace_back(), folder.path});
        if (const Status attached = attachRepository(disks.back(), folder.path); !attached.ok())
            return reportError(attached.error());
    }
    const auto& [disk, first] = sources.front();
    const auto job = storedJobOf(disk, first);
    if (!job.ok()) return reportError(job.error().during("read the results in " + data));
    const Status hasViews = (*job)->description().traits.check(JobCommand::kResultsOfView, view);
    if (!view.empty() && !hasViews.ok()) return reportError(hasViews.error());
    if (!view.empty()) query.name = view;
    ProgressLine progress("results", "bytes", errorScreen());
    Result<ResultTable> table = sources.size() > 1
                                    ? readMergedResults(sources, **job, query)
                                    : readResults(disk, first, **job, query, progress.watch());
    progress.clear();
    if (!table.ok()) return reportError(table.error());
    query.rows = rows;
    return printResults(*table, flags, query, (*job)->description().viewNames(),
                        (*job)->keyed().members() == 0 ? "record" : "row");
}

// A range that the stream does not have is no empty stream.
Status checkRange(const Archive& archive, const std::string& data, Offset from,
                  std::optional<Offset> to)
{
    if (to && from > *to) {
        return Error{
            Errc::kInvalid,
            "rebuild --from " + std::to_string(from) + " --to " + std::to_string(*to)
                + ": the range ends before it starts: use a --to that is not below --from"};
    }
    const bool beyond = from > archive.end();
    if (!beyond && (!to || *to <= archive.promisedEnd())) return {};
    FS_TRY_STATUS(archive.endHolds());
    if (from <= archive.promisedEnd() && (!to || *to <= archive.promisedEnd())) return {};
    const std::string end = std::to_string(archive.end());
    return Error{Errc::kGap, std::string("rebuild ") + (beyond ? "--from " : "--to ")
                                 + std::to_string(beyond ? from : *to) + ": the stream in " + data
                                 + " ends at " + end + " (header and rejected rows count): use "
                                 + end + " or less"};
}

// Which of several sources has this name. Nothing: all are wanted.
Result<std::optional<std::size_t>> sourceNamed(Disk& disk, const std::string& data,
                                               const std::string& name)
{
    if (name.empty()) return {std::nullopt};
    FS_TRY(const StreamSchema schema, schemaOf(disk, data));
    for (std::size_t i = 0; i < schema.sources.size(); ++i)
        if (schema.sources[i].name == name) return {i};
    return Error{Errc::kInvalid, "rebuild --source " + name + ": the stream's sources are "
                                     + sourcesOf(schema)
                                     + ": omit --source, or use the NAME of a --source NAME=URI"};
}

int rebuild(const std::string& data, Offset from, std::optional<Offset> givenTo,
            const std::string& proofPath, const std::string& sourceName)
{
    PosixDisk disk;
    const Result<Archive> archive = Archive::open(disk, data);
    if (!archive.ok()) return reportError(archive.error());
    if (const Status range = checkRange(*archive, data, from, givenTo); !range.ok())
        return reportError(range.error());
    const Offset to = givenTo.value_or(std::numeric_limits<Offset>::max());
    const auto source = sourceNamed(disk, data, sourceName);
    if (!source.ok()) return reportError(source.error());
    std::optional<WholeFile> proof;
    if (!proofPath.empty()) proof.emplace("proof", proofPath);
    const auto out = [](BytesView bytes) -> Status {
        if (writeOut(Bytes(bytes))) return {};
        return Error{Errc::kIo,
                     "write the rebuilt stream: standard output is closed or full: check the pipe "
                     "or free some space"};
    };
    // On a terminal the stream itself shows how far it is.
    ProgressLine progress("rebuild", "bytes",
                          onTerminal() ? ProgressLine::Screen{} : errorScreen());
    const Result<Offset> end =
        writeRebuilt(disk, data, *archive, {from, to, *source, proof ? &*proof : nullptr}, out,
                     progress.watch());
    progress.clear();
    return end.ok() ? 0 : reportError(end.error());
}

Json verifyJson(const VerifyReport& report)
{
    Json json = {{"ok", report.problems.empty()},
                 {"files", report.files},
                 {"bytes", report.bytes},
                 {"frames", report.frames},
                 {"records", report.records},
                 {"rejected", report.rejected},
                 {"dead_letters", report.deadLetters},
                 {"shards", report.shards},
                 {"checkpoints", report.checkpoints},
                 {"problems", Json::array()}};
    for (const VerifyProblem& problem : report.problems) {
        json["problems"].push_back(
            {{"file", problem.file}, {"offset", problem.position}, {"text", problem.text}});
    }
    return json;
}

Result<VerifyReport> verifyAll(const std::vector<PartitionCopy>& folders, const WorkWatch& watch)
{
    using Report = VerifyReport;
    Report all;
    for (const PartitionCopy& folder : folders) {
        PosixDisk disk;
        FS_TRY_STATUS(attachRepository(disk, folder.path));
        FS_TRY(const Report one, verifyDataDirectory(disk, folder.path, watch));
        for (const auto count :
             {&Report::files, &Report::bytes, &Report::frames, &Report::records, &Report::rejected,
              &Report::deadLetters, &Report::checkpoints, &Report::shards})
            all.*count += one.*count;
        all.gap = all.gap || one.gap;
        for (const VerifyProblem& problem : one.problems)
            all.problems.push_back(
                {folder.shownPath(problem.file), problem.position, problem.text});
    }
    return all;
}

int verify(const std::string& data, const std::string& job, PartitionChoice partition, bool json)
{
    const auto folders = foldersToRead(data, partition, Reading::kRecords, true, job);
    if (!folders.ok()) return reportError(folders.error());
    ProgressLine progress("verify", "bytes", errorScreen());
    Result<VerifyReport> report = verifyAll(*folders, progress.watch());
    progress.clear();
    if (!report.ok()) return reportError(report.error());
    const auto history = openHistory(data);
    if (!history.ok() && history.error().code == Errc::kCorrupt)
        report->problems.push_back(
            {"history.sqlite", 0,
             "the history is unreadable: records and results are not affected; the next start "
             "renames the file and begins a new one"});
    int printed = 0;
    if (json) {
        const std::string text =
            verifyJson(*report).dump(2, ' ', false, Json::error_handler_t::replace);
        printed = printOut(text + "\n");
    } else {
        std::printf(
            "%llu files, %llu bytes, %llu shards, %llu frames, %llu records (header lines "
            "included, %llu "
            "rejected, %llu dead letters), %llu checkpoints: %s\n",
            static_cast<unsigned long long>(report->files),
            static_cast<unsigned long long>(report->bytes),
            static_cast<unsigned long long>(report->shards),
            static_cast<unsigned long long>(report->frames),
            static_cast<unsigned long long>(report->records),
            static_cast<unsigned long long>(report->rejected),
            static_cast<unsigned long long>(report->deadLetters),
            static_cast<unsigned long long>(report->checkpoints),
            report->problems.empty() ? "no problems found" : "PROBLEMS");
    }
    for (const VerifyProblem& problem : report->problems) {
        say("verify: " + problem.file + ", offset " + std::to_string(problem.position) + ": "
                + problem.text,
            Tone::kError);
    }
    if (report->problems.empty()) return printed;
    return report->gap && report->problems.size() == 1 ? exitCodeOf(Errc::kGap)
                                                       : exitCodeOf(Errc::kCorrupt);
}

// A rebuilt file against the proof alone.
Status checkStream(Disk& disk, const Proof& proof, const std::string& path)
{
    FS_TRY(const Bytes bytes, disk.readWhole(path));
    ProofChecker checker(proof);
    if (checker.addStream(bytes) && checker.finish(std::nullopt)) return {};
    return Error{Errc::kCorrupt, path + " does not match the proof: " + checker.problem()
                                     + ": rebuild it, or use the proof of this stream"};
}

int verifyProof(const std::string& path, const std::string& data, const std::string& stream,
                bool json)
{
    PosixDisk disk;
    const Result<Bytes> text = disk.readWhole(path);
    if (!text.ok()) return reportError(text.error());
    const Result<Proof> proof = Proof::parse(*text);
    if (!proof.ok()) return reportError(proof.error().during(path));
    if (const Status format = stream.empty() ? prepareDataFormatAloud(data) : Status{};
        !format.ok())
        return reportError(format.error());
    ProgressLine progress("verify", "bytes", errorScreen());
    const Status status = stream.empty() ? checkProof(disk, data, *proof, progress.watch())
                                         : checkStream(disk, *proof, stream);
    progress.clear();
    const ProofTotals& totals = proof->totals();
    const std::uint64_t records = totals.to - totals.from;
    int printed = 0;
    if (json) {
        Json report = {{"ok", status.ok()},
                       {"from", totals.from},
                       {"to", totals.to},
                       {"records", records},
                       {"bytes", totals.bytes},
                       {"chain", totals.chain},
                       {"stream_sha256", totals.streamHash}};
        if (!status.ok()) report["problem"] = status.error().message;
        const std::string out = report.dump(2, ' ', false, Json::error_handler_t::replace);
        printed = printOut(out + "\n");
    } else if (status.ok()) {
        std::printf("the proof is valid: offsets %llu to %llu, %llu bytes\n",
                    static_cast<unsigned long long>(totals.from),
                    static_cast<unsigned long long>(totals.to),
                    static_cast<unsigned long long>(totals.bytes));
    }
    return status.ok() ? printed : reportError(status.error());
}

void addVerify(CLI::App& app, int& exitCode)
{
    struct Flags {
        std::string data, job, proof, stream;
        PartitionChoice partition;
        bool json = false;
    };
    const auto flags = std::make_shared<Flags>();
    CLI::App* command =
        app.add_subcommand("verify", "check every checksum and link of a data directory");
    addOption(*command, "--data DIR", flags->data, "data directory");
    addOption(*command, "--proof FILE", flags->proof,
              "check against this proof from `rebuild` instead");
    addOption(*command, "--stream FILE", flags->stream,
              "with --proof: check this rebuilt file, not a data directory");
    addJobOption(*command, flags->job);
    addPartitionOption(*command, flags->partition);
    command->add_flag("--json", flags->json, "print one JSON document");
    command->callback([flags, &exitCode] {
        const bool sensible = flags->stream.empty() ? !flags->data.empty()
                                                    : flags->data.empty() && !flags->proof.empty();
        if (!sensible) {
            exitCode = reportError(Error{Errc::kInvalid,
                                         "verify: nothing to check: specify --data DIR, or --proof "
                                         "FILE with --data DIR or --stream FILE"});
        } else if (flags->proof.empty()) {
            exitCode = verify(flags->data, flags->job, flags->partition, flags->json);
        } else if (flags->partition || !flags->job.empty()) {
            const auto folders =
                foldersToRead(flags->data, flags->partition, Reading::kRecords, false, flags->job);
            exitCode = folders.ok()
                           ? verifyProof(flags->proof, folders->front().path, {}, flags->json)
                           : reportError(folders.error());
        } else {
            exitCode = verifyProof(flags->proof, flags->data, flags->stream, flags->json);
        }
    });
}

}  // namespace

void addDataCommands(CLI::App& app, int& exitCode)
{
    struct Flags {
        ResultFlags results;
        std::string data;
        std::string job;
        std::string proof;
        std::string source;
        PartitionChoice partition;
        Offset from = 0;
        std::optional<Offset> to;
    };
    const auto flags = std::make_shared<Flags>();
    CLI::App* command = app.add_subcommand("results", "print the results, sorted by key");
    addOrigin(*command, flags->results.origin);
    command->add_option("--format", flags->results.format, "output format (default: csv)")
        ->check(CLI::IsMember({"csv", "jsonl"}));
    addOption(*command, "--as-of OFFSET", flags->results.query.asOf,
              "show the state after the records below this offset");
    addOption(*command, "--key K", flags->results.query.key,
              "only rows of this key; for a composite key: a,b");
    addOption(*command, "--operator NAME", flags->results.query.name,
              "operator to show, if there are several (the first)");
    addOption(*command, "--view NAME", flags->results.view,
              "materialized view of a SQL job to show (the first)")
        ->excludes("--operator");
    addOption(*command, "--where EXPR", flags->results.rows.where,
              "only rows that match this SQL condition on the output columns");
    addOption(*command, "--order-by COLUMN", flags->results.rows.orderBy,
              "sort by this column (default: key); \"count desc\" sorts in descending order");
    addOption(*command, "--limit N", flags->results.rows.limit, "the first N rows only");
    command->add_flag("--open-windows", flags->results.query.withOpenWindows,
                      "in a view, also show the windows that are still open");
    addJobOption(*command, flags->results.origin.job);
    addPartitionOption(*command, flags->results.partition);
    command->add_flag("--escape-formulas", flags->results.escapeFormulas,
                      "in redirected CSV, put ' before text that a spreadsheet would run (the "
                      "default); --escape-formulas=false prints raw text");
    command->callback([flags, &exitCode] { exitCode = results(flags->results); });

    command = app.add_subcommand("rebuild",
                                 "write the original stream, byte for byte, to standard output");
    addOption(*command, "--data DIR", flags->data, "data directory")->required();
    addJobOption(*command, flags->job);
    addPartitionOption(*command, flags->partition);
    addOption(*command, "--from OFFSET", flags->from, "first offset");
    addOption(*command, "--to OFFSET", flags->to, "one past the last offset");
    addOption(*command, "--proof FILE", flags->proof,
              "write a proof (hashes) of the range to FILE");
    addOption(*command, "--source NAME", flags->source,
              "rebuild only this source, as its original file")
        ->excludes("--proof");
    command->callback([flags, &exitCode] {
        const auto folders =
            foldersToRead(flags->data, flags->partition, Reading::kRecords, false, flags->job);
        exitCode = folders.ok() ? rebuild(folders->front().path, flags->from, flags->to,
                                          flags->proof, flags->source)
                                : reportError(folders.error());
    });

    addLocate(app, exitCode);

    addVerify(app, exitCode);
}

}  // namespace foreshard
