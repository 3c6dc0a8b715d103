#include "engine/common/env/real/posix_file_tree.h"
#include "engine/cluster/replica/replica_streams.h"
#include "engine/connectors/source/source_doors.h"
#include "tests/engine/dataflow/edge/edge_rig.h"
#include "tests/engine/cluster/replica/machine_rig.h"

#include <QTest>

#include <filesystem>

using namespace foreshard;
using namespace foreshard::test;
namespace fs = std::filesystem;

#define VERIFY_OK(expression)                                                           \
    do {                                                                                \
        const Status verified = (expression);                                           \
        QVERIFY2(verified.ok(), verified.ok() ? "" : verified.error().message.c_str()); \
    } while (false)

namespace {

std::uint64_t drawCluster() { return SystemRandom().next(); }

// Three machines, and a file that all of them can read.
struct Site {
    explicit Site(const NatsServer& nats, const std::string& uri = {})
        : server(nats), uri_(uri.empty() ? "jetstream:" + urlOf(nats.port) : uri)
    {
        std::ofstream(path("in.csv")) << "key,value\n";
    }
    std::string path(const std::string& name) const
    {
        return folder_.path().toStdString() + "/" + name;
    }
    // The offset behind them.
    Offset grow(std::uint64_t count)
    {
        std::ofstream(path("in.csv"), std::ios::app) << rows(rows_, count);
        rows_ += count;
        return rows_ + 1;
    }
    Status begin(std::uint64_t count = 3000)
    {
        FS_TRY_STATUS(a.lead(1));
        if (a.reaches(grow(count))) return {};
        return Error{Errc::kTimeout, "the first leader does not take the rows"};
    }
    void takePushes(AckMode ack)
    {
        for (Machine* machine : {&a, &b, &c}) {
            machine->edge.schema.source = "zmq:ipc:///none?format=lines";
            machine->edge.schema.keyField = machine->edge.schema.valueField = "";
            machine->edge.ack = ack;
        }
    }
    StreamHand stream(std::size_t number) const { return {server, cluster, number}; }
    bool alike(const Machine& one, const Machine& other) const
    {
        if (eventually([&] { return one.frames() == other.frames(); })) return true;
        qWarning() << one.log().c_str() << other.log().c_str();
        return false;
    }

    const NatsServer& server;
    const std::uint64_t cluster = drawCluster();
    QTemporaryDir folder_;
    std::string uri_;
    std::uint64_t rows_ = 0;
    Machine a{path("a"), uri_, cluster, "csv:" + path("in.csv")};
    Machine b{path("b"), uri_, cluster, "csv:" + path("in.csv")};
    Machine c{path("c"), uri_, cluster, "csv:" + path("in.csv")};
};

void flip(const std::string& path, std::streamoff at)
{
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    const int byte = file.seekg(at).get();
    file.seekp(at).put(static_cast<char>(byte ^ 1));
}

bool hasNews(const Machine& machine, const char* part)
{
    return eventually([&] {
        return std::ranges::any_of(
            machine.report().source.replicaNews,
            [&](const ReplicaNews& news) { return contains(news.text, part); });
    });
}

// Has what the test lets it have.
struct HeldReplica final : BoxReplica {
    void begin(Heard given, bool /*pushed*/) override { heard = std::move(given); }
    void end() override { heard = {}; }
    void publish(ReplicaBatch batch) override { newest = batch.batch; }
    void retain(Retention /*retention*/) override {}
    void say(const std::string& /*text*/) override {}
    Sight sight() const override { return {"a test", "", "it is held", {}}; }

    Heard heard;
    std::uint64_t newest = 0;
};

}  // namespace

class ReplicaTest : public QObject {
    Q_OBJECT

    NatsServer nats_;

private Q_SLOTS:
    void uri_isCheckedWithoutQuotingIt()
    {
        VERIFY_OK(checkReplicaUri("jetstream:nats://a:4222,nats://u:p@b:4222?tls.ca=/x/ca.pem"));
        for (const char* uri :
             {"", "nats:a/b", "jetstream:", "jetstream:a:1/secret", "jetstream:a?secret=1"}) {
            const Status status = checkReplicaUri(uri);
            QVERIFY(!status.ok() && !contains(status.error().message, "secret"));
        }
    }

