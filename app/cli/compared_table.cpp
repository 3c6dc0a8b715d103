#include "app/cli/compared_table.h"

#include "app/cli/commands.h"
#include "app/cli/run/run_settings.h"
#include "engine/common/model/connectors/table_option_reader.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/postgres/postgres_source.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/results.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/generation/saved_partition.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/sql/database_tables.h"
#include "engine/server/sql/tolerated_types.h"

#include <algorithm>
#include <thread>

namespace foreshard {

Result<std::vector<ComparedTable>> ComparedTable::allOf(const std::string& data,
                                                        const std::string& url)
{
    FS_TRY(const auto folders, foldersToRead(data, {}, Reading::kState, true));
    const std::string& reader = folders.front().path;  // partition 0 reads the databases
    PosixDisk disk;
    ComparedTable table;
    table.data_ = data;
    FS_TRY(table.schema_, schemaOf(disk, reader));
    FS_TRY(const SavedPartition saved, SavedPartition::open(disk, reader));
    FS_TRY(const auto positions, databasePositionsOf(table.schema_, saved.position()));
    if (positions.empty())
        return Error{Errc::kInvalid,
                     "nothing to compare: the job in " + data + " has read no postgres-cdc table"}
            .withAdvice("to check its stored data, use `foreshard verify`");
    FS_TRY(const JobDescription job, describeJob(table.schema_));
    FS_TRY(table.plan_, sql::decodePlan(job.storedPlan));
    std::vector<ComparedTable> tables;
    for (const DatabasePosition& position : positions) {
        table.at_ = position;
        FS_TRY_STATUS(table.setAddress(url));
        tables.push_back(table);
    }
    return tables;
}

Status ComparedTable::setAddress(const std::string& url)
{
    std::string uri = sourceText(schema_, at_.table);
    if (!url.empty()) {
        FS_TRY_STATUS(cdc::serverOfUrl(url));
        FS_TRY(const cdc::TableAddress stored, cdc::TableAddress::parse(uri));
        uri = std::string(kDatabaseLogPrefix) + url;
        appendOption(uri, "table", stored.table);
    }
    // With the used columns as its column list, the reader selects no others.
    sql::SourceTable listed = withToleratedTypes(table(), plan_.dialect, /*orderedEnums=*/{});
    listed.options[kDeclaredColumnsOption] = "\n";
    uri_ = cdc::asPreview(withUsedColumns(uri, listed));
    FS_TRY(const cdc::TableAddress address, cdc::TableAddress::parse(uri_));
    server_ = address.server;
    return {};
}

std::string ComparedTable::recopyCommand() const
{
    return cdc::slotCommand("recopy", server_, at_.slot);
}

Result<sql::TableDigest> ComparedTable::readDatabase() const
{
    constexpr std::size_t kBlockBytes = 1U << 20U;
    if (const Status reached = cdc::Session().open(server_); !reached.ok())
        return reached.error().withSuffix(
            "; for a password or another address, use PGPASSWORD or --url");
    SourceHelp help;
    if (!schema_.sources.empty()) help.only = at_.table;
    FS_TRY(const auto source,
           cdc::openPostgresSource(uri_, {schema_, at_.position, 0, true, help}));
    FS_TRY(const sql::SourceRows typing, sql::SourceRows::make(plan_, schema_));
    const sql::TableDigester digester(table());
    sql::TableDigest digest;
    StrandThread clock("fs-clock");
    for (;;) {
        FS_TRY(Source::Batch batch, source->read(kBlockBytes, clock.now()));
        if (batch.sight && !batch.sight->waitingFor.empty())
            return Error{Errc::kUnavailable, batch.sight->waitingFor};
        if (batch.parsed.records.empty()) {
            std::this_thread::sleep_for(2ms);
        } else {
            batch.parsed.readFields();
            for (std::size_t row = 0; row < batch.parsed.records.size(); ++row)
                batch.parsed.records.sources.set(row, static_cast<std::uint8_t>(at_.table));
            Status fits;
            digester.addSnapshot(typing.read(batch.parsed, &fits)[at_.table], digest);
            if (!fits.ok()) return fits.error();
        }
        if (batch.end) return digest;
    }
}

Result<sql::TableDigest> ComparedTable::readJob() const
{
    FS_TRY(const auto folders, foldersToRead(data_, {}, Reading::kState, true));
    sql::TableDigest digest;
    for (const PartitionCopy& folder : folders)
        FS_TRY_STATUS(addPartition(folder.path, digest));
    return digest;
}

Status ComparedTable::addPartition(const std::string& folder, sql::TableDigest& digest) const
{
    PosixDisk disk;
    FS_TRY_STATUS(attachRepository(disk, folder));
    FS_TRY(const auto job, storedJobOf(disk, folder));
    FS_TRY(const JobDescription compared, describeJob(schema_));
    if (job->description().storedPlan != compared.storedPlan)
        return Error{Errc::kStale, "the job was changed during the comparison: try again"};
    for (std::uint32_t i = 0; i < plan_.stages.size(); ++i) {
        const sql::ChangeTable* const kept = sql::changeTableOf(plan_.stages[i]);
        if (kept == nullptr || kept->name != table().name) continue;
        FS_TRY(const StageState rows, readStageState(disk, folder, *job, i + 1));
        sql::TableDigester(table()).addState(*rows.state, digest);
        break;
    }
    return {};
}

Result<bool> ComparedTable::awaitJob() const
{
    constexpr Nanos kPoll = 200ms;
    constexpr Nanos kPatience = 120s;
    // The job reads the catalog, reconnects and shuffles its rows within this time.
    constexpr Nanos kSettlesWithin = 3s;
    cdc::Session session;
    FS_TRY_STATUS(session.open(server_));
    FS_TRY(const std::string end, session.value("SELECT pg_current_wal_flush_lsn()"));
    say("table " + table().name + ": waiting for the job to reach " + end
        + ", for up to two minutes");
    Nanos unused{};
    for (Nanos waited{}; waited < kPatience; waited += kPoll) {
        FS_TRY(const auto slot, cdc::findSlot(session, at_.slot));
        const bool isRead = slot && !slot->reader.empty();
        unused = isRead ? Nanos{} : unused + kPoll;
        if (unused >= kSettlesWithin) return false;
        if (isRead && waited >= kSettlesWithin && slot->confirmed >= cdc::parseLsn(end))
            return true;
        std::this_thread::sleep_for(kPoll);
    }
    return Error{Errc::kUnavailable, "the job has not caught up within two minutes"}.withAdvice(
        "check its lag with `foreshard ctl status`, and try again");
}

}  // namespace foreshard
