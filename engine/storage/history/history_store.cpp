#include "engine/storage/history/history_store.h"

#include "engine/storage/history/sample_rows.h"
#include "engine/storage/history/sample_thinning.h"

#include <algorithm>
#include <array>
#include <cstdio>

namespace foreshard {
namespace {

constexpr std::int64_t kApplicationId = 0x46534831;
constexpr std::int64_t kVersion = 1;
constexpr std::int64_t kPageBytes = 4096;
// Each with the size of its rows, relative to a sample.
constexpr std::array<std::pair<const char*, std::int64_t>, 5> kTables = {{{"event", 3},
                                                                          {"checkpoint", 8},
                                                                          {"sample_shard", 1},
                                                                          {"sample_node", 1},
                                                                          {"sample_total", 1}}};

const char* const kSchema = R"(
CREATE TABLE event(id INTEGER PRIMARY KEY AUTOINCREMENT, wall_ms INTEGER, severity INTEGER,
    kind TEXT, shard INTEGER, node INTEGER, actor TEXT, text TEXT, detail TEXT, code TEXT);
CREATE TABLE checkpoint(id INTEGER PRIMARY KEY AUTOINCREMENT, wall_ms INTEGER, shard INTEGER,
    node INTEGER, text TEXT, detail TEXT);
)";

constexpr std::int64_t kOutagesMax = 1000;

std::int64_t asInt(std::uint64_t value) { return static_cast<std::int64_t>(value); }

// Drops a tenth of the rows. Interval decisions are so frequent that they would displace all other
// events within hours, so they go first while they fill more than half of their table.
Status dropOldest(Sqlite& database, const std::string& table, std::int64_t rows)
{
    std::string from = " FROM " + table;
    if (table == "event") {
        const std::string decisions = from + " WHERE kind = 'decision'";
        FS_TRY(const std::int64_t count, database.number("SELECT count(*)" + decisions));
        if (2 * count > rows) from = decisions;
    }
    return database.execute("DELETE FROM " + table + " WHERE id IN (SELECT id" + from
                            + " ORDER BY id LIMIT " + std::to_string(rows / 10 + 1) + ")");
}

Status dropOldOutages(Sqlite& database)
{
    return database.execute(
        "DELETE FROM outage WHERE id <= (SELECT id FROM outage ORDER BY id DESC LIMIT 1 OFFSET "
        + std::to_string(kOutagesMax) + ")");
}

}  // namespace

// Files that are older than these columns get them.
Status HistoryStore::addLateColumns(Sqlite& database)
{
    FS_TRY(const bool coded, database.hasColumn("event", "code"));
    if (!coded) FS_TRY_STATUS(database.execute("ALTER TABLE event ADD COLUMN code TEXT"));
    FS_TRY_STATUS(
        database.execute("CREATE TABLE IF NOT EXISTS outage(id INTEGER PRIMARY KEY, "
                         "from_ms INTEGER, to_ms INTEGER, kind TEXT)"));
    return createSampleTables(database);
}

Status HistoryStore::check(Sqlite& database)
{
    FS_TRY(const std::string sound, database.word("PRAGMA quick_check(1)"));
    if (sound != "ok") return Error{Errc::kCorrupt, "the history is damaged: " + sound};
    FS_TRY(const std::int64_t application, database.number("PRAGMA application_id"));
    FS_TRY(const std::int64_t version, database.number("PRAGMA user_version"));
    FS_TRY(const std::int64_t tables, database.number("SELECT count(*) FROM sqlite_master"));
    if (tables == 0 && application == 0) {
        FS_TRY_STATUS(database.execute("PRAGMA page_size=" + std::to_string(kPageBytes)
                                       + "; PRAGMA journal_mode=WAL; BEGIN;" + kSchema
                                       + "PRAGMA application_id=" + std::to_string(kApplicationId)
                                       + "; PRAGMA user_version=" + std::to_string(kVersion)));
        FS_TRY_STATUS(addLateColumns(database));
        return database.execute("COMMIT");
    }
    if (application == kApplicationId && version == kVersion) return addLateColumns(database);
    return Error{Errc::kUnsupported, "the history file belongs to another program or version"};
}