    void edge_showsNothingThatTheCopyLacks_data()
    {
        QTest::addColumn<bool>("local");
        QTest::newRow("replicated") << false;
        QTest::newRow("local") << true;
    }
    void edge_showsNothingThatTheCopyLacks()
    {
        QFETCH(bool, local);
        const auto copy = std::make_shared<HeldReplica>();
        EdgeRig rig;
        rig.options.batchBytes = 1024;
        rig.options.backlogBytesMax = 48U << 10U;
        rig.options.replica = copy;
        rig.options.ack = local ? AckMode::kLocal : AckMode::kReplicated;
        rig.begin();
        rig.run(2s);
        QVERIFY(local ? copy->newest > kBatchesInFlightMax : copy->newest == kBatchesInFlightMax);
        QVERIFY(!rig.report.source.end);
        QVERIFY(rig.frames.empty() && rig.report.source.nextOffset == 0);
        QCOMPARE(rig.report.shards.at(0).lastN, FrameNo{0});
        QVERIFY(contains(rig.report.source.problem, "it is held"));
        while (!rig.report.source.end) {
            copy->heard(copy->newest - 1);
            rig.run(200ms);
            if (!rig.report.source.end) copy->heard(copy->newest);
        }
        QVERIFY(!rig.drained(2s));
        copy->heard(copy->newest);
        QVERIFY(rig.drained());
        QCOMPARE(rig.records, kRecords + 1);
    }

    void successor_hasTheSameBoxes_andGoesOnInTheFile()
    {
        Site site(nats_);
        site.b.follow();
        VERIFY_OK(site.begin());
        QVERIFY(contains(site.a.report().source.acknowledgement, "JetStream 2."));
        QVERIFY(contains(site.a.report().source.acknowledgement, " with 1 replica: "));
        QVERIFY(site.alike(site.a, site.b));
        site.a.end();
        const Offset next = site.grow(1000);
        fs::copy(site.path("in.csv"), site.path("copy"));
        fs::rename(site.path("copy"), site.path("in.csv"));
        site.b.edge.boxes.boxes = 4;
        site.b.edge.batchBytes = 1U << 20U;  // frames of several messages
        VERIFY_OK(site.b.lead(5));
        QVERIFY(fs::exists(site.path("b/source.fingerprint")));
        QVERIFY(site.b.reaches(next));
        QVERIFY(site.b.reaches(site.grow(20000)));
        site.a.follow();
        QVERIFY(site.alike(site.a, site.b));
        QVERIFY(site.b.report().source.replicaNews.empty() && !contains(site.a.log(), "dropped"));
        QCOMPARE(site.c.takeOver(5).error().code, Errc::kStale);
    }

    void successor_goesOnInASetOfFiles_whoseInodesDiffer()
    {
        Site site(nats_);
        fs::create_directory(site.path("set"));
        for (std::uint64_t i = 0; i < 40; ++i)
            std::ofstream(site.path("set/" + std::to_string(i) + ".csv")) << "key,value\n"
                                                                          << rows(i * 10, 10);
        for (Machine* machine : {&site.a, &site.b}) {
            machine->edge.schema.source = "csv:" + site.path("set/*.csv");
            machine->edge.doors = std::make_shared<SourceDoors>(SourceDoors{
                {}, {}, makePosixFileTree(), machine->edge.dataDirectory, FileOrder::kName, true});
        }
        VERIFY_OK(site.a.lead(1));
        QVERIFY(site.a.reaches(440));
        QVERIFY(fs::exists(site.path("a/source.files.1")));
        site.a.end();
        fs::rename(site.path("set"), site.path("old"));
        fs::copy(site.path("old"), site.path("set"));
        std::ofstream(site.path("set/7.csv"), std::ios::app) << rows(1000, 5);
        VERIFY_OK(site.b.lead(2));
        QVERIFY(site.b.reaches(445));
        std::ofstream(site.path("set/39.csv"), std::ios::app) << rows(2000, 5);
        QVERIFY(site.b.reaches(450));
        QCOMPARE(site.b.report().source.recordsRejected, std::uint64_t{0});
    }

