// What nodes and control do with a repository; tests/connectors has the real ones.
#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/control/repository_keeper.h"
#include "engine/dataflow/node/shard_seam.h"
#include "engine/query/operator/aggregate_operator.h"
#include "engine/query/state/keyed_state.h"
#include "tests/engine/storage/control_log/control_values.h"
#include "tests/support/sim_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

class MemoryRepository final : public Repository {
public:
    std::map<std::string, Bytes> objects;
    std::string away;                         // why; empty: it is there
    std::vector<File::Done> unanswered;       // puts
    std::vector<std::function<void()>> work;  // that has not begun

    void put(const std::string& name, Pieces data, Strand&, File::Done done) override
    {
        objects[name] = joined(data);
        unanswered.push_back(std::move(done));
    }
    Result<Bytes> get(const std::string& name) override
    {
        if (!away.empty()) return Error{Errc::kUnavailable, away};
        if (!objects.contains(name)) return Error{Errc::kNotFound, name};
        return objects[name];
    }
    Result<std::vector<std::string>> list() override
    {
        std::vector<std::string> names;
        for (const auto& [name, data] : objects)
            names.push_back(name);
        return names;
    }
    Status remove(const std::string& name) override
    {
        objects.erase(name);
        return {};
    }
    void workLater(std::function<Disk::Then(Repository&)> one, Strand& strand) override
    {
        work.emplace_back([this, one, &strand] { strand.post(one(*this)); });
    }
    std::string trouble() const override { return away; }
};

class DiskWithRepository final : public Disk {
public:
    explicit DiskWithRepository(Disk& disk) : disk_(disk) {}
    MemoryRepository kept;

    using Path = const std::string&;
    Repository* repository() override { return &kept; }
    Result<std::unique_ptr<File>> open(Path p, OpenMode m) override { return disk_.open(p, m); }
    Result<std::unique_ptr<Input>> openInput(Path p) override { return disk_.openInput(p); }
    Result<std::vector<std::string>> list(Path p) override { return disk_.list(p); }
    Status createDirectories(Path p) override { return disk_.createDirectories(p); }
    Status remove(Path p) override { return disk_.remove(p); }
    Status writeWhole(Path p, BytesView data) override { return disk_.writeWhole(p, data); }
    Result<Bytes> readWhole(Path p) override { return disk_.readWhole(p); }
    Status syncDirectory(Path p) override { return disk_.syncDirectory(p); }
    Result<std::shared_ptr<void>> lock(Path p) override { return disk_.lock(p); }
    Result<std::uint64_t> freeBytes(Path p) override { return disk_.freeBytes(p); }
    void shrink(Path) override {}

private:
    Disk& disk_;
};

struct NodeRig : SimRig {
    DiskWithRepository with{disk()};
    Env own{env().strand, with, env().network, env().random};
    std::unique_ptr<CheckpointStore> store = CheckpointStore::open(own, "data", NodeId{0}).value();
    std::vector<Result<CheckpointInfo>> answers;

    void begin(const Pieces& state)
    {
        store->store(listing(0, 1, 3).info, state,
                     [this](const Result<CheckpointInfo>& done) { answers.push_back(done); });
        run();
    }
    CheckpointInfo save(const Pieces& state)
    {
        begin(state);
        with.kept.unanswered.back()({});
        return *answers.back();
    }
    // The parts that were given, then the error's name.
    std::string read(const CheckpointInfo& info, decltype(CheckpointStore::read)* how)
    {
        std::string given;
        const Status status = how(with, "data", info, [&given](const CheckpointData& data) {
            given += BytesView(data.state);
            return Status{};
        });
        return status.ok() ? given : given + errcName(status.error().code);
    }
};

struct KeeperRig : SimRig {
    MemoryRepository kept;
    ControlState state;
    std::vector<std::string> said;
    RepositoryKeeper keeper{env().strand, kept, state,
                            [this](const Say& say) { said.push_back(say.text); }};

    KeeperRig()
    {
        for (const ShardAssignment& shard : bootstrap().shards)
            state.assignment.shards[shard.shard] = shard;
    }
    std::string put(const CheckpointInfo& info)
    {
        const std::string name = objectName({storedAt(info), info.epoch});
        kept.objects[name];
        return name;
    }
    void list(CheckpointInfo info)
    {
        info.id = CheckpointId{state.checkpoints.lastId().value + 1};
        FS_CHECK(state.checkpoints.add(info));
    }
    void pass(Nanos span)
    {
        for (; span.count() > 0; span -= 250ms) {
            keeper.tick();
            for (const auto& one : std::exchange(kept.work, {}))
                one();
            run(250ms);
        }
    }
};

}  // namespace

class RepositoryTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void checkpoint_isAnsweredOnce_whenTheRepositoryHasItToo_orRefusesIt()
    {
        NodeRig rig;
        rig.begin({"state..."});
        QVERIFY(rig.answers.empty());
        rig.with.kept.unanswered.back()({});
        QVERIFY(rig.answers.size() == 1 && rig.answers[0].ok());
        rig.store->store({}, {"more...."}, [&](const auto& done) { rig.answers.push_back(done); });
        rig.with.kept.unanswered.back()(Error{Errc::kUnavailable, "full"});
        rig.run();
        QVERIFY(rig.answers.size() == 2 && !rig.answers[1].ok());
    }

    void cache_isReadOnlyWhenAllOfItHolds_andNeverByTheScrub()
    {
        NodeRig rig;
        const CheckpointInfo info = rig.save({"one.....", "two....."});
        rig.with.kept.away = "away";
        QCOMPARE(rig.read(info, CheckpointStore::read), "one.....two.....");
        QCOMPARE(rig.read(info, CheckpointStore::readKept), errcName(Errc::kUnavailable));
        rig.world.disk().flipByte("data/" + info.file, info.position + info.bytes - 1);
        QCOMPARE(rig.read(info, CheckpointStore::read), errcName(Errc::kUnavailable));
        rig.with.kept.away.clear();
        QCOMPARE(rig.read(info, CheckpointStore::read), "one.....two.....");
        rig.with.kept.objects.begin()->second.back() ^= 1;
        QCOMPARE(rig.read(info, CheckpointStore::read), errcName(Errc::kCorrupt));
    }

    void otherCheckpoint_atTheSamePlaceOfAnEmptyDisk_isNotTakenForIt()
    {
        NodeRig before;
        NodeRig rig;
        const CheckpointInfo old = before.save({"old....."});
        rig.with.kept.objects = before.with.kept.objects;
        const CheckpointInfo info = rig.save({"new....."});
        QVERIFY(info.file == old.file && info.position == old.position);
        QCOMPARE(rig.read(old, CheckpointStore::read), "old.....");
        QCOMPARE(rig.read(info, CheckpointStore::readKept), "new.....");
    }

    void checkpoint_thatAShardWasSetBackTo_isFoundInItsEpoch()
    {
        NodeRig rig;
        CheckpointInfo info = rig.save({"state..."});
        info.setsBack = true;
        info.epoch = Epoch{9};
        QCOMPARE(rig.read(info, CheckpointStore::readKept), "state...");
        rig.with.kept.objects.clear();
        QCOMPARE(rig.read(info, CheckpointStore::readKept), errcName(Errc::kNotFound));
    }

    void stateThatAMergeTakesOver_isFetchedOffTheStrand_andAgainAfterTheRepositoryWasAway()
    {
        const AggregateOperator keyed(*parseAggregates("count"));
        KeyedState ends(keyed);
        RecordView record;
        record.key = "key";
        ends.apply(record, nullptr);
        ends.beginPack(KeyedState::Pack::kFull);
        QVERIFY(ends.packMore(1U << 20U));
        NodeRig rig;
        Assign assign;
        assign.seam.since = Epoch{2};
        assign.seam.takesFrom = ShardId{0};
        assign.seam.taken = {rig.save(ends.takePacked())};
        const std::string data = "empty";
        const std::function<void(const char*, const Message&)> send;
        const std::function<void(const Error&)> fail;
        const NodeKin kin{{}, [](const Tenure&) { return nullptr; }};
        ShardSeam seam({rig.own, data, NodeId{1}, *rig.store, send, fail, kin}, assign);
        KeyedState state(keyed);
        CheckpointId bad;
        for (const char* away : {"away", "away", ""}) {
            rig.with.kept.away = away;
            QVERIFY(!*seam.pass(state, 0, bad));
            rig.run();
        }
        QVERIFY(*seam.pass(state, 0, bad));
        QCOMPARE(state.keys(), ends.keys());
    }

    void cache_keepsItsNewestBytes()
    {
        NodeRig rig;
        const Pieces state = {Bytes(24U << 20U, 'a')};
        std::vector<CheckpointInfo> saved;
        for (std::uint64_t all = 0; all <= CheckpointStore::kCacheBytes; all += sizeOf(state)) {
            saved.push_back(rig.save(state));
            rig.with.kept.objects.clear();
        }
        QVERIFY(!rig.disk().open("data/" + saved[0].file, OpenMode::kRead).ok());
        QVERIFY(rig.disk().open("data/" + saved[1].file, OpenMode::kRead).ok());
    }

    void cache_keepsTheSegmentThatIsBeingWritten()
    {
        NodeRig rig;
        const auto store = [&rig](const Pieces& state) {
            rig.store->store(listing(0, 1, 3).info, state, [](const Result<CheckpointInfo>&) {});
        };
        const CheckpointInfo first = rig.save({Bytes("a")});
        // Each is sealed on the strand, so all are queued before the first one is written.
        const Pieces state = {Bytes(CheckpointStore::kSealedHereMax, 'a')};
        for (std::uint64_t all = 0; all <= CheckpointStore::kCacheBytes; all += sizeOf(state)) {
            store(state);
            rig.with.kept.objects.clear();
        }
        QVERIFY(rig.disk().open("data/" + first.file, OpenMode::kRead).ok());
    }

    void outputs_ofALargeCheckpoint_needNoRepository()
    {
        NodeRig rig;
        const SharedBytes piece = Bytes(CheckpointStore::kCacheBytes / 16, 'a');
        rig.store->store(
            listing(0, 1, 3).info, Pieces(9, piece),
            [&rig](const Result<CheckpointInfo>& done) { rig.answers.push_back(done); }, "owed");
        rig.run();
        rig.with.kept.unanswered.back()({});
        const CheckpointInfo info = rig.answers.at(0).value();
        rig.with.kept.away = "away";
        QVERIFY(rig.disk().open("data/" + info.file, OpenMode::kRead).value()->size() < info.bytes);
        QCOMPARE(CheckpointStore::loadOutputs(rig.with, "data", info).value(), Bytes("owed"));
    }

    void whatIsOvertakenOrFencedOrEnded_goesAfterTheGrace()
    {
        KeeperRig rig;
        rig.put(listing(0, 1).info);
        rig.list(listing(0, 2).info);
        rig.put(listing(1, 5).info);
        rig.state.assignment.shards.at(ShardId{1}).epoch = Epoch{2};
        rig.put(listing(2, 5).info);
        rig.state.assignment.ended.insert(rig.state.assignment.shards.extract(ShardId{2}));
        rig.pass(RepositoryKeeper::kGrace - 1s);
        QCOMPARE(rig.kept.objects.size(), std::size_t{3});
        rig.pass(15s);
        QVERIFY(rig.kept.objects.empty());
    }

    void backlogOfEachShard_isSharedByTheRemovingThreads()
    {
        KeeperRig rig;
        for (const std::uint32_t shard : {0U, 1U}) {
            for (std::uint32_t n = 1; n <= 256; ++n)
                rig.put(listing(shard, n).info);
            rig.list(listing(shard, 257).info);
        }
        for (int i = 0; i < 200 && rig.kept.work.size() < 2; ++i)
            rig.pass(250ms);
        QCOMPARE(rig.kept.work.size(), std::size_t{2});
        rig.kept.work.pop_back();
        rig.pass(250ms);
        const auto isOfShard0 = [](const auto& one) { return one.first.starts_with("0-"); };
        QCOMPARE(std::ranges::count_if(rig.kept.objects, isOfShard0), 128);
    }

    // The log stands still, as that of a leader that was deposed.
    void whatIsListed_orMayBeBySomeSuccessor_stays()
    {
        KeeperRig rig;
        rig.put(listing(0, 2).info);
        rig.list(listing(0, 2).info);
        rig.put(listing(0, 3).info);     // is still being announced
        rig.put(listing(0, 1, 2).info);  // of a later owner
        rig.put(listing(9, 0, 0).info);  // of a later shard
        rig.put(listing(2, 0, 0).info);  // a first state
        rig.state.assignment.shards.at(ShardId{2}).parent = {ShardId{0}, Epoch{1}};
        rig.put(listing(1, 4).info);
        CheckpointInfo back = listing(1, 4, 2).info;
        back.setsBack = true;
        rig.state.assignment.shards.at(ShardId{1}).epoch = back.epoch;
        rig.list(back);
        for (const char* foreign : {"notes", "0-0-0-0-0-0-0", "0-0-0-0-0", "00-0-0-0-0-0", ""})
            rig.kept.objects[foreign];
        const auto before = rig.kept.objects;
        rig.pass(4 * RepositoryKeeper::kGrace);
        QVERIFY(rig.kept.objects == before);
    }

    void objectOfASavepoint_staysUntilItIsReleased()
    {
        KeeperRig rig;
        rig.put(listing(0, 2).info);
        rig.state.savepoints.push_back({"a", 0, listing(0, 2).info, {}});
        rig.state.assignment.shards.at(ShardId{0}).epoch = Epoch{9};
        rig.pass(4 * RepositoryKeeper::kGrace);
        QCOMPARE(rig.kept.objects.size(), std::size_t{1});
        rig.state.savepoints.clear();
        rig.pass(4 * RepositoryKeeper::kGrace);
        QVERIFY(rig.kept.objects.empty());
    }

    void trouble_isSaidWhenItLasts_andWhenItEnds()
    {
        KeeperRig rig;
        rig.kept.away = "a moment";
        rig.pass(500ms);
        rig.kept.away.clear();
        rig.pass(5s);
        QVERIFY(rig.said.empty());
        rig.kept.away = "no answer";
        rig.pass(5s);
        rig.kept.away.clear();
        rig.pass(5s);
        QCOMPARE(rig.said.size(), std::size_t{2});
        QVERIFY(rig.said[0].ends_with("no answer") && rig.said[1].ends_with("is available again"));
    }
};

QTEST_GUILESS_MAIN(RepositoryTest)
#include "tst_repository.moc"
