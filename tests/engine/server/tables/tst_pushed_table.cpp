// A seeded simulation of machines that commit to pushed tables. The broker loses replies, and
// stores messages late or not at all. Machines crash, and overtake each other between any two
// requests.
#include "engine/common/base/mutant.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/server/tables/table_commit.h"
#include "engine/server/tables/table_history.h"

#include <QTest>

#include <array>
#include <deque>
#include <random>
#include <set>

using namespace foreshard;

namespace {

// Two tables of accounts, and one without a key that has the amount of each transfer.
constexpr std::uint64_t kCash = 0;
constexpr std::uint64_t kSavings = 1;
constexpr std::uint64_t kLedger = 2;
constexpr std::uint64_t kLog = 3;
constexpr std::array kTables = {kCash, kSavings, kLedger};

using Rows = std::multimap<std::int64_t, std::int64_t>;
using Bank = std::array<Rows, kTables.size()>;

struct Sent {
    std::uint64_t stream = 0;
    std::uint64_t position = 0;
    Bytes message;
    std::uint64_t key = 0;
};

struct Broker {
    bool happens(unsigned percent) { return isFaulty && random() % 100 < percent; }

    bool store(const Sent& sent)
    {
        const bool fits = sent.position == streams.at(sent.stream).size();
        if (fits) streams.at(sent.stream).push_back(sent);
        return fits;
    }

    // Before each request.
    Status step()
    {
        for (; !late.empty() && happens(30); late.pop_front())
            store(late.front());
        if (rival && happens(8)) std::exchange(rival, {})();
        return happens(3) ? Error{Errc::kUnavailable, "no reply"} : Status{};
    }

    void cutPower()
    {
        late.clear();
        for (std::size_t i = 0; i < streams.size(); ++i)
            streams.at(i).resize(synced.at(i)
                                 + random() % (streams.at(i).size() - synced.at(i) + 1));
    }

    std::mt19937 random;
    bool isFaulty = true;
    std::array<std::vector<Sent>, kLog + 1> streams = {};
    std::array<std::size_t, kLog + 1> synced = {};
    std::deque<Sent> late = {};
    std::function<void()> rival = {};  // runs once, between two requests of another machine
};

class FaultyStream final : public TableStream {
public:
    // Nothing arrives after the machine's last request.
    FaultyStream(Broker& broker, std::uint64_t id, std::int64_t& requestsLeft)
        : broker_(broker), id_(id), stored_(broker.streams.at(id)), requestsLeft_(requestsLeft)
    {
    }

    Status create() override { return step(); }
    Status checkRoom(std::span<const Bytes> /*messages*/, std::size_t /*extra*/) override
    {
        return {};
    }

    Status sync() override
    {
        if (requestsLeft_ <= 0) return step();
        broker_.synced.at(id_) = stored_.size();
        return {};
    }

    Result<std::uint64_t> end() override
    {
        FS_TRY_STATUS(step());
        return stored_.size();
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from) override
    {
        FS_TRY_STATUS(step());
        std::vector<LogMessage> messages;
        for (; from < stored_.size() && !broker_.happens(10); ++from)
            messages.push_back({from, stored_[from].message});
        return messages;
    }

    Result<Bytes> messageAt(std::uint64_t position) override
    {
        FS_TRY_STATUS(step());
        if (position >= stored_.size()) return Error{Errc::kUnavailable, "no such message"};
        return stored_[position].message;
    }

    Result<LogMessage> newestOf(std::uint64_t key) override
    {
        FS_TRY_STATUS(step());
        for (std::size_t i = stored_.size(); i-- > 0;)
            if (stored_[i].key == key) return LogMessage{i, stored_[i].message};
        return LogMessage();
    }

    Result<std::size_t> append(std::uint64_t end, std::span<const Bytes> messages,
                               std::uint64_t key) override
    {
        FS_TRY_STATUS(step());
        std::size_t stored = messages.size();
        bool isCut = false;
        for (std::size_t i = 0; i < messages.size(); ++i) {
            const Sent sent{id_, end + i, messages[i], key};
            isCut = isCut || broker_.happens(6);
            if (isCut && !broker_.happens(20)) broker_.late.push_back(sent);
            if (!isCut && !broker_.store(sent)) stored = std::min(stored, i);
        }
        if (isCut || broker_.happens(6)) return Error{Errc::kUnavailable, "no reply"};
        return stored;
    }

private:
    Status step()
    {
        return --requestsLeft_ < 0 ? Error{Errc::kUnavailable, "crashed"} : broker_.step();
    }

