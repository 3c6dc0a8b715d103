// `foreshard pg-slots`: the replication slots that jobs keep in PostgreSQL.
#include "app/cli/commands.h"
#include "app/settings/add_option.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/connectors/postgres/table_address.h"

#include <CLI/CLI.hpp>

namespace foreshard {
namespace {

Result<cdc::Session> connectToSlots(const std::string& url)
{
    FS_TRY(const PostgresSettings server, cdc::serverOfUrl(url));
    cdc::Session session;
    FS_TRY_STATUS(session.open(server));
    return session;
}

Result<std::string> listPgSlots(const std::string& url)
{
    FS_TRY(cdc::Session session, connectToSlots(url));
    FS_TRY(const auto slots, cdc::listSlots(session));
    std::string text = "slot,state,retained_wal_bytes,tables\n";
    for (const cdc::ReplicationSlot& slot : slots) {
        const char* const state = slot.isLost ? "lost" : slot.reader.empty() ? "unused" : "in use";
        text.append(slot.name).append(",").append(state).append(",");
        text.append(std::to_string(slot.retainedBytes)).append(",");
        text.append(csvField(printable(slot.tables))).append("\n");
    }
    return text;
}

Status dropPgSlot(const std::string& url, const std::string& name)
{
    FS_TRY(cdc::Session session, connectToSlots(url));
    FS_TRY_STATUS(cdc::dropSlot(session, name));
    say("dropped slot " + name);
    return {};
}

}  // namespace

void addPgSlotsCommand(CLI::App& app, int& exitCode)
{
    const auto url = std::make_shared<std::string>();
    const auto name = std::make_shared<std::string>();
    CLI::App* slots =
        app.add_subcommand("pg-slots", "list or drop the replication slots of PostgreSQL sources");
    slots->require_subcommand(1);
    CLI::App* list = slots->add_subcommand("list", "print each slot and the WAL that it retains");
    CLI::App* drop = slots->add_subcommand("drop", "drop the slot of a job that will not resume");
    for (CLI::App* command : {list, drop})
        addOption(*command, "--url URL", *url, "the database, as in the table's option url")
            ->required();
    addOption(*drop, "--slot NAME", *name, "the slot to drop")->required();
    list->callback([url, &exitCode] {
        const Result<std::string> text = listPgSlots(*url);
        exitCode = text.ok() ? printOut(*text) : reportError(text.error());
    });
    drop->callback([url, name, &exitCode] {
        const Status dropped = dropPgSlot(*url, *name);
        exitCode = dropped.ok() ? 0 : reportError(dropped.error());
    });
}

}  // namespace foreshard