    void deposedEdge_confirmsNothingMore_andFails()
    {
        Site site(nats_);
        VERIFY_OK(site.a.lead(1));
        const Offset next = site.grow(20000);
        QVERIFY(eventually([&] { return site.a.report().source.nextOffset > 0; }));
        VERIFY_OK(site.b.lead(2));
        QVERIFY(eventually([&] { return site.a.report().failure.has_value(); }));
        QCOMPARE(site.a.report().failure->code, Errc::kStale);
        QVERIFY(site.b.reaches(next));
        QVERIFY(site.a.report().source.nextOffset <= site.b.report().source.startOffset);
        site.a.follow();
        QVERIFY(site.alike(site.a, site.b));
    }

    void lostAcknowledgementOfAMark_isNoFence()
    {
        Proxy proxy(nats_.port);
        std::atomic<int> swaps = 0;
        // That of the take-over, and every other one from there.
        proxy.forge([&swaps](Bytes& data, bool toServer) {
            // Only older servers put a space after the comma.
            const bool acknowledgesMark =
                contains(data, "_BOX_10\", \"seq\"") || contains(data, "_BOX_10\",\"seq\"");
            return toServer || !acknowledgesMark || ++swaps % 2 == 0;
        });
        Site site(nats_, "jetstream:" + urlOf(proxy.port()));
        VERIFY_OK(site.begin());
        QVERIFY(swaps >= 3);
        QVERIFY(site.a.report().source.replicaNews.empty());
    }

    void localAcknowledgement_whatIsLost_isNamedOnBothSides()
    {
        Proxy proxy(nats_.port);
        Site site(nats_);
        site.takePushes(AckMode::kLocal);
        site.a.options.uri = "jetstream:" + urlOf(proxy.port());
        VERIFY_OK(site.a.lead(1));
        site.a.push(1, 1, rows(0, 10));
        QVERIFY(site.a.reaches(10));
        proxy.cut();
        site.a.push(2, 2, rows(10, 10));
        site.a.push(3, 2, rows(20, 10));
        QVERIFY(eventually([&] { return site.a.acknowledged == 3; }));
        QVERIFY(eventually(
            [&] { return contains(site.a.report().source.problem, "buffer box replica"); }));
        QCOMPARE(site.a.report().source.nextOffset, Offset{10});
        site.a.end();
        VERIFY_OK(site.b.lead(2));
        site.b.push(4, 4, rows(30, 5));
        QVERIFY(hasNews(site.b, "chunks 2 to 3 of producer ab were acknowledged but are not in"));
        QVERIFY(site.b.reaches(15));
        proxy.forge({});
        site.a.follow();
        QVERIFY(site.a.logs("of term 1 (offsets 10 to 29; chunks 2 to 3 of producer ab)"));
        QVERIFY(site.alike(site.a, site.b));
    }

    void replicatedAcknowledgement_waits_andTheSameLeaderPublishesItsTail()
    {
        Proxy proxy(nats_.port);
        Site site(nats_);
        site.takePushes(AckMode::kReplicated);
        site.a.options.uri = "jetstream:" + urlOf(proxy.port());
        VERIFY_OK(site.a.lead(1));
        site.a.push(1, 1, rows(0, 10));
        QVERIFY(site.a.reaches(10));
        proxy.cut();
        site.a.push(2, 2, rows(10, 10));
        QVERIFY(eventually([&] { return !site.a.report().source.problem.empty(); }));
        QCOMPARE(site.a.acknowledged.load(), std::uint64_t{1});
        site.a.end();
        proxy.forge({});
        VERIFY_OK(site.a.takeOver(2));
        site.a.end();
        VERIFY_OK(site.b.lead(3));
        QVERIFY(site.b.reaches(20));
    }

    void lie_lostTail_isRefilledByTheLeader()
    {
        Site site(nats_);
        site.a.options.checkPause = 50ms;
        VERIFY_OK(site.begin());
        site.stream(3).eraseNewest(4);
        site.stream(replica::kMarkStream).eraseNewest(1024);
        QVERIFY(hasNews(site.a, "JetStream lost commit marks"));
        QVERIFY(hasNews(site.a, "to 3000): refilled from the local buffer boxes"));
        site.a.end();
        site.b.follow();
        QVERIFY(site.alike(site.a, site.b));
    }

