#include "engine/common/base/mutant.h"
#include "engine/simulation/simulate_command.h"
#include "tests/engine/simulation/planted_bugs.h"
#include "tests/support/thorough.h"

#include <QtTest>

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>
#include <sstream>
#include <thread>

using namespace foreshard;
using namespace foreshard::sim;

namespace {

std::uint64_t seedCount() { return test::repeats(25U, 100U); }

// Two worlds at a time: they share nothing.
std::vector<SimulationReport> runSeeds(std::uint64_t first, std::uint64_t last)
{
    std::vector<SimulationReport> reports(last - first + 1);
    std::atomic<std::uint64_t> next{first};
    const auto work = [&] {
        for (std::uint64_t seed = next++; seed <= last; seed = next++)
            reports[seed - first] = simulate({.seed = seed});
    };
    std::thread other(work);
    work();
    other.join();
    return reports;
}

std::string storyOf(const SimulationReport& report)
{
    std::string story = "seed " + std::to_string(report.seed) + ": " + report.violation + "\n"
                        + report.shape + "\n" + report.faultPlan;
    for (const std::string& line : report.lastTrace)
        story += line + "\n";
    for (const std::string& line : report.shardEvents)
        story += line + "\n";
    return story;
}

// The seeds from 1 to `last`, tried from `likely` on and then from 1.
struct SeedSearch {
    std::uint64_t last = 0;
    std::uint64_t likely = 1;
};

// Whether one of the seeds ends with a violation that starts with `prefix`.
bool isNoticed(const SimDoors& doors, const std::string& prefix, SeedSearch search)
{
    for (std::uint64_t tried = 0; tried < search.last; ++tried) {
        const std::uint64_t seed = (search.likely - 1 + tried) % search.last + 1;
        const SimulationReport report = simulate({.seed = seed, .doors = doors});
        if (report.ok || !report.violation.starts_with(prefix)) continue;
        if (tried > 0) qInfo("start the search at seed %s", std::to_string(seed).c_str());
        return true;
    }
    return false;
}

SimDoors changing(ChangingNetwork::Change change)
{
    SimDoors doors;
    doors.network = [change](Network& network) {
        return std::make_unique<ChangingNetwork>(network, change);
    };
    return doors;
}

}  // namespace

class SimulationTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void cluster_underFaults_keepsEveryInvariant();
    void seeds_together_meetEveryKindOfFault();
    void seed_whenRunTwice_hasTheSameTrace();
    void seed_withoutFaults_passesToo();
    void seed_whoseOperatorHangs_comesBack();
    void scaling_underFaults_keepsEveryInvariant();
    void plansStandbysAndElections_keepEveryInvariant();
    void seed_thatFailedOnce_passes();
    void unsyncedDisk_whenPlanted_isNoticed();
    void doubledRecords_whenPlanted_areNoticed();
    void overstatedCheckpoints_whenPlanted_areNoticed();
    void hiddenIncarnations_whenPlanted_areNoticed();
    void forgottenFences_whenPlanted_areNoticed();
    void command_withUnknownFault_saysWhichThereAre();
    void command_withMutantInANormalBuild_isRefused();
    void explain_ofASeed_tellsMessagesAndDiskAndChangesNothing();
    void failure_ofASeed_namesTheShardAndHowToSeeItAgain();
    void command_whenAllPass_sumsUp();
    void command_forTheLogAlone_runsItsWorld();

private:
    // The first seeds, run once by whichever test asks first.
    const std::vector<SimulationReport>& reports()
    {
        if (reports_.empty()) reports_ = runSeeds(1, seedCount());
        return reports_;
    }

    std::vector<SimulationReport> reports_;
};

void SimulationTest::cluster_underFaults_keepsEveryInvariant()
{
    for (const SimulationReport& report : reports())
        QVERIFY2(report.ok, storyOf(report).c_str());
}

void SimulationTest::seeds_together_meetEveryKindOfFault()
{
    SimulationReport sum;
    for (const SimulationReport& report : reports()) {
        sum.crashes += report.crashes;
        sum.nodeKills += report.nodeKills;
        sum.moves += report.moves;
        sum.pauses += report.pauses;
        sum.bitFlips += report.bitFlips;
        sum.controlsReplaced += report.controlsReplaced;
        sum.messagesLost += report.messagesLost;
    }
    const std::uint64_t seeds = seedCount();
    QVERIFY(sum.crashes > seeds / 2);
    QVERIFY(sum.nodeKills > seeds / 2);
    QVERIFY(sum.moves > seeds);
    QVERIFY(sum.pauses > seeds / 5);
    QVERIFY(sum.bitFlips > seeds / 5);
    QVERIFY(sum.controlsReplaced > seeds / 5);
    QVERIFY(sum.messagesLost > seeds * 10);
}

