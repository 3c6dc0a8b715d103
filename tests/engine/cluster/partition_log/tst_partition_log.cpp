#include "engine/cluster/partition/log/log_summary.h"
#include "engine/cluster/partition/log/space_keeper.h"
#include "engine/common/wire/envelope.h"
#include "engine/connectors/source/files/source_file.h"
#include "tests/engine/cluster/partition_log/log_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

QString textOf(const Status& status)
{
    return status.ok() ? QString() : QString::fromStdString(status.error().message);
}

std::unique_ptr<LogOwner> started(LogRig& rig, std::uint32_t machine, std::uint64_t epoch)
{
    auto owner = std::make_unique<LogOwner>(rig, machine, epoch);
    const Status status = owner->start();
    if (!status.ok() || !rig.violation.empty())
        qFatal("%s%s", qPrintable(textOf(status)), rig.violation.c_str());
    return owner;
}

std::vector<Bytes> messagesOf(LogRig& rig)
{
    std::vector<Bytes> messages;
    while (messages.size() < rig.log->extent()->end)
        messages.push_back(rig.log->read(messages.size(), 1, 0s)->front().bytes);
    return messages;
}

void replaceLog(LogRig& rig, const std::vector<Bytes>& messages)
{
    rig.broker.removeLog("p-0");
    FS_CHECK(rig.log->create().ok() && rig.log->append(messages).ok());
}

// Each message after its length. Owner 1 wrote 20 batches, owner 2 five, and owner 1 one too many.
std::vector<Bytes> fixture()
{
    QFile file(
        QStringLiteral(FORESHARD_SOURCE_DIR "/tests/engine/cluster/partition_log/version1.bin"));
    FS_CHECK(file.open(QIODevice::ReadOnly));
    const Bytes bytes = file.readAll().toStdString();
    std::vector<Bytes> messages;
    for (NumberReader in(bytes); in.ok() && !in.rest().empty();)
        messages.emplace_back(partition_log::takeSized(in));
    return messages;
}

void damage(LogRig& rig, sim::SimDisk& disk)
{
    const std::array<DataDirectory, 4> folders{"data", "data/box/0", "data/box/1", "data/control"};
    const DataDirectory& folder = folders.at(rig.dice.below(folders.size()));
    const std::vector<std::string> names = disk.list(folder.path());
    if (names.empty()) return;
    const std::string path = folder.at(names[rig.dice.below(names.size())]);
    const Bytes bytes = disk.fileBytes(path).value_or("");
    if (bytes.empty()) return;
    if (rig.dice.chance(300)) return disk.remove(path, sim::World::kOwnProcess);
    if (rig.dice.chance(500)) return disk.flipByte(path, rig.dice.below(bytes.size()));
    disk.putFile(path, bytes.substr(0, rig.dice.below(bytes.size())));
}