    void lie_lostStreams_areRefilledAtTheTakeOver()
    {
        Site site(nats_);
        site.b.follow();
        VERIFY_OK(site.begin());
        QVERIFY(site.alike(site.a, site.b));
        site.a.end();
        for (std::size_t stream = 0; stream <= replica::kMarkStream; ++stream)
            site.stream(stream).destroy();
        VERIFY_OK(site.b.takeOver(2));
        QVERIFY(site.b.logs("JetStream lost commit marks"));
        site.b.end();
        VERIFY_OK(site.c.takeOver(3));
        QVERIFY(site.alike(site.a, site.c));
    }

    void lie_lostStreams_areRefilledBeforeTheNextRoundIsDue()
    {
        Site site(nats_);
        site.a.options.checkPause = 3600s;
        VERIFY_OK(site.begin());
        std::this_thread::sleep_for(600ms);  // the marks are looked at twice a second
        for (std::size_t stream = 0; stream <= replica::kMarkStream; ++stream)
            site.stream(stream).destroy();
        QVERIFY(hasNews(site.a, "to 3000): refilled from the local buffer boxes"));
    }

    void machineThatFallsShortOfTheControlLog_fencesNobody()
    {
        Site site(nats_);
        VERIFY_OK(site.begin());
        PosixDisk disk;
        const auto refusal = [&](Machine& machine, ReplicaKnown known) {
            const auto keeper = ReplicaKeeper::follow(disk, machine.options);
            const auto taken = (*keeper)->takeOver(
                2, [] { return true; }, known);
            return taken.ok() ? std::string() : taken.error().message;
        };
        QVERIFY(contains(refusal(site.b, {.checkpointed = 4000}), "the most recent leader"));
        QVERIFY(contains(refusal(site.c, {.neverShared = true}), "an outdated copy"));
        QVERIFY(site.a.reaches(site.grow(10)));
    }

    void lie_differingReplicas_areReadAround()
    {
        Proxy proxy(nats_.port);
        Site site(nats_);
        VERIFY_OK(site.begin());
        site.a.end();
        // A replica of stream 3 has other messages at its sequences, one of stream 5 has none.
        proxy.forge([](Bytes& data, bool) {
            for (std::size_t at = 0;
                 (at = data.find("DIRECT.GET.", at + 1)) < data.size() - 40 && data.size() > 40;) {
                char& stream = data[data.find("_BOX_", at) + 5];
                stream = stream == '3' ? '4' : stream == '5' ? '8' : stream;
            }
            return true;
        });
        site.b.options.uri = "jetstream:" + urlOf(proxy.port());
        VERIFY_OK(site.b.takeOver(2));
        QVERIFY(site.alike(site.a, site.b));
    }

    void lie_streamWithoutALeader_isWaitedFor()
    {
        Proxy proxy(nats_.port);
        Site site(nats_);
        VERIFY_OK(site.begin());
        proxy.forge(hideStreamLeader);
        site.b.options.uri = "jetstream:" + urlOf(proxy.port());
        site.b.follow();
        QVERIFY(site.b.logs("the stream has no leader"));
        proxy.forge({});
        QVERIFY(site.alike(site.a, site.b));
    }

    void lie_wrongSequenceInAcknowledgements_passesNoFence()
    {
        Proxy proxy(nats_.port);
        std::atomic<int> forged = 0;
        proxy.forge([&forged](Bytes& data, bool toServer) {
            for (std::size_t at = 0;
                 !toServer && (at = data.find("\"seq\":", at + 1)) != Bytes::npos;) {
                const std::size_t end = data.find('}', at);
                // Only an acknowledgement ends with its sequence.
                if (end == Bytes::npos || data.find(',', at) < end || data[end - 1] == '9')
                    continue;
                ++data[end - 1];
                ++forged;
            }
            return true;
        });
        Site site(nats_);
        site.a.options.uri = "jetstream:" + urlOf(proxy.port());
        VERIFY_OK(site.begin());
        QVERIFY(forged > 0);
        VERIFY_OK(site.b.takeOver(2));
        QVERIFY(site.alike(site.a, site.b));
        site.grow(10);
        QVERIFY(eventually([&] { return site.a.report().failure.has_value(); }));
        QCOMPARE(site.a.report().source.nextOffset, Offset{3001});
    }