    Broker& broker_;
    std::uint64_t id_;
    const std::vector<Sent>& stored_;
    std::int64_t& requestsLeft_;
};

RowCodec codecOf(std::uint64_t table)
{
    return RowCodec({"t",
                     {{"k", {sql::TypeKind::kBigint}}, {"v", {sql::TypeKind::kBigint}}},
                     table == kLedger ? sql::ColumnList{} : sql::ColumnList{0}});
}

Bytes rowOf(std::int64_t key, std::int64_t value)
{
    const RowCodec codec = codecOf(kLedger);
    return codec.cellOfText(0, std::to_string(key), {}).value()
           + codec.cellOfText(1, std::to_string(value), {}).value();
}

std::pair<std::int64_t, std::int64_t> valuesOf(BytesView row)
{
    sql::RowBatch cells(codecOf(kLedger).table().columns);
    sql::unpackRow(row, cells.columns);
    return {cells.columns[0].cells[0], cells.columns[1].cells[0]};
}

void applyMessage(Bank& bank, std::uint64_t table, BytesView message)
{
    const auto row = valuesOf(codecOf(table).editOf(message).value().after);
    if (table != kLedger) bank.at(table).erase(row.first);
    bank.at(table).insert(row);
}

// Every transfer is whole, and none has overwritten another.
bool isBalanced(const Bank& bank)
{
    const auto sum = [&bank](std::uint64_t table) {
        std::int64_t total = 0;
        for (const auto& [key, value] : bank.at(table))
            total += value;
        return total;
    };
    return -sum(kCash) == sum(kLedger) && sum(kSavings) == sum(kLedger);
}

class Machine {
public:
    explicit Machine(Broker& broker, TableWaits waits = {0s, 0s, 0s, 3600s})
        : broker_(broker),
          log_(std::make_shared<CommitLog>(
              std::make_unique<FaultyStream>(broker, kLog, requestsLeft_), waits))
    {
        for (const std::uint64_t id : kTables)
            tables_.emplace_back(id, codecOf(id).table(),
                                 std::make_unique<FaultyStream>(broker, id, requestsLeft_), log_,
                                 1U << 20U);
    }

    void crashAfter(std::int64_t requests) { requestsLeft_ = requests; }
    bool hasCrashed() const { return requestsLeft_ <= 0; }
    PushedTable& table(std::uint64_t id) { return tables_.at(id); }
    Result<Moment> now() { return log_->now(mayWait_); }

    Result<Bank> read(const Moment& moment)
    {
        Bank bank;
        for (PushedTable& one : tables_) {
            FS_TRY(const sql::RowPages pages, one.read(moment, {}, mayWait_));
            for (const sql::CountedRow& row : sql::rowsOfPages(pages))
                for (std::int64_t copy = 0; copy < row.copies; ++copy)
                    bank.at(one.id()).insert(valuesOf(row.packed));
        }
        return bank;
    }

    Result<Bank> read()
    {
        FS_TRY(const Moment moment, now());
        return read(moment);
    }

    // Moves 1 in each of `id % 4 + 1` accounts. The ledger gets as many rows with the key `id`.
    Status transfer(std::int64_t id, bool hasKey = false, const MayWait& mayCommit = {})
    {
        const auto number = static_cast<std::uint64_t>(id);
        std::array<TableWrite, kTables.size()> writes{
            {{{}, number}, {{}, number}, {{}, number, hasKey ? number : 0}}};
        FS_TRY(const std::uint64_t stored, table(kLedger).storedEdits(writes[kLedger], mayWait_));
        if (stored > 0) return {};
        FS_TRY(const Bank bank, read());
        for (std::int64_t account = 0; account <= id % 4; ++account) {
            for (const std::uint64_t one : {kCash, kSavings}) {
                const auto old = bank.at(one).find(account);
                const bool isNew = old == bank.at(one).end();
                writes.at(one).edits.push_back(
                    {isNew ? Bytes() : rowOf(account, old->second),
                     rowOf(account, (isNew ? 0 : old->second) + (one == kCash ? -1 : 1))});
            }
            writes[kLedger].edits.push_back({{}, rowOf(id, 1)});
        }
        std::vector<TableChange> changes;
        changes.reserve(tables_.size());
        for (PushedTable& one : tables_)
            changes.push_back({&one, &writes.at(one.id())});
        const auto tag = static_cast<std::uint32_t>(broker_.random() | 1U);
        FS_TRY_STATUS(commitChanges(*log_, changes, tag, mayCommit ? mayCommit : mayWait_));
        return {};
    }

private:
    Broker& broker_;
    std::int64_t requestsLeft_ = 100'000;
    MayWait mayWait_ = [this]() -> Status {
        return hasCrashed() ? Error{Errc::kTimeout, "crashed"} : Status{};
    };
    std::shared_ptr<CommitLog> log_;
    std::deque<PushedTable> tables_;
};

// Reads the streams and the log at different speeds, as the feeds of a job do.
class Job {
public:
    explicit Job(Broker& broker) : broker_(broker)
    {
        for (const std::uint64_t id : kTables) {
            cut_.add();
            lanes_.at(id).sight.table = id;
        }
    }

