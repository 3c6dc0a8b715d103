#include "app/links/console_insight.h"

#include "app/links/console_rehearsal.h"
#include "app/links/kept_history.h"
#include "app/links/recording.h"
#include "app/links/remembered_rows.h"
#include "app/links/result_rows.h"
#include "app/links/row_tracer.h"
#include "engine/common/env/real/files/whole_file.h"
#include "engine/server/report/shard_moment.h"
#include "engine/job/directory/rebuilt_stream.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/report/support_bundle.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

Result<std::string> answerFrom(const ReadRows& read, ShardId shard, std::optional<WallMillis> at)
{
    FS_TRY(const ShardMoment moment, lookAt(read, shard, at));
    return textOf(moment, [](const std::string& text) { return printable(text); });
}

Result<std::string> answerFrom(const std::string& data, ShardId shard, std::optional<WallMillis> at)
{
    FS_TRY(const auto reader, HistoryReader::open(DataDirectory(data).history()));
    return answerFrom([&reader](const HistoryQuery& query) { return reader->read(query); }, shard,
                      at);
}

void addRowReaders(const std::string& data, const ui::AskEngine& ask, ui::Insight& insight)
{
    insight.results = [=](const ui::ResultQuestion& question) -> ui::Work<ui::ResultRows> {
        return [=](const WorkWatch&) {
            return data.empty() ? fetchResultRows(ask, question) : readResultRows(data, question);
        };
    };
    insight.exportResults = [=](const ui::ResultQuestion& question,
                                const std::string& path) -> ui::Work<std::size_t> {
        return [=](const WorkWatch&) {
            return data.empty() ? exportFetchedRows(ask, question, path)
                                : exportResultRows(data, question, path);
        };
    };
    insight.inquire = [=](const Inquiry& inquiry) -> ui::Work<Findings> {
        return [=](const WorkWatch&) { return inquireOfAll(partitionAsker(data, ask), inquiry); };
    };
}

Status saveSupportBundle(const ClusterSnapshot& status, const ui::AskEngine& ask,
                         const std::string& path)
{
    const std::string& survivor = status.diagnosis.survivor;
    std::vector<std::string> machines;
    for (const MachineSnapshot& one : status.machines)
        if (survivor.empty() || one.name == survivor) machines.push_back(one.name);
    if (machines.empty()) machines.emplace_back("engine");
    std::map<std::string, std::string> logs;
    for (const std::string& machine : machines) {
        if (!ask || !status.servesLogs) break;
        Command command;
        command.body = MachineLogCommand{.machine = machine};
        command.withoutLeader = true;
        const Result<CommandReply> reply = ask(command, std::chrono::seconds(5));
        if (reply.ok()) logs[survivor.empty() ? machine : reply->message] = reply->log;
    }
    WholeFile file("support bundle", path, "folder");
    FS_TRY_STATUS(file.write(supportBundleOf(status, logs)));
    return file.finish();
}

}  // namespace

ui::Insight consoleInsight(const std::string& data, const ui::AskEngine& ask)
{
    ui::Insight insight;
    if (!data.empty() || ask) addRowReaders(data, ask, insight);
    insight.rehearse = consoleRehearsal;
    insight.supportBundle = [ask](const ClusterSnapshot& status,
                                  const std::string& path) -> ui::Work<bool> {
        return [=](const WorkWatch&) -> Result<bool> {
            FS_TRY_STATUS(saveSupportBundle(status, ask, path));
            return true;
        };
    };
    insight.record = [](const ClusterSnapshot& newest, const ui::SnapshotHistory& history,
                        const std::string& path) -> ui::Work<bool> {
        return [pictures = picturesOf(history, newest), path](const WorkWatch&) -> Result<bool> {
            FS_TRY_STATUS(writeRecording(path, pictures));
            return true;
        };
    };
    if (!data.empty()) {
        insight.verify = [data]() -> ui::Work<std::string> {
            return [data](const WorkWatch& watch) -> Result<std::string> {
                FS_TRY(std::string sound, checkStored(data, watch));
                FS_TRY_STATUS(checkHistory(DataDirectory(data).history()));
                return sound;
            };
        };
        insight.rebuild = [data](const std::string& path) -> ui::Work<std::string> {
            return [data, path](const WorkWatch& watch) { return rebuildInto(data, path, watch); };
        };
        insight.kept = [data](ui::WallRange range) -> ui::Work<ui::KeptHistory> {
            return [data, range](const WorkWatch&) {
                return readKeptHistory(DataDirectory(data).history(), range);
            };
        };
    } else if (ask) {
        insight.kept = [ask](ui::WallRange range) -> ui::Work<ui::KeptHistory> {
            return [ask, range](const WorkWatch&) { return fetchKeptHistory(ask, range); };
        };
    }
    insight.why = [data](const ui::SnapshotHistory& history, ShardId shard,
                         std::optional<WallMillis> at) -> ui::Work<std::string> {
        return [data, shard, at, rows = rememberedRows(history, shard, at)](const WorkWatch&) {
            Result<std::string> kept = Error{Errc::kNotFound, {}};
            if (!data.empty()) kept = answerFrom(data, shard, at);
            if (kept.ok()) return kept;
            return answerFrom([&rows](const HistoryQuery& query) { return selected(rows, query); },
                              shard, at);
        };
    };
    return insight;
}

}  // namespace foreshard