    void lie_damagedOrMovedMessage_isRefilledForWhoAsks()
    {
        Site site(nats_);
        VERIFY_OK(site.begin());
        const StreamHand stream = site.stream(4);
        const Bytes moved = stream.get(2);
        Bytes damaged = stream.get(5);
        damaged[100] ^= 1;
        stream.erase(2);
        stream.erase(5);
        stream.put(moved);
        stream.put(damaged);
        site.stream(replica::kMarkStream).put("no mark");
        site.b.follow();
        QVERIFY(site.alike(site.a, site.b));
        QVERIFY(hasNews(site.a, "JetStream lacked batch "));
        QCOMPARE(site.a.report().source.replicaNews.size(), std::size_t{1});
    }

    void gapInBothCopies_isNamed_andAThirdMachineMendsIt()
    {
        Site site(nats_);
        VERIFY_OK(site.begin());
        site.a.end();
        const std::uint64_t batch = replica::decodePiece(site.stream(4).get(5))->batch;
        site.stream(4).erase(5);
        const auto behind = [&](std::uint64_t number) {
            return decodeFrameHeader(site.a.frames().at({number, 0}).substr(1))
                ->sourceAfter.nextOffset;
        };
        const Status status = site.b.takeOver(2);
        QCOMPARE(status.error().code, Errc::kGap);
        const std::string named = "batch " + std::to_string(batch) + " (offsets "
                                  + std::to_string(behind(batch - 1)) + " to "
                                  + std::to_string(behind(batch) - 1) + ")";
        QVERIFY2(contains(status.error().message, named.c_str()), status.error().message.c_str());
        site.a.follow();
        site.b.options.gapPatience = 60s;
        site.b.follow();
        VERIFY_OK(site.b.takeOver(3));
        QVERIFY(site.alike(site.a, site.b));
    }

    void damagedBoxes_areRefilled_andGiveJetStreamWhatItLacks()
    {
        Site site(nats_);
        VERIFY_OK(site.begin(6000));
        site.a.end();
        const Machine::Frames frames = site.a.frames();
        site.stream(1).eraseNewest(1);
        const std::vector<std::function<void()>> harms = {
            [&] { flip(site.a.segment(0, 2), 3000); },
            [&] { flip(site.a.segment(1, 3), 20); },
            [&] { fs::remove(site.a.segment(1, 2)); },
            [&] { fs::remove(site.a.segment(0, 1)); },
            [&] { fs::resize_file(site.a.segment(0, 3), 500); },
            [&] { fs::remove_all(site.path("a/box/1")); },
            [&] { fs::remove_all(site.path("a/box")); },
        };
        std::uint64_t term = 1;
        for (const auto& harm : harms) {
            const std::size_t before = site.a.log().size();
            harm();
            VERIFY_OK(site.a.takeOver(++term));
            site.a.end();
            QVERIFY2(site.a.frames() == frames, site.a.log().c_str());
            QVERIFY2(contains(site.a.log().substr(before), "refilled from JetStream"),
                     site.a.log().c_str());
        }
        QVERIFY(!contains(site.a.log(), "dropped"));
    }

    void followers_whileTheStreamsAreCreated_doNotCrashTheServer()
    {
        for (int round = 0; round < 15; ++round) {
            Site site(nats_);
            site.b.options.checkPause = 20ms;
            site.b.follow();
            VERIFY_OK(site.a.takeOver(1));
        }
    }

    void damageWhileItFollows_isFoundAndRefilled()
    {
        Site site(nats_);
        site.b.options.checkPause = 20ms;
        site.b.follow();
        VERIFY_OK(site.begin(6000));  // the second segment must be a closed one
        QVERIFY(site.alike(site.a, site.b));
        flip(site.b.segment(1, 2), 1000);
        QVERIFY(site.b.logs("refilled from JetStream"));
        QVERIFY(site.a.reaches(site.grow(100)));
        QVERIFY(site.alike(site.a, site.b));
    }