void SimulationTest::seed_whenRunTwice_hasTheSameTrace()
{
    for (const SimulationReport& first : reports()) {
        if (first.seed > test::repeats(4U, 50U)) break;
        const SimulationReport again = simulate({.seed = first.seed});
        QCOMPARE(again.traceHash, first.traceHash);
        QCOMPARE(again.events, first.events);
    }
}

void SimulationTest::seed_withoutFaults_passesToo()
{
    for (std::uint64_t seed = 1; seed <= test::repeats(2U, 10U); ++seed) {
        const SimulationReport report = simulate({.seed = seed, .faultSet = "none"});
        QVERIFY2(report.ok, storyOf(report).c_str());
        QCOMPARE(report.crashes, 0U);
    }
}

// Damaged or set-back checkpoints; in the last five damage that a power cut brought back with a
// removed file, a move that was asked for while the shard was being taken over, a full checkpoint
// below a gap that a repaired one bridges, one invalidated before its answer came, and an index
// from before its segment was durable. Eight split and merge: a follower with full
// outputs, states that were lost for good or repaired, a shard split while it was on its way to
// another node, a merged shard that had taken one over itself, one that ended while it was being
// recovered, and a verdict on a shard that was gone. Then the disk failed while control looked
// whether a lost state was repaired, and a control that went on told a node of a shard before it
// had heard what the node has. In the last but one a merged shard came back from in front of an
// earlier split, with what that had given away; then the index of a segment that could not be read
// was written without anything in it.
void SimulationTest::seed_thatFailedOnce_passes()
{
    for (const std::uint64_t seed :
         {942U,    1341U,   1934U,   2593U,   3009U,   100285U, 100317U, 100311U, 100329U, 922218U,
          200113U, 200449U, 201236U, 201767U, 201905U, 202325U, 203025U, 203958U, 400073U, 403813U,
          505102U, 515915U, 605251U, 951803U, 968689U, 442U,    815U,    1103U,   4204U,   12910U,
          33021U,  60450U,  100337U, 80195U,  303399U, 300652U, 700346U}) {
        const SimulationReport report = simulate({.seed = seed});
        QVERIFY2(report.ok, storyOf(report).c_str());
    }
}

// In the first six the hung node had the report of an hour later under way when its process ended;
// in the seventh it went on with another shard; then it went on to report, and to confirm frames.
void SimulationTest::seed_whoseOperatorHangs_comesBack()
{
    for (const std::uint64_t seed :
         {119U, 609U, 1124U, 1234U, 100312U, 101185U, 4428U, 1017158U, 1020013U}) {
        const SimulationReport report = simulate({.seed = seed});
        QVERIFY2(report.ok, storyOf(report).c_str());
    }
}

void SimulationTest::scaling_underFaults_keepsEveryInvariant()
{
    for (std::uint64_t seed = 1; seed <= test::repeats(3U, 20U); ++seed) {
        const SimulationReport report =
            simulate({.seed = seed, .faultSet = "all,plans,standby,machines,scale"});
        QVERIFY2(report.ok, storyOf(report).c_str());
    }
}

void SimulationTest::plansStandbysAndElections_keepEveryInvariant()
{
    for (std::uint64_t seed = 1; seed <= test::repeats(5U, 60U); ++seed) {
        const SimulationReport report =
            simulate({.seed = seed, .faultSet = "all,plans,standby,members,pieces"});
        QVERIFY2(report.ok, storyOf(report).c_str());
    }
    // The disk of a member failed with more than one entry on its way; a control that went on
    // counted a repaired checkpoint newer than its shard; and an answer was taken for that to the
    // next one; and a node that was started again took a shard over in the epoch of its former
    // life.
    for (const std::uint64_t found : {110822U, 311728U, 319218U, 900393U}) {
        const SimulationReport report =
            simulate({.seed = found, .faultSet = "all,plans,standby,members,pieces"});
        QVERIFY2(report.ok, storyOf(report).c_str());
    }
}

