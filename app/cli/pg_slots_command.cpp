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

Status recopyPgSlot(const std::string& url, const std::string& name)
{
    FS_TRY(cdc::Session session, connectToSlots(url));
    FS_TRY(const auto slot, cdc::findSlot(session, name));
    FS_TRY_STATUS(cdc::requestCopy(session, name).during("request a copy for slot " + name));
    say("the job of slot " + name + " copies its tables again, now or at its next start");
    if (!slot)
        say("the database has no such slot, so its job will create it; if the name is wrong, "
            "cancel the request with `foreshard pg-slots drop`",
            Tone::kWarning);
    return {};
}

}  // namespace

void addPgSlotsCommand(CLI::App& app, int& exitCode)
{
    const auto url = std::make_shared<std::string>();
    const auto name = std::make_shared<std::string>();
    CLI::App* slots =
        app.add_subcommand("pg-slots", "manage the replication slots of PostgreSQL sources");
    slots->require_subcommand(1);
    CLI::App* list = slots->add_subcommand("list", "print each slot and the WAL that it retains");
    CLI::App* drop = slots->add_subcommand("drop", "drop the slot of a job that will not resume");
    CLI::App* recopy = slots->add_subcommand("recopy", "make a slot's job copy its tables again");
    for (CLI::App* command : {list, drop, recopy})
        addOption(*command, "--url URL", *url, "the database, as in the table's option url")
            ->required();
    addOption(*drop, "--slot NAME", *name, "the slot to drop")->required();
    addOption(*recopy, "--slot NAME", *name, "the job's slot, even if it is lost")->required();
    recopy->callback([url, name, &exitCode] {
        const Status requested = recopyPgSlot(*url, *name);
        exitCode = requested.ok() ? 0 : reportError(requested.error());
    });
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
