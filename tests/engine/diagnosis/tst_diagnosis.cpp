// The rules of the diagnosis, incidents, the support bundle and the verdict on stopping a machine.
#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/job_findings.h"
#include "engine/common/model/stop_preparation.h"
#include "engine/server/diagnosis/cluster_diagnosis.h"
#include "engine/server/diagnosis/incident_book.h"
#include "engine/server/report/support_bundle.h"

#include <QtTest>

using namespace foreshard;

namespace {

constexpr WallMillis kDiagnosedFromMs = 1'800'000'000'000;

ClusterSnapshot runningJob()
{
    ClusterSnapshot status;
    status.state = EngineState::kRunning;
    status.wallMs = kDiagnosedFromMs;
    status.uptimeSeconds = 100;
    status.flow.measured = true;
    return status;
}

// `lagAt(second)` is in seconds.
Diagnosis diagnosisAfter(int seconds, ClusterSnapshot status, const auto& lagAt)
{
    DiagnosisCore core;
    Diagnosis diagnosis;
    for (int second = 0; second <= seconds; ++second, status.wallMs += 1000) {
        status.flow.lagMs = 1000 * lagAt(second);
        diagnosis = core.observe(status, {});
    }
    return diagnosis;
}

void observeFor(IncidentBook& book, WallMillis& nowMs, int seconds, std::vector<Finding> findings)
{
    for (Finding& one : findings)
        one.sinceMs = nowMs;
    for (int second = 0; second < seconds; ++second, nowMs += 1000)
        book.observe({.nowMs = nowMs, .findings = findings, .lagMs = 5000, .newId = 7});
}

ClusterSnapshot threeControlMachines()
{
    ClusterSnapshot status = runningJob();
    for (std::uint32_t i = 0; i < 3; ++i) {
        MachineSnapshot& machine = status.machines.emplace_back();
        machine.name = "m" + std::to_string(i);
        machine.roles = "control,edge,node";
        machine.member = machine.node = static_cast<int>(i);
        machine.lastHeardMs = 10;
        machine.leads = i == 0;
        NodeSnapshot& node = status.nodes.emplace_back();
        node.id = NodeId{i};
        node.shards = 4;
        node.load = kOneNode / 10;
    }
    return status;
}

// The job without a name comes first.
std::vector<ClusterSnapshot> healthyJobs(const std::vector<std::string>& names)
{
    std::vector<ClusterSnapshot> all(names.size() + 1, threeControlMachines());
    for (std::size_t i = 0; i < names.size(); ++i)
        all[i + 1].jobName = names[i];
    for (ClusterSnapshot& status : all)
        status.partitions = {{.state = PartitionState::kRunning}};
    return all;
}

ClusterDiagnosis::Outcome outcomeOf(std::vector<ClusterSnapshot> statuses)
{
    ClusterDiagnosis diagnosis;
    ClusterDiagnosis::Outcome outcome;
    for (int second = 0; second < 20; ++second) {
        for (ClusterSnapshot& status : statuses)
            status.wallMs += 1000;
        outcome = diagnosis.observe(statuses, {});
    }
    return outcome;
}

}  // namespace

class DiagnosisTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void growingLag_isExplainedByWhatTakesTheTime_data()
    {
        QTest::addColumn<int>("kind");
        QTest::addColumn<QString>("code");
        const auto row = [](WorkKind kind, const char* code) {
            QTest::newRow(code) << static_cast<int>(kind) << QString::fromLatin1(code);
        };
        row(WorkKind::kFunctions, finding::kSlowFunction);
        row(WorkKind::kOperators, finding::kSlowStage);
        row(WorkKind::kLookups, finding::kSlowLookup);
        row(WorkKind::kSpill, finding::kSpilling);
        row(WorkKind::kLogging, finding::kSlowDisk);
        row(WorkKind::kProcessor, finding::kStarvedMachine);
    }
    void growingLag_isExplainedByWhatTakesTheTime()
    {
        QFETCH(int, kind);
        ClusterSnapshot status = runningJob();
        status.time = {{.kind = static_cast<WorkKind>(kind), .load = kOneNode / 100 * 94},
                       {.kind = WorkKind::kParsing, .load = kOneNode / 100 * 6}};
        const Diagnosis diagnosis = diagnosisAfter(20, status, std::identity());
        QCOMPARE(diagnosis.findings.size(), 1U);
        QTEST(QString::fromStdString(diagnosis.findings[0].code), "code");
        QVERIFY(diagnosis.summary.starts_with("20 s behind and growing: "));
    }

    void growingLag_withInputsAndMachinesToSpare_advisesMorePartitions()
    {
        ClusterSnapshot status = threeControlMachines();
        status.time = {{.kind = WorkKind::kParsing, .load = kOneNode}};
        const auto adviceFor = [&status](std::uint64_t inputs, std::size_t tables) {
            status.partitions = {{.state = PartitionState::kRunning, .inputCount = inputs}};
            status.source.tables.resize(tables);
            return diagnosisAfter(20, status, std::identity()).findings.at(0).advice;
        };
        QVERIFY(adviceFor(2, 1).contains("`foreshard ctl job repartition 2`"));
        QVERIFY(!adviceFor(1, 1).contains("repartition"));
        QVERIFY(!adviceFor(2, 2).contains("repartition"));
        status.jobName = "shop";
        QVERIFY(adviceFor(2, 1).contains("`foreshard ctl --job shop job repartition 2`"));
        status.jobName = "ann's";
        QVERIFY(adviceFor(2, 1).contains("--job 'ann'\\''s' job"));
    }

    void verdictOfACluster_isThatOfItsWorstJob()
    {
        std::vector<ClusterSnapshot> jobs = healthyJobs({"a", "b"});
        const auto verdict = [&jobs] { return outcomeOf(jobs).cluster.summary; };
        QCOMPARE(verdict(), "Caught up");
        jobs[0].job.phase = JobPhase::kNoJob;
        QCOMPARE(verdict(), "Caught up");
        jobs[1].flow.lagMs = 4000;
        QCOMPARE(verdict(), "job \"a\": 4 s behind");
        jobs[2].flow.lagMs = 5000;
        QCOMPARE(verdict(), "job \"b\": 5 s behind");
        jobs[1].sink.problem = "it refuses";
        QCOMPARE(verdict(), "job \"a\": 4 s behind: it refuses");
        QCOMPARE(outcomeOf(jobs).jobs.at("a").diagnosis.summary, "4 s behind: it refuses");
    }

    void faultOfAMachine_isFoundOnceForAllJobs()
    {
        std::vector<ClusterSnapshot> jobs = healthyJobs({"a", "b"});
        for (ClusterSnapshot& status : jobs)
            status.machines[2].lastHeardMs = 60'000;
        const ClusterDiagnosis::Outcome outcome = outcomeOf(jobs);
        QCOMPARE(outcome.cluster.findings.size(), 1U);
        QCOMPARE(outcome.cluster.summary, "Caught up, but machine m2 is unreachable");
        QCOMPARE(outcome.jobs.at("b").diagnosis.summary, outcome.cluster.summary);
    }

    void failureOfANamedJob_doesNotFailTheQueriesOfOthers()
    {
        std::vector<ClusterSnapshot> jobs = healthyJobs({"a", "b"});
        jobs[1].partitions[0].state = PartitionState::kFailing;
        jobs[2].partitions.clear();
        const ClusterDiagnosis::Outcome outcome = outcomeOf(jobs);
        const std::vector<Finding>& findings = outcome.cluster.findings;
        QCOMPARE(findings.size(), 2U);
        QCOMPARE(findings[0].code, finding::kPartitionDown);
        QCOMPARE(findings[1].code, finding::kJobDown);
        QVERIFY(!findings[0].isFailure);
        QVERIFY(outcome.jobs.at("a").diagnosis.findings.at(0).isFailure);
    }

    void manyFailingJobs_haveOneIncidentEach()
    {
        std::vector<Finding> findings;
        findings.reserve(100);
        for (int job = 0; job < 100; ++job)
            findings.push_back({finding::kSinkRefusing, EventSeverity::kError,
                                withJobName(std::to_string(job), "it refuses")});
        IncidentBook book;
        WallMillis now = kDiagnosedFromMs;
        observeFor(book, now, 5, findings);
        observeFor(book, now, 20, {});
        QCOMPARE(book.incidents().size(), 100U);
        const std::vector<Incident> own = incidentsOfJob("7", book.incidents());
        QCOMPARE(own.size(), 1U);
        QCOMPARE(own[0].revision, 2U);
        now += 3'600'000;
        observeFor(book, now, 1, {{.code = finding::kMachineUnreachable}});
        QCOMPARE(book.incidents().size(), IncidentBook::kIncidentsKept);
        QCOMPARE(incidentsOfJob("7", book.incidents()).size(), 1U);
    }

    void rejectedRows_withoutAKnownCause_endTheirSentence()
    {
        ClusterSnapshot status = runningJob();
        DiagnosisCore core;
        Diagnosis diagnosis;
        for (int second = 0; second <= 30; ++second, status.wallMs += 1000) {
            status.source.recordsRejected += 10;
            diagnosis = core.observe(status, {});
        }
        QCOMPARE(diagnosis.findings.at(0).text, "100 % of the new rows are rejected");
    }

    void slowSink_onABusyMachine_isNotTakenForStarvation()
    {
        ClusterSnapshot status = runningJob();
        status.flow.shardsBlocked = 1;
        status.time = {{.kind = WorkKind::kSinks, .load = kOneNode},
                       {.kind = WorkKind::kProcessor, .load = kOneNode / 10 * 6}};
        QCOMPARE(diagnosisAfter(20, status, std::identity()).findings.at(0).code,
                 finding::kSlowSink);
    }

    void refusingSink_isNamedByItsCause_beforeItsAddress()
    {
        ClusterSnapshot status = runningJob();
        status.sink.uri = "postgres:host=db";
        const auto textFor = [&status](const char* problem) {
            status.sink.problem = problem;
            return diagnosisAfter(10, status, [](int) { return 0; }).findings.at(0).text;
        };
        QCOMPARE(textFor("postgres:host=db is not accepting rows: full"),
                 "the sink is not accepting rows: full");
        QCOMPARE(textFor("sink postgres:host=db: too long"),
                 "the sink fails: too long (sink postgres:host=db)");
    }

    void deployment_isNoFault_untilItsWorkerFails()
    {
        ClusterSnapshot status = runningJob();
        status.milestones = {{MilestoneKind::kDeployment, status.wallMs}};
        status.partitions = {{.state = PartitionState::kStarting}};
        const auto summary = [&status] {
            return diagnosisAfter(20, status, [](int) { return 0; }).summary;
        };
        QCOMPARE(summary(), "Being changed");

        status.partitions = {{.state = PartitionState::kFailing, .problem = "in.csv has changed"}};
        status.milestones.push_back({MilestoneKind::kWorkerFailure, status.wallMs, status.wallMs});

        QCOMPARE(summary(), "Stalled: partition 0 is failing: in.csv has changed");
    }

    void workerFailure_betweenTwoDiagnoses_isAnAlert()
    {
        ClusterSnapshot status = runningJob();
        Milestone& failure = status.milestones.emplace_back();
        failure.kind = MilestoneKind::kWorkerFailure;
        failure.wallMs = status.wallMs - 900;
        failure.endedMs = status.wallMs - 100;
        QCOMPARE(diagnosisAfter(0, status, [](int) { return 0; }).findings.at(0).code,
                 finding::kWorkerFailed);
        QVERIFY(diagnosisAfter(30, status, [](int) { return 0; }).findings.empty());
    }

    void endOfABacklog_ignoresThePauseThatCausedIt()
    {
        DiagnosisCore core;
        ClusterSnapshot status = runningJob();
        core.observe(status, {});
        status.wallMs += 40'000;
        const WallMillis resumedMs = status.wallMs;
        core.observe(status, {});
        Diagnosis diagnosis;
        for (std::uint64_t second = 1; second <= 10; ++second) {
            status.wallMs += 1000;
            status.flow.lagMs = 30'000;
            status.source.recordsIn = 8000 + 200 * second;
            status.flow.unappliedRecords = 8000 - 200 * second;
            diagnosis = core.observe(status, {});
        }
        const auto backlog = std::ranges::find(diagnosis.outlooks, "backlog", &Outlook::code);
        QVERIFY(backlog != diagnosis.outlooks.end());
        QVERIFY(std::abs(backlog->atMs - resumedMs - 40'000) <= 1000);
    }

    void shortBursts_raiseNoAlert()
    {
        for (int seconds = 1; seconds < 40; ++seconds)
            QVERIFY(diagnosisAfter(seconds, runningJob(), [](int at) {
                        return at % 8;
                    }).findings.empty());
    }

    void relatedAlerts_foldIntoOneIncidentWithItsTrueDuration()
    {
        IncidentBook book;
        WallMillis now = kDiagnosedFromMs;
        observeFor(book, now, 10, {{.code = finding::kMachineUnreachable}});
        observeFor(book, now, 5, {});
        observeFor(book, now, 16, {{finding::kPartitionDown, EventSeverity::kError}});
        observeFor(book, now, 20, {});
        QCOMPARE(book.incidents().size(), 1U);
        const Incident incident = book.incidents()[0];
        QVERIFY(incident.isOver);
        QCOMPARE(incident.seenMs - incident.beganMs, 30'000);
        QCOMPARE(incident.causes.at(0).code, finding::kPartitionDown);
        QCOMPARE(incident.effect, "results were up to 5 s late");
        QVERIFY(book.nextNotification(now).has_value());
        IncidentBook other = book;
        other.noteNotified(incident.id, incident.revision);
        QVERIFY(book.merge(other.incidents()));
        QVERIFY(!book.nextNotification(now).has_value());
    }

    void storedIncidents_ofFormat1_areRead()
    {
        const Incident incident{
            9,    1000, 4000,   true, {{"hot-key", EventSeverity::kError, "a b", "c", 1000, 4000}},
            3000, 2,    "late", 5,    4};
        IncidentBook book;
        book.merge({&incident, 1});
        const Bytes stored = "1 1 9 1000 4000 1 1 7 hot-key2 3 a b1 c1000 4000 3000 2 4 late5 4 ";
        QCOMPARE(QByteArray::fromStdString(book.encode()), QByteArray::fromStdString(stored));
        QVERIFY(IncidentBook::decode(stored)->incidents() == book.incidents());
        QVERIFY(!IncidentBook::decode("2" + stored.substr(1)).ok());
    }

    void supportBundle_hasNoValuesOrSecrets()
    {
        ClusterSnapshot status = threeControlMachines();
        status.sink.uri = "postgres://u:canary@h/db";
        status.sink.problem = "write to postgres://u:canary@h: Failing row contains (canary)";
        status.source.problem = "csv:canary.csv is not readable: it is a folder";
        status.shards.emplace_back().hottestKey = "canary";
        status.diagnosis = {"behind: key 'canary'",
                            {{finding::kHotKey, EventSeverity::kError, "key 'a' canary' is hot"}}};
        const std::string bundle = supportBundleOf(
            status, {{"m0", "2027-01-03T10:00:00Z WARN  sink: refused a row: canary\ncanary\n"}});
        QVERIFY2(bundle.find("canary") == std::string::npos, bundle.c_str());
        for (const char* kept : {"hot-key", "sink: refused a row", "\"m2\""})
            QVERIFY2(bundle.find(kept) != std::string::npos, kept);
    }

    void stoppingAMachine_needsAQuorumAndRoomForItsLoad()
    {
        ClusterSnapshot status = threeControlMachines();
        QCOMPARE(stopVerdictOf(status, "m1").safety, StopSafety::kAfterHandOver);
        status.nodes[1].predicted = 2 * kOneNode;
        QVERIFY(stopVerdictOf(status, "m1").text.find("110 % load") != std::string::npos);
        status.machines[2].lastHeardMs = 60'000;
        QVERIFY(stopVerdictOf(status, "m1").text.find("no quorum") != std::string::npos);
    }

    void stoppingAMachine_waitsForAPreparedOne_andForANewLeader()
    {
        ClusterSnapshot status = threeControlMachines();
        status.nodes[1].cordoned = true;
        status.nodes[1].shards = 0;
        QCOMPARE(stopVerdictOf(status, "m1").safety, StopSafety::kReady);
        QVERIFY(stopVerdictOf(status, "m2").text.ends_with("uncordon m1 first"));
        status.uptimeSeconds = 1;
        QCOMPARE(stopVerdictOf(status, "m1").safety, StopSafety::kUnsafe);
    }

    void failingExpressions_areAnAlert()
    {
        DiagnosisCore core;
        ClusterSnapshot status = runningJob();
        StageSnapshot& stage = status.stages.emplace_back();
        stage.line = 4;
        const auto findingsWith = [&](std::uint64_t errorsPerThousand) {
            for (int second = 0; second < 20; ++second, status.wallMs += 1000) {
                status.source.recordsIn += 1000;
                stage.figures.valueErrors += errorsPerThousand;
                core.observe(status, {});
            }
            return core.observe(status, {}).findings;
        };
        QVERIFY(findingsWith(5).empty());
        const Finding found = findingsWith(500).at(0);
        QVERIFY(found.code == finding::kValueErrors && found.line == 4);
    }

    void deletedFile_isAnAlert_onlyIfTheJobNamesIt()
    {
        ClusterSnapshot status = runningJob();
        status.source.sight.parts = {{.name = "/in/a.csv", .state = "deleted or truncated"}};
        const auto findingsOf = [&status](const char* uri) {
            status.source.uri = uri;
            return diagnosisAfter(20, status, [](int) { return 0; }).findings;
        };
        QVERIFY(findingsOf("csv:/in/*.csv").empty());
        QCOMPARE(findingsOf("csv:/in/a.csv").at(0).code, finding::kSourceUnavailable);
        status.source.sight.parts.push_back({.name = "/in/a.csv", .state = "at its end"});
        QVERIFY(findingsOf("csv:/in/a.csv").empty());
    }

    void handovers_areNoFrequentElections()
    {
        for (const WallMillis gapMs : {20, 900}) {
            ClusterSnapshot status = runningJob();
            for (WallMillis at = status.wallMs - 70'000; at < status.wallMs; at += 10'000)
                status.raft.terms.push_back({.fromMs = at, .untilMs = at + 10'000 - gapMs});
            QCOMPARE(diagnosisAfter(1, status, [](int) { return 0; }).findings.empty(),
                     gapMs == 20);
        }
    }

    void preparingTheLeader_handsOverAndDrains()
    {
        ClusterSnapshot status = threeControlMachines();
        StopPreparation preparation("m0");
        QVERIFY(std::holds_alternative<TransferLeaderCommand>(
            preparation.advance(status, 0).step.value()));
        QVERIFY(!preparation.advance(status, 100).step);
        std::swap(status.machines[0].leads, status.machines[1].leads);
        QVERIFY(
            std::holds_alternative<DrainCommand>(preparation.advance(status, 200).step.value()));
        status.nodes[0].cordoned = true;
        status.nodes[0].shards = 0;
        QCOMPARE(preparation.advance(status, 300).safety, StopSafety::kReady);
    }
};

QTEST_GUILESS_MAIN(DiagnosisTest)
#include "tst_diagnosis.moc"