Result<std::unique_ptr<HistoryStore>> HistoryStore::open(const std::string& path,
                                                         std::uint64_t bytesMax)
{
    FS_TRY(std::unique_ptr<Sqlite> database, openHistory(path, false));
    FS_TRY_STATUS(check(*database));
    FS_TRY_STATUS(database->execute("PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL"));
    std::unique_ptr<HistoryStore> store(
        new HistoryStore(std::move(database), std::max(bytesMax, kBytesMin)));
    FS_TRY_STATUS(store->prepare());
    FS_TRY_STATUS(store->makeRoom());  // it may have been made with a higher limit
    return store;
}

Status HistoryStore::prepare()
{
    const auto insert = [this](const std::string& into, int values,
                               std::optional<SqliteStatement>& statement) -> Status {
        std::string marks = "?";
        for (int i = 1; i < values; ++i)
            marks += ",?";
        FS_TRY(SqliteStatement made,
               database_->prepare("INSERT INTO " + into + " VALUES(" + marks + ")"));
        statement.emplace(std::move(made));
        return {};
    };
    FS_TRY_STATUS(
        insert("event(wall_ms,severity,kind,shard,node,actor,code,text,detail)", 9, event_));
    FS_TRY_STATUS(insert("checkpoint(wall_ms,shard,node,text,detail)", 5, checkpoint_));
    for (const auto& [table, statement] : {std::pair{SampleTable::kShard, &shard_},
                                           {SampleTable::kNode, &node_},
                                           {SampleTable::kTotal, &total_}}) {
        FS_TRY(SqliteStatement made, prepareInsert(*database_, table));
        statement->emplace(std::move(made));
    }
    return database_->execute(
        "PRAGMA wal_autocheckpoint=" + std::to_string(bytesMax_ / 32 / kPageBytes)
        + "; PRAGMA journal_size_limit=" + std::to_string(bytesMax_ / 16)
        + "; PRAGMA max_page_count=" + std::to_string(bytesMax_ * 3 / 4 / kPageBytes));
}

Result<std::string> HistoryStore::setAside(const std::string& path)
{
    for (int i = 1; i <= 9; ++i) {
        const std::string name = path + ".set-aside-" + std::to_string(i);
        if (openHistory(name, true).ok()) continue;  // there is one
        if (std::rename(path.c_str(), name.c_str()) != 0) break;
        // The -wal file is not there after a clean end.
        static_cast<void>(std::rename((path + "-wal").c_str(), (name + "-wal").c_str()));
        std::remove((path + "-shm").c_str());
        return name;
    }
    return Error{Errc::kBusy, "set " + path + " aside: nine old files exist already, or the "
        "folder is not writable: move them elsewhere"};
}

Status HistoryStore::addEvent(const HistoryEvent& event)
{
    const bool checkpoint =
        event.kind == EventKind::kCheckpoint && event.shard && !event.detail.empty();
    SqliteStatement& row = checkpoint ? *checkpoint_ : *event_;
    row.bind(event.wallMs);
    if (!checkpoint)
        row.bind(static_cast<std::int64_t>(event.severity)).bind(std::string(nameOf(event.kind)));
    const auto bindId = [&row](const auto& id) {
        id ? row.bind(static_cast<std::int64_t>(id->value)) : row.bindNull();
    };
    bindId(event.shard);
    bindId(event.node);
    if (!checkpoint) row.bind(event.actor).bind(std::string_view(nameOf(event.code)));
    return row.bind(event.text).bind(event.detail).run();
}

Status HistoryStore::addSample(const ClusterSnapshot& sample)
{
    for (const ShardSnapshot& shard : sample.shards)
        FS_TRY_STATUS(insertSample(*shard_, sample.wallMs, shard));
    for (const NodeSnapshot& node : sample.nodes)
        FS_TRY_STATUS(insertSample(*node_, sample.wallMs, node));
    return insertSample(*total_, sample);
}

Result<WallMillis> HistoryStore::lastWrittenMs()
{
    WallMillis last = 0;
    for (const char* table : {"event", "checkpoint", "sample_total"}) {
        FS_TRY(const WallMillis at, database_->number(std::string("SELECT wall_ms FROM ") + table
                                                      + " ORDER BY id DESC LIMIT 1"));
        last = std::max(last, at);
    }
    return last;
}