void act(LogRig& rig, std::unique_ptr<LogOwner>& owner, sim::SimDisk& disk)
{
    Status status = owner->failure;
    if (!owner->boxes) {
        if (rig.dice.chance(100)) {
            disk.failNextSync(rig.dice.chance(500) ? "control" : "partition.owner");
            static_cast<void>(owner->log->restore());
            disk.clearArmed();
            return owner.reset();
        }
        status = owner->start();
    } else if (rig.dice.chance(200)) {
        owner->checkpoint(static_cast<std::uint32_t>(rig.dice.below(LogRig::kShards)));
    } else {
        const auto shards = static_cast<std::uint32_t>(1 + rig.dice.below(LogRig::kShards));
        owner->append(shards, rig.dice.chance(10) ? 32'000 : 8);
    }
    if (status.ok() || status.error().code == Errc::kUnavailable) return;
    rig.expect(status.error().code == Errc::kStale, status.error().message);
    owner.reset();
}

void runFaults(LogRig& rig)
{
    rig.broker.setFaults({100us, 2ms, 20, 100, 100, 500ms});
    std::array<std::unique_ptr<LogOwner>, 3> owners;
    std::uint64_t epoch = 2;
    for (int step = 0; step < 1500; ++step) {
        const auto machine = static_cast<std::uint32_t>(rig.dice.below(owners.size()));
        std::unique_ptr<LogOwner>& owner = owners.at(machine);
        if (rig.dice.chance(20)) {
            owner.reset();
            if (rig.dice.chance(300)) damage(rig, *rig.disks.at(machine));
            epoch += rig.dice.below(2);
            owner =
                std::make_unique<LogOwner>(rig, machine, rig.dice.chance(100) ? epoch - 1 : epoch);
        }
        if (rig.dice.chance(3)) rig.broker.cutOff(machine, 1s);
        if (owner && rig.dice.chance(3)) rig.world.pause(owner->process, 2s);
        if (owner) act(rig, owner, *rig.disks.at(machine));
        rig.world.runFor(rig.dice.chance(500) ? 100us : 15ms);
    }
    rig.broker.setFaults({});
    rig.world.runFor(5s);
    owners[0].reset();
    const std::uint64_t before = rig.batch;
    LogOwner last(rig, 0, epoch);
    const Status status = last.start();
    if (status.ok()) last.work(1);
    rig.expect(rig.batch > before, "no progress: " + textOf(status).toStdString());
}

// A broker account that may do everything except trim.
struct UntrimmableLog final : BrokerLog, BrokerLogs {
    explicit UntrimmableLog(BrokerLog& real) : log(real) {}

    std::unique_ptr<BrokerLog> open(const std::string& /*name*/) override
    {
        return std::make_unique<UntrimmableLog>(log);
    }
    std::string describe() const override { return "the test broker"; }
    Status create() override { return log.create(); }
    Result<std::vector<std::uint64_t>> append(const std::vector<Bytes>& messages) override
    {
        return log.append(messages);
    }
    Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t bytes, Nanos wait) override
    {
        return log.read(from, bytes, wait);
    }
    Result<LogExtent> extent() override { return log.extent(); }
    Status trim(std::uint64_t /*before*/) override { return Error{Errc::kUnavailable, "denied"}; }
    void workLater(std::function<Disk::Then(BrokerLog&)> work, Strand& strand) override
    {
        strand.post(work(*this));
    }

    BrokerLog& log;
};

}  // namespace

class PartitionLogTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void owners_underRandomFaults_agreeAndLoseNothing()
    {
        const int seeds = std::max(30, qEnvironmentVariableIntValue("FORESHARD_SEEDS"));
        int trimmed = 0;
        std::uint64_t late = 0;
        for (int seed = 1; seed <= seeds; ++seed) {
            LogRig rig(static_cast<std::uint64_t>(seed));
            runFaults(rig);
            QVERIFY2(rig.violation.empty(), (std::to_string(seed) + ": " + rig.violation).c_str());
            trimmed += rig.log->extent()->first > 0 ? 1 : 0;
            late += rig.broker.counts().lateMessages;
        }
        QVERIFY(trimmed > seeds / 2 && late > 0);
    }

    void fencing_outlivesTheTrimmedClaim()
    {
        LogRig rig;
        const auto zombie = started(rig, 0, 1);
        zombie->work(1);
        const Bytes oldClaim = messagesOf(rig).front();
        const auto owner = started(rig, 1, 2);
        owner->work(100);
        QVERIFY(rig.log->extent()->first > 10);

        zombie->work(1);
        QVERIFY(rig.log->append({oldClaim}).ok());
        LogOwner stale(rig, 2, 1);

        QCOMPARE(zombie->failure.error().code, Errc::kStale);
        QCOMPARE(zombie->boxes->span().counted, 1U);
        QCOMPARE(stale.start().error().code, Errc::kStale);
        QCOMPARE(stale.log->fencedBy(), 2U);
        owner->work(1);
        QCOMPARE(rig.batch, 102U);
    }

    void restore_keepsLocalHistory_andElsewhereFetchesOnlyTheTail()
    {
        LogRig rig;
        rig.options.retainBytes = 0;
        started(rig, 0, 1)->work(10);
        started(rig, 0, 1)->work(600, 1);  // two shards are idle

        QCOMPARE(started(rig, 0, 1)->boxes->span().wholeFrom, 1U);
        QCOMPARE(started(rig, 1, 2)->boxes->span().wholeFrom, 611 - kBatchesKept);
        LogOwner reader(rig, 2, 0);
        const std::uint64_t end = rig.log->extent()->end;
        QCOMPARE(textOf(copyPartition(reader.env.disk, reader.env.random, *rig.broker.logs(),
                                      rig.options, RestoreDepth::kHistory)),
                 QString());
        QCOMPARE(startBoxes(reader.env, "data", {"data/box"})->boxes->span().wholeFrom, 1U);
        QCOMPARE(rig.log->extent()->end, end);
    }

    void restore_ofMoreThanASegment_isComplete()
    {
        LogRig rig;
        const auto owner = started(rig, 0, 1);
        for (int i = 0; i < 15; ++i) {
            owner->append(1, 600'000);
            rig.world.runFor(1s);
        }
        QCOMPARE(started(rig, 1, 2)->boxes->span().last, 15U);
        QVERIFY(rig.disks[1]->find(segmentPath("data/box/0", 2)));
    }

    void restore_afterAnInvalidCheckpoint_goesFurtherBack()
    {
        LogRig rig;
        started(rig, 0, 1)->work(200, 1, 50);
        auto owner = started(rig, 1, 2);
        owner->propose(judged(0, CheckpointId{4}, CheckpointState::kInvalidated));
        owner->work(0);
        owner.reset();
        QCOMPARE(started(rig, 1, 2)->boxes->span().wholeFrom, 151U);
    }

    void savepoint_holdsTheLog_andATrimmedCheckpointIsRefused()
    {
        LogRig rig;
        rig.options.retainBytes = 0;
        rig.options.retainAge = 1s;
        const auto first = started(rig, 0, 1);
        first->work(10);
        first->propose(SavepointChanged{"kept", ShardId{0}, CheckpointId{1}});
        first->work(100);
        const auto second = started(rig, 1, 2);
        QCOMPARE(second->boxes->span().wholeFrom, 11U);

        second->propose(SavepointChanged{"kept", ShardId{0}, {}});
        second->work(50);
        CheckpointListed back = listing(0, 10);
        back.info.setsBack = true;
        second->propose(back);
        QVERIFY(textOf(second->refusal).contains(u"choose a newer checkpoint"));
    }

    void fullBroker_losesOnlyHistory_andTheOwnerIsNotDisturbed()
    {
        LogRig rig;
        rig.options.retainBytes = 0;
        const auto first = started(rig, 0, 1);
        first->work(100);
        first->propose(SavepointChanged{"kept", ShardId{0},
                                        first->state().checkpoints.newest(ShardId{0})->id});
        first->work(100);
        const LogExtent before = rig.log->extent().value();
        SpaceKeeper other(rig.broker.logs(), std::make_shared<BrokerBudget>(), {{1, 2}});

        QVERIFY(other.makeRoom().ok());

        QCOMPARE(before.first, 0U);
        QVERIFY(rig.log->extent()->first > before.end / 4);
        QCOMPARE(rig.log->extent()->end, before.end);
        first->work(20);
        QVERIFY(first->failure.ok());
        QCOMPARE(started(rig, 1, 2)->boxes->span().wholeFrom, 101U);
        QCOMPARE(rig.violation, "");
    }

    void batches_shareMessages_andWaitThroughAnOutage()
    {
        LogRig rig;
        const auto owner = started(rig, 0, 1);
        owner->work(1);
        const std::uint64_t idle = rig.log->extent()->end;
        rig.world.runFor(60s);
        QCOMPARE(rig.log->extent()->end, idle);
        for (int i = 0; i < 8; ++i)
            owner->append();
        owner->work(0);
        QCOMPARE(rig.log->extent()->end, idle + 2);

        rig.broker.cutOff(0, 20s);
        owner->work(1);
        rig.world.runFor(15s);
        QCOMPARE(rig.batch, 9U);
        QVERIFY(!owner->log->replica()->sight().trouble.empty());
        rig.world.runFor(20s);
        QCOMPARE(rig.batch, 10U);
        QVERIFY(owner->log->replica()->sight().trouble.empty());
    }

    void trimming_thatKeepsFailing_isReportedOnce()
    {
        LogRig rig;
        std::vector<std::string> warnings;
        rig.options.log = [&warnings](LogLevel level, std::string_view text) {
            if (level == LogLevel::kWarning) warnings.emplace_back(text);
        };
        UntrimmableLog broker(*rig.log);
        LogOwner owner(rig, 0, 1);
        owner.log =
            std::make_unique<PartitionLog>(owner.env.disk, owner.env.random, broker, rig.options);
        QVERIFY(owner.start().ok());

        owner.work(200);

        QCOMPARE(rig.batch, 200U);
        QCOMPARE(warnings.size(), 1U);
        QVERIFY(warnings[0].ends_with("trimming fails: denied"));
    }

    void lostMessages_areAnError()
    {
        const QStringView lost = u"has lost acknowledged messages";
        LogRig rig;
        auto owner = started(rig, 0, 1);
        owner->work(5);
        const std::vector<Bytes> backup = messagesOf(rig);
        owner->work(10);

        replaceLog(rig, backup);
        owner->work(1);
        QVERIFY(textOf(owner->failure).contains(lost));
        QVERIFY(textOf(LogOwner(rig, 1, 2).start()).contains(lost));
        owner.reset();
        replaceLog(rig, backup);
        QVERIFY(textOf(LogOwner(rig, 0, 2).start()).contains(lost));
        QVERIFY(rig.log->trim(backup.size()).ok());
        QVERIFY(textOf(LogOwner(rig, 1, 2).start()).contains(lost));
        rig.broker.removeLog("p-0");
        QVERIFY(textOf(LogOwner(rig, 0, 2).start()).contains(lost));
        rig.options.mustExist = true;
        QVERIFY(textOf(LogOwner(rig, 1, 2).start()).contains(lost));
    }

    void summary_staysBounded()
    {
        using partition_log::Summary;
        Summary summary;
        for (std::uint64_t i = 1; i <= 1000; ++i) {
            summary.claimed(i);
            summary.addMark({i}, 0);
        }
        QCOMPARE(summary.owners.size(), Summary::kOwnersMax);
        QCOMPARE(summary.marks.size(), Summary::kMarksMax);
        QCOMPARE(summary.marks.front().cursor.position, 0U);
        QVERIFY(summary.marks[1].cursor.position < 300);
        QCOMPARE(summary.marks.end()[-3].cursor.position, 998U);
    }

    void version1_isRestored()
    {
        LogRig rig(2);  // seed 1 would draw the owner ids of the fixture
        replaceLog(rig, fixture());
        const auto owner = started(rig, 0, 2);
        QCOMPARE(owner->boxes->span().last, 25U);
        QCOMPARE(owner->boxes->core().lastAppended(ShardId{1}), 5U);
        QCOMPARE(owner->state().checkpoints.newest(ShardId{0})->n, 20U);
    }

    void mutatedMessage_isRefusedOrHarmless()
    {
        const std::vector<Bytes> original = fixture();
        int refused = 0;
        for (std::uint64_t seed = 2; seed < 2000; ++seed) {
            LogRig rig(seed);
            std::vector<Bytes> messages = original;
            Bytes& message = messages[messages.size() - 1 - rig.dice.below(12)];
            const std::size_t range =
                std::min<std::size_t>(message.size(), seed % 2 == 0 ? 200 : 9999);
            message[rig.dice.below(range)] = static_cast<char>(rig.dice.next());
            // A valid checksum lets the mutation reach the decoders.
            const bool resealed = seed % 5 != 0;
            if (resealed)
                message = sealSourceFile(loadNumber<std::uint32_t>(message.data()),
                                         message.substr(8, message.size() - 12));
            replaceLog(rig, messages);
            const bool restored = LogOwner(rig, 0, 2).log->restore().ok();
            QVERIFY(resealed || restored == (messages == original));
            refused += restored ? 0 : 1;
        }
        QVERIFY(refused > 1000);
    }
};

QTEST_GUILESS_MAIN(PartitionLogTest)
#include "tst_partition_log.moc"
