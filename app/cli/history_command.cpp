// `foreshard history`: what happened on a data directory.
#include "app/cli/commands.h"
#include "app/cli/origin.h"
#include "app/cli/moment.h"
#include "engine/server/machine/machine_folder.h"
#include "engine/server/report/report_json.h"
#include "app/settings/add_option.h"
#include "engine/cluster/membership/audit_log.h"
#include "engine/cluster/overview/event_log.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/storage/history/history_reader.h"
#include "engine/storage/history/history_store.h"
#include "engine/common/model/data_directory.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

struct HistoryFlags {
    std::string data;
    std::string since;
    HistoryQuery query;
    bool json = false;
};

Json jsonOf(const HistoryRow& row)
{
    const HistoryEvent& event = row.event;
    Json json = {{"id", row.id},
                 {"wall_ms", event.wallMs},
                 {"severity", nameOf(event.severity)},
                 {"kind", row.kind},
                 {"text", event.text}};
    if (row.kind != "sample") json["code"] = nameOf(event.code);
    if (event.shard) json["shard"] = event.shard->value;
    if (event.node) json["node"] = event.node->value;
    if (!event.actor.empty()) json["actor"] = event.actor;
    const Json detail = Json::parse(event.detail, nullptr, false);
    if (detail.is_object()) json["detail"] = detail;
    return json;
}

std::vector<std::string> kindsOfHistory()
{
    // The last one stands for kinds that this version does not know.
    std::vector<std::string> kinds(kNames<EventKind>.begin(), kNames<EventKind>.end() - 1);
    kinds.emplace_back("sample");
    std::sort(kinds.begin(), kinds.end());
    return kinds;
}

Status checkKind(const std::string& kind)
{
    const std::vector<std::string> kinds = kindsOfHistory();
    if (kind.empty() || std::find(kinds.begin(), kinds.end(), kind) != kinds.end()) return {};
    return Error{Errc::kInvalid, "--kind " + kind + ": there is no such kind: a history "
                                     + nameAdvice(kind, kinds)};
}

// Entries that other leaders recorded have the id 0.
Status addAuditLog(const HistoryFlags& flags, std::vector<HistoryRow>& rows)
{
    PosixDisk disk;
    FS_TRY(const ControlState state,
           SingleControlLog::read(disk, MachineFolder{flags.data}.logDirectory()));
    // Before a conversion, the engine recorded a command a moment after the leader had.
    constexpr WallMillis kRelayMs = 1000;
    std::multiset<std::pair<std::string, WallMillis>> known;
    for (const HistoryRow& row : rows)
        known.emplace(row.event.text.substr(0, AuditLog::kTextBytesMax), row.event.wallMs);
    std::vector<HistoryEvent> events = AuditLog::read(state);
    for (LoggedEvent& logged : EventLog::read(state))
        if (logged.event.kind != EventKind::kCommand) events.push_back(std::move(logged.event));
    for (HistoryEvent& event : events) {
        const std::string kind = nameOf(event.kind);
        if (!flags.query.kind.empty() && flags.query.kind != kind) continue;
        if (event.wallMs < flags.query.since) continue;
        const auto same = known.lower_bound({event.text, event.wallMs});
        if (same != known.end() && same->first == event.text
            && same->second - event.wallMs < kRelayMs) {
            known.erase(same);
            continue;
        }
        rows.emplace_back().kind = kind;
        rows.back().event = std::move(event);
    }
    std::ranges::stable_sort(rows, {}, [](const HistoryRow& row) { return row.event.wallMs; });
    if (rows.size() > flags.query.limit)
        rows.erase(rows.begin(), rows.end() - static_cast<std::ptrdiff_t>(flags.query.limit));
    return {};
}

Result<std::vector<HistoryRow>> readHistoryRows(const HistoryFlags& flags)
{
    const Result<Membership> machine = MachineFolder{flags.data}.read();
    const bool hasAuditLog = machine.ok() && machine->self.is(MachineRole::kControl);
    if (!hasAuditLog) FS_TRY_STATUS(checkDataFolder(flags.data));
    std::vector<HistoryRow> rows;
    if (const auto reader = openHistory(flags.data); reader.ok()) {
        FS_TRY(rows, (*reader)->read(flags.query));
    } else if (!hasAuditLog || reader.error().code != Errc::kNotFound) {
        return reader.error();
    }
    if (hasAuditLog) FS_TRY_STATUS(addAuditLog(flags, rows));
    return rows;
}

int history(HistoryFlags& flags)
{
    const Result<WallMillis> since =
        flags.since.empty() ? WallMillis{0} : parseMoment("--since", flags.since);
    if (!since.ok()) return reportError(since.error());
    flags.query.since = *since;
    const auto rows = readHistoryRows(flags);
    if (!rows.ok()) return reportError(rows.error());
    if (const Status kind = checkKind(flags.query.kind); rows->empty() && !kind.ok())
        return reportError(kind.error());
    std::string out;
    Json all = Json::array();
    for (const HistoryRow& row : *rows) {
        const HistoryEvent& event = row.event;
        if (flags.json) {
            all.push_back(jsonOf(row));
            continue;
        }
        out += timeText(event.wallMs) + " " + nameOf(event.severity) + " " + shown(row.kind) + ": "
               + shown(event.text) + (event.actor.empty() ? "" : ", by " + shown(event.actor))
               + "\n";
    }
    if (rows->size() == flags.query.limit && !flags.since.empty())
        say("showing the latest " + std::to_string(rows->size())
            + " lines: use --limit for more, or --kind to filter");
    if (flags.json) {
        out = Json{{"rows", all}}.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
    }
    return printOut(out);
}

}  // namespace

Result<std::unique_ptr<HistoryReader>> openHistory(const std::string& data)
{
    // SQLite does not say why it cannot open a file.
    PosixDisk disk;
    const auto file = disk.open(DataDirectory(data).history(), OpenMode::kRead);
    if (!file.ok() && file.error().code != Errc::kNotFound) return file.error();
    return HistoryReader::open(DataDirectory(data).history());
}

void addHistoryCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<HistoryFlags>();
    CLI::App* command = app.add_subcommand("history", "list the events stored in a data directory");
    addOption(*command, "--data DIR", flags->data, "data directory")->required();
    std::string kinds;
    for (const std::string& kind : kindsOfHistory())
        kinds += (kinds.empty() ? "" : "|") + kind;
    addOption(*command, "--kind " + kinds, flags->query.kind, "only this kind");
    addOption(*command, "--since TIME", flags->since,
              "start time: 30m, 12h or 7d ago, 14:03, or a date and time");
    command->add_option("--limit", flags->query.limit, "show the latest N (default: 1000)")
        ->check(CLI::Range(1U, 1'000'000U));
    command->add_flag("--json", flags->json, "print one JSON document");
    command->callback([flags, &exitCode] {
        flags->data = dataDirectoryIn(flags->data);
        exitCode = history(*flags);
    });
}

}  // namespace foreshard