Result<WallMillis> HistoryStore::sampleBefore(WallMillis at)
{
    return database_->number("SELECT wall_ms FROM sample_total WHERE wall_ms < "
                             + std::to_string(at) + " ORDER BY id DESC LIMIT 1");
}

Status HistoryStore::addOutage(const Outage& outage)
{
    FS_TRY(SqliteStatement row,
           database_->prepare("INSERT INTO outage(id,from_ms,to_ms,kind) VALUES(?,?,?,?)"));
    FS_TRY(const std::int64_t newest, newestId());
    idFloor_ > 0 ? row.bind(newest + 1) : row.bindNull();
    row.bind(outage.fromMs).bind(outage.toMs).bind(std::string_view(nameOf(outage.kind)));
    FS_TRY_STATUS(row.run());
    return dropOldOutages(*database_);
}

Result<HistoryPage> HistoryStore::page(HistoryIds wanted)
{
    FS_TRY_STATUS(checkPresent());
    FS_TRY_STATUS(database_->execute("BEGIN"));
    Result<HistoryPage> found = readHistoryPage(*database_, wanted);
    FS_TRY_STATUS(database_->execute("COMMIT"));
    return found;
}

Status HistoryStore::add(const HistoryPage& page)
{
    return inTransaction([&]() -> Status {
        FS_TRY_STATUS(insertHistoryPage(*database_, page));
        return dropOldOutages(*database_);
    });
}

Status HistoryStore::writeAll(const std::vector<HistoryEntry>& entries,
                              const std::vector<ClusterSnapshot>& samples)
{
    if (idFloor_ > 0) FS_TRY_STATUS(raiseHistoryIds(*database_, idFloor_));
    for (const HistoryEntry& entry : entries)
        FS_TRY_STATUS(addEvent(eventOf(entry)));
    for (const ClusterSnapshot& sample : samples)
        FS_TRY_STATUS(addSample(sample));
    return {};
}

Status HistoryStore::write(const std::vector<HistoryEntry>& entries,
                           const std::vector<ClusterSnapshot>& samples)
{
    return inTransaction([&] { return writeAll(entries, samples); });
}

Status HistoryStore::checkPresent() const
{
    if (!database_->hasMoved()) return {};
    return Error{Errc::kNotFound, "the history file was deleted while in use: a new one begins"};
}

Status HistoryStore::inTransaction(const std::function<Status()>& work)
{
    FS_TRY_STATUS(checkPresent());
    FS_TRY_STATUS(makeRoom());
    FS_TRY_STATUS(database_->execute("BEGIN IMMEDIATE"));
    Status status = work();
    if (status.ok()) status = database_->execute("COMMIT");
    // Some failures have ended the transaction already; then there is nothing to take back.
    if (!status.ok()) static_cast<void>(database_->execute("ROLLBACK"));
    return status;
}

Status HistoryStore::makeRoom()
{
    const std::int64_t pagesMax = asInt(bytesMax_) * 5 / 8 / kPageBytes;
    for (int i = 0; i < 100; ++i) {
        FS_TRY(const std::int64_t pages, database_->number("PRAGMA page_count"));
        FS_TRY(const std::int64_t unused, database_->number("PRAGMA freelist_count"));
        if (pages - unused <= pagesMax) return {};
        std::string largest;
        std::int64_t most = 0;
        std::int64_t largestSize = 0;
        for (const auto& [table, rowSize] : kTables) {
            FS_TRY(const std::int64_t rows,
                   database_->number(std::string("SELECT count(*) FROM ") + table));
            if (rows * rowSize <= largestSize) continue;
            largestSize = rows * rowSize;
            most = rows;
            largest = table;
        }
        if (most == 0) return {};
        if (largest.starts_with("sample")) {
            FS_TRY_STATUS(thinSamples(*database_));
            continue;
        }
        FS_TRY_STATUS(dropOldest(*database_, largest, most));
        // Otherwise the removed rows stay in the -wal file beside the database.
        FS_TRY_STATUS(database_->execute("PRAGMA wal_checkpoint(TRUNCATE)"));
    }
    return {};
}

}  // namespace foreshard