    // False: a round would end with a part of a transfer.
    bool step()
    {
        for (const std::uint64_t id : kTables)
            if (broker_.random() % 2 == 0) feed(id);
        cut_.advance();
        for (const std::uint64_t id : kTables) {
            Lane& lane = lanes_.at(id);
            for (; !lane.ready.empty() && lane.ready.front().position < cut_.limit(id)
                   && broker_.random() % 8 != 0;
                 lane.ready.pop_front()) {
                applyMessage(bank_, id, lane.ready.front().message);
                lane.taken = lane.ready.front().position + 1;
            }
            cut_.note(id, lane.sight, lane.taken);
        }
        return cut_.isOpen() || isBalanced(bank_);
    }

    const Bank& bank() const { return bank_; }

private:
    struct Lane {
        TableSight sight;
        WholeWrites<Sent> writes;
        std::uint64_t delivered = 0;
        std::deque<Sent> ready;
        std::uint64_t taken = 0;
    };

    void feed(std::uint64_t id)
    {
        Lane& lane = lanes_.at(id);
        const auto take = [&lane](Sent sent, bool isCommitted) {
            if (isCommitted) lane.ready.push_back(std::move(sent));
        };
        for (const auto& stream = broker_.streams.at(id);
             lane.delivered < stream.size() && broker_.random() % 16 != 0; ++lane.delivered)
            lane.writes.add(lane.delivered, WriteMark::of(stream[lane.delivered].message),
                            stream[lane.delivered], take);
        const std::vector<Sent>& log = broker_.streams[kLog];
        if (log.empty()) return;
        lane.sight.record = std::make_shared<const CommitRecord>(
            CommitRecord::decode(log.size(), log.back().message).value());
        lane.sight.state = lane.sight.record->tables.at(id);
        if (lane.delivered >= lane.sight.state.decided)
            lane.writes.decide(lane.sight.state.decided, lane.sight.state.total, take);
    }

    Broker& broker_;
    std::array<Lane, kTables.size()> lanes_;
    CommitCut cut_;
    Bank bank_;
};

class Simulation {
public:
    // With power cuts, a job could lose a commit that was never acknowledged, so none runs.
    Simulation(unsigned seed, bool cutsPower) : broker_{std::mt19937(seed)}, cutsPower_(cutsPower)
    {
    }

    // The first violation; empty if there is none.
    std::string run()
    {
        for (std::int64_t id = 1; id <= 12 && violation_.empty(); ++id) {
            const Result<Moment> earlier = reader_.now();
            broker_.rival = [this, id] { transfer(id + 100, machines_[1]); };
            transfer(id, machines_[0]);
            if (cutsPower_ && broker_.happens(30)) broker_.cutPower();
            broker_.rival = [this, id] { transfer(id + 200, machines_[1]); };
            expectBalanced(reader_.read(), "a query");
            broker_.rival = {};
            if (earlier.ok()) expectBalanced(reader_.read(*earlier), "an earlier moment");
        }
        finish();
        return violation_;
    }

    std::size_t unknown = 0;
    std::size_t conflicts = 0;
    std::size_t abandoned = 0;

private:
    void expect(bool holds, const std::string& what)
    {
        if (!holds && violation_.empty()) violation_ = what;
    }

    void expectBalanced(const Result<Bank>& bank, const std::string& reader)
    {
        expect(bank.ok() && isBalanced(*bank),
               reader + ": " + (bank.ok() ? "a part of a transfer" : bank.error().message));
    }