void SimulationTest::unsyncedDisk_whenPlanted_isNoticed()
{
    SimDoors doors;
    doors.disk = [](Disk& disk) { return std::make_unique<UnsyncedDisk>(disk); };
    QVERIFY(isNoticed(doors, "", {.last = 12}));
}

void SimulationTest::doubledRecords_whenPlanted_areNoticed()
{
    QVERIFY(isNoticed(changing(doubleSomeFrames), "records:", {.last = 6}));
}

void SimulationTest::overstatedCheckpoints_whenPlanted_areNoticed()
{
    QVERIFY(isNoticed(changing(overstateCheckpoints), "checkpoint:", {.last = 6}));
}

void SimulationTest::hiddenIncarnations_whenPlanted_areNoticed()
{
    // It takes a node that starts again while messages of its earlier life are under way.
    QVERIFY(isNoticed(changing(hideIncarnations), "ownership:", {.last = 60, .likely = 23}));
}

void SimulationTest::forgottenFences_whenPlanted_areNoticed()
{
    // It takes a fence, then a control that is replaced, then a checkpoint of the shard.
    QVERIFY(isNoticed(changing(forgetFences), "truncation:", {.last = 300, .likely = 21}));
}

void SimulationTest::command_withUnknownFault_saysWhichThereAre()
{
    SimulateCommand command;
    command.faults = "crash-engine,earthquake";
    const std::string message = checkSimulateCommand(command).error().message;
    QVERIFY(message.find("'earthquake'") != std::string::npos);
    QVERIFY(message.find("kill-node") != std::string::npos);
}

void SimulationTest::command_withMutantInANormalBuild_isRefused()
{
    SimulateCommand command;
    command.mutant = "swap-frames";
    QCOMPARE(checkSimulateCommand(command).ok(), kMutantsBuilt);
    command.mutant = "swap-everything";
    QVERIFY(!checkSimulateCommand(command).ok());
}

void SimulationTest::explain_ofASeed_tellsMessagesAndDiskAndChangesNothing()
{
    std::vector<std::string> lines;
    const SimulationReport told =
        simulate({.seed = 1, .onLine = [&](const std::string& line) { lines.push_back(line); }});
    QCOMPARE(told.traceHash, simulate({.seed = 1}).traceHash);
    const auto tells = [&](const char* what) {
        return std::any_of(lines.begin(), lines.end(), [what](const std::string& line) {
            return line.find(what) != std::string::npos;
        });
    };
    QVERIFY(tells("control -> node/0 Assign shard="));
    QVERIFY(tells("edge -> node/0 Frame shard="));
    QVERIFY(tells("disk appended to data/box/0/000000000001.seg"));
    QVERIFY(tells("start engine"));
}

void SimulationTest::failure_ofASeed_namesTheShardAndHowToSeeItAgain()
{
    const SimulationReport report = simulate({.seed = 2, .doors = changing(doubleSomeFrames)});
    QVERIFY(!report.ok);
    QVERIFY(report.shard.starts_with("shard "));
    QVERIFY(!report.shardEvents.empty());
    QVERIFY(report.shardEvents.back().find(" -> ") != std::string::npos);
    const std::string json = simulationJson({}, report);
    QVERIFY(json.find("foreshard simulate --seed 2 --explain") != std::string::npos);
}

void SimulationTest::command_whenAllPass_sumsUp()
{
    SimulateCommand command;
    command.first = 3;
    command.last = 4;
    std::ostringstream out;
    QCOMPARE(runSimulateCommand(command, out), 0);
    QVERIFY(out.str().starts_with("2 seeds, 2 passed, "));
    command.json = true;
    std::ostringstream lines;
    QCOMPARE(runSimulateCommand(command, lines), 0);
    QVERIFY(lines.str().starts_with("{\"seed\":3,\"ok\":true,"));
}

void SimulationTest::command_forTheLogAlone_runsItsWorld()
{
    SimulateCommand command;
    command.last = 3;
    command.faults = "raft";
    QVERIFY(checkSimulateCommand(command).ok());
    std::ostringstream out;
    QCOMPARE(runSimulateCommand(command, out), 0);
    QVERIFY(out.str().starts_with("3 seeds, 3 passed, "));
}

QTEST_GUILESS_MAIN(SimulationTest)
#include "tst_simulation.moc"