    void serverThatIsAway_isWaitedFor_orCalledOff()
    {
        Site site(nats_);
        VERIFY_OK(site.begin(100));
        nats_.kill();
        const Offset next = site.grow(100);
        PosixDisk disk;
        int asked = 0;
        const auto refused = (*ReplicaKeeper::follow(disk, site.b.options))->takeOver(2, [&] {
            return ++asked < 3;
        });
        nats_.start();
        QCOMPARE(refused.error().code, Errc::kUnavailable);
        QVERIFY(site.a.reaches(next));
    }

    void boxesOfAnotherStream_areNotCut()
    {
        Site site(nats_);
        VERIFY_OK(site.begin(100));
        site.a.end();
        fs::remove(site.path("a/replica.terms"));
        QCOMPARE(site.a.takeOver(2).error().code, Errc::kInvalid);
        QVERIFY(!site.a.frames().empty());
    }

    void retention_purgesTheStreams_andFollowersBeginLater()
    {
        Site site(nats_);
        site.a.edge.boxes.retainBytes = 1;
        site.b.follow();
        VERIFY_OK(site.begin(20000));
        QVERIFY(site.alike(site.a, site.b));
        site.a.truncateAll();
        QVERIFY(eventually([&] { return site.stream(0).state().FirstSeq > 1; }));
        QVERIFY(eventually([&] { return !fs::exists(site.b.segment(0, 1)); }));
        site.a.end();
        VERIFY_OK(site.c.lead(2));
        QVERIFY(site.c.frames().begin()->first.first > 1);
        QVERIFY(site.c.reaches(site.grow(100)));
        site.c.end();
        std::uint64_t term = 2;
        for (Machine* machine : {&site.a, &site.b, &site.c}) {
            VERIFY_OK(machine->lead(++term));
            QVERIFY(machine->reaches(site.grow(100)));
            QVERIFY2(machine->report().source.replicaNews.empty(), machine->log().c_str());
            machine->end();
        }
    }

    void threeServers_loseOneAfterTheOther()
    {
        if (qEnvironmentVariableIsEmpty("FORESHARD_LONG"))
            QSKIP("takes a minute: set FORESHARD_LONG");
        const std::array routes{reservePort(), reservePort(), reservePort()};
        std::deque<NatsServer> servers;
        std::string uri = "jetstream:";
        for (const int route : routes) {
            servers.emplace_back("max_payload: 1MB\ncluster { name: c, listen: 127.0.0.1:"
                                 + std::to_string(route) + ", routes: [\"" + urlOf(routes[0])
                                 + "\", \"" + urlOf(routes[1]) + "\", \"" + urlOf(routes[2])
                                 + "\"] }\n");
            uri += (route == routes[0] ? "" : ",") + urlOf(servers.back().port);
        }
        Site site(servers[0], uri);
        for (Machine* machine : {&site.a, &site.b, &site.c}) {
            machine->edge.batchBytes = 1U << 20U;
            machine->options.boxes.segmentBytesMax = machine->edge.boxes.segmentBytesMax = 4U
                                                                                           << 20U;
        }
        site.b.follow();
        site.c.follow();
        VERIFY_OK(site.begin());
        QVERIFY(contains(site.a.report().source.acknowledgement, "with 3 replicas"));
        const std::array machines{&site.a, &site.b, &site.c};
        for (std::size_t i = 0; i < 3; ++i) {
            const Offset next = site.grow(600000);
            std::this_thread::sleep_for(100ms);
            servers[i].kill();
            const Offset confirmed = machines[i]->report().source.nextOffset;
            machines[i]->follow();
            Machine& successor = *machines[(i + 1) % 3];
            const auto began = std::chrono::steady_clock::now();
            VERIFY_OK(successor.lead(i + 2));
            qInfo() << "seconds to take over:"
                    << toSeconds(std::chrono::steady_clock::now() - began);
            QVERIFY(successor.reaches(next));
            QVERIFY(successor.report().source.startOffset >= confirmed);
            servers[i].start();
            QVERIFY(site.alike(site.a, site.b) && site.alike(site.a, site.c));
            std::this_thread::sleep_for(5s);  // for the server to catch up
        }
    }
};

QTEST_GUILESS_MAIN(ReplicaTest)
#include "tst_replica.moc"