    // A client with an idempotency key repeats its transfer until it is acknowledged.
    void transfer(std::int64_t id, std::optional<Machine>& machine)
    {
        const bool hasKey = broker_.happens(30);
        for (int attempt = 0; attempt < 100; ++attempt) {
            if (!machine || machine->hasCrashed()) machine.emplace(broker_);
            machine->crashAfter(broker_.happens(40) ? std::int64_t(broker_.random() % 50) : 10'000);
            const Status status = machine->transfer(id, hasKey);
            for (int step = 0; step < 3 && !cutsPower_; ++step)
                expect(job_.step(), "a job ends a round within a transfer");
            if (status.ok()) {
                outcomes_[id] = true;
                return;
            }
            const Errc code = status.error().code;
            const bool isUnknown = isUnknownOutcome(status.error());
            expect(isUnknown || code == Errc::kStale || code == Errc::kTimeout,
                   status.error().message);
            conflicts += code == Errc::kStale ? 1U : 0U;
            unknown += isUnknown ? 1U : 0U;
            if (hasKey) continue;
            if (!isUnknown) outcomes_[id] = false;
            return;
        }
    }

    void finish()
    {
        broker_.isFaulty = false;
        for (const Sent& sent : broker_.late)
            broker_.store(sent);
        expect(Machine(broker_).transfer(1000).ok(), "the tables take no further transfer");
        const Result<Bank> bank = Machine(broker_).read();
        expectBalanced(bank, "a new machine");
        if (!violation_.empty()) return;
        const Rows& ledger = (*bank)[kLedger];
        for (const auto& [id, isAcknowledged] : outcomes_)
            expect(std::cmp_equal(ledger.count(id), isAcknowledged ? id % 4 + 1 : 0),
                   "transfer " + std::to_string(id) + " contradicts its answer");
        abandoned += broker_.streams[kLedger].size() - ledger.size();
        for (int step = 0; step < 400; ++step)
            expect(job_.step(), "a job ends a round within a transfer");
        expect(job_.bank() == *bank, "a job has other rows than the tables");
        expect(history() == *bank, "the history has other rows than the tables");
    }

    Bank history()
    {
        std::int64_t requests = INT64_MAX;
        FaultyStream log(broker_, kLog, requests);
        const CommitRecord record = newestCommit(log).value();
        Bank bank;
        for (const std::uint64_t id : kTables) {
            FaultyStream stream(broker_, id, requests);
            const auto visit = [&](BytesView message) {
                applyMessage(bank, id, message);
                return Status{};
            };
            expect(visitCommitted(stream, id, record, visit).ok(), "the history cannot be read");
        }
        return bank;
    }

    Broker broker_;
    bool cutsPower_;
    std::array<std::optional<Machine>, 2> machines_;
    Machine reader_{broker_};
    Job job_{broker_};
    std::map<std::int64_t, bool> outcomes_;  // without the unknown ones
    std::string violation_;
};

// Empty if no seed finds one.
std::string firstViolation(unsigned seeds)
{
    for (unsigned seed = 1; seed <= seeds; ++seed)
        if (const std::string found = Simulation(seed, false).run(); !found.empty())
            return "seed " + std::to_string(seed) + ": " + found;
    return {};
}

// As release 0.5.0 wrote it. Only `stored` of the two rows are in the stream.
void addFormat5Write(Broker& broker, std::uint64_t id, std::uint64_t total, std::size_t stored)
{
    const std::uint64_t begin = broker.streams[kLedger].size();
    for (std::size_t i = 0; i < stored; ++i)
        broker.store({kLedger, begin + i,
                      R"({"_write":")" + std::to_string(id) + ' ' + std::to_string(begin) + ' '
                          + std::to_string(begin + 2) + ' ' + std::to_string(total) + R"(","k":)"
                          + std::to_string(id) + R"(,"v":0})",
                      id});
}

}  // namespace

class PushedTableTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void everyTransfer_isWholeForEveryReader_andAgreesWithItsAnswer()
    {
        std::array<std::size_t, 3> reached{};
        for (unsigned seed = 1; seed <= 400; ++seed) {
            Simulation simulation(seed, seed % 4 == 0);
            const std::string found = simulation.run();
            QVERIFY2(found.empty(), ("seed " + std::to_string(seed) + ": " + found).c_str());
            reached[0] += simulation.unknown;
            reached[1] += simulation.conflicts;
            reached[2] += simulation.abandoned;
        }
        QVERIFY(std::ranges::min(reached) > 100);
    }

    void plantedBug_isFound()
    {
        if (!kMutantsBuilt) QSKIP("no planted bugs in this build: ./dev mutants has them");
        for (const Mutant bug :
             {Mutant::kTakeUnfinishedWrite, Mutant::kCommitTablesApart, Mutant::kReadTablesApart}) {
            selectMutant(bug);
            const std::string found = firstViolation(50);
            selectMutant(Mutant::kNone);
            QVERIFY(!found.empty());
        }
    }

    void aCancellation_isAnsweredWithTheOutcome()
    {
        for (unsigned seed = 1; seed <= 100; ++seed) {
            Broker broker{std::mt19937(seed)};
            unsigned calls = 0;
            const Status written =
                Machine(broker, {0s, 0s, 3600s, 3600s}).transfer(3, false, [&]() -> Status {
                    return ++calls > seed % 20 ? Error{Errc::kTimeout, "canceled"} : Status{};
                });
            QVERIFY(written.ok() || written.error().code == Errc::kTimeout);
            QCOMPARE(Machine(broker).read().value()[kLedger].size(), written.ok() ? 4U : 0U);
        }
    }

    void aMoment_keepsTheRowsOfTablesThatAreReadLater()
    {
        Broker broker{std::mt19937(1), false};
        Machine machine(broker);
        const Moment empty = machine.now().value();
        QVERIFY(machine.transfer(4).ok());
        const Moment first = machine.now().value();
        QVERIFY(machine.transfer(5).ok() && Machine(broker).transfer(6).ok());
        QCOMPARE(machine.read().value()[kLedger].size(), 6U);
        QVERIFY(machine.read(first).value() == (Bank{Rows{{0, -1}}, Rows{{0, 1}}, Rows{{4, 1}}}));
        QVERIFY(machine.read(empty).value() == Bank());
    }

    void aStreamOfFormat5_opensWholeAndTakesTransactions()
    {
        Broker broker{std::mt19937(1), false};
        addFormat5Write(broker, 7, 2, 2);
        addFormat5Write(broker, 8, 4, 1);
        addFormat5Write(broker, 9, 4, 2);
        addFormat5Write(broker, 10, 6, 1);
        addFormat5Write(broker, 11, 6, 1);
        Machine machine(broker);
        const Moment before = machine.now().value();
        const Rows old{{7, 0}, {7, 0}, {9, 0}, {9, 0}};
        QVERIFY(Machine(broker).read().value()[kLedger] == old);
        QVERIFY(broker.streams[kLog].empty());
        QVERIFY(machine.transfer(7, true).ok() && machine.transfer(8, true).ok());
        QVERIFY(machine.read(before).value()[kLedger] == old);
        QVERIFY(machine.read().value()[kLedger] == (Rows{{7, 0}, {7, 0}, {8, 1}, {9, 0}, {9, 0}}));
    }

    void lostRows_areReportedByEveryMachine()
    {
        const TableWaits impatient{0s, 0s, 0s, 0s};
        for (const std::set<std::uint64_t>& cut : std::vector<std::set<std::uint64_t>>{
                 {kCash, kSavings, kLedger, kLog}, {kLog}, {kCash}}) {
            Broker broker{std::mt19937(1), false};
            Machine witness(broker, impatient);
            QVERIFY(witness.transfer(4).ok());
            const auto synced = broker.streams;
            QVERIFY(witness.transfer(8).ok());
            for (const std::uint64_t id : cut)
                broker.streams.at(id) = synced.at(id);
            // This machine can notice only that the streams contradict each other.
            QCOMPARE(Machine(broker, impatient).transfer(12).ok(), cut.contains(kLog));
            QCOMPARE(witness.read().error().code, Errc::kGap);
            Machine other(broker, impatient);
            QCOMPARE(other.read().error().code, Errc::kGap);
            QCOMPARE(other.table(kCash).remainingEdits([] { return Status{}; }).value().size(),
                     cut.contains(kLog) ? 2U : 1U);
        }
    }

    void aCommitRecord_hasTheBytesOfItsFormat()
    {
        using namespace std::string_literals;
        const CommitRecord record{1, {{7, {300, 5, 4, 9, 2, true}}}};
        const Bytes bytes = "\1\7\0\0\0\0\0\0\0\xAC\2\5\4\x09\2\1"s;
        QCOMPARE(record.encode(), bytes);
        QVERIFY(CommitRecord::decode(1, bytes).value().tables == record.tables);
        QCOMPARE(CommitRecord::decode(1, bytes.substr(0, 12)).error().code, Errc::kCorrupt);
        QCOMPARE(CommitRecord::decode(1, "\2").error().code, Errc::kUnsupported);
    }
};

QTEST_APPLESS_MAIN(PushedTableTest)
#include "tst_pushed_table.moc"
