// Job files, and jobs that run in real engines.
#include "app/console/jobs/job_secrets.h"
#include "app/console/jobs/job_text.h"
#include "app/console/jobs/local_jobs.h"
#include "app/links/result_rows.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/job/directory/job_switch.h"
#include "tests/support/job_watchdog.h"
#include "ui/start/job_texts.h"

#include <QDir>
#include <QProcess>
#include <QTemporaryDir>
#include <QTest>

#include <csignal>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

const QString kProgram = QStringLiteral(FORESHARD_BIN_DIR "/foreshard");
constexpr int kPatienceMs = 90'000;
constexpr int kKeys = 1200;  // more than the Results page shows

constexpr char kVersionOne[] =
    "# foreshard-job: 1\n"
    "# mode: guarded\n"
    "# name: Orders: daily\n"
    "# own-data: /d\n"
    "# runs-in: console\n"
    "# Ask Ann first.\n"
    "[run]\n"
    "source = 'csv:/in.csv'  # nightly\n"
    "agg = \"count\"\n"
    "nodes = 2\n"
    "b.key = \"id\"\n"
    "data = \"/d\"\n"
    "\n"
    "[results]\n"
    "data = \"/other\"\n";

QByteArray contentOf(const QString& path)
{
    QFile file(path);
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

QByteArray outputOf(const QString& program, const QStringList& arguments)
{
    QProcess process;
    process.start(program, arguments);
    const bool ok = process.waitForFinished(kPatienceMs) && process.exitCode() == 0;
    return ok ? process.readAllStandardOutput() : "failed: " + process.readAllStandardError();
}

struct Desk {
    QTemporaryDir folder;
    test::JobWatchdog watchdog{folder.path()};
    std::optional<LocalJobs> jobs;
    JobDraft draft{.text = "[run]\npredictor = \"off\"\nnodes = 1\nshards = 2\n",
                   .name = "Daily",
                   .data = at("d"),
                   .sources = {"csv:" + at("in.csv")},
                   .sinks = {"jsonl:" + at("out")},
                   .job = {.key = "k",
                           .time = "t",
                           .aggregates = "count",
                           .operation = "window:tumbling?size=1d&idle=1s"}};
    SavedCluster entry;

    Desk()
    {
        reopen();
        QByteArray rows = "k,n,t\n";
        for (int key = 0; key < kKeys; ++key)
            for (const char* n : {",3", ",3", ",4"})
                rows += QByteArray::number(key) + n + ",2020-03-01 10:00\n";
        append("in.csv", rows);
    }
    ~Desk()
    {
        if (jobs->stop(entry.where).ok())
            static_cast<void>(
                QTest::qWaitFor([this] { return !jobs->status(entry).active(); }, kPatienceMs));
    }

    QString path(const char* name) const { return folder.filePath(QLatin1String(name)); }
    std::string at(const char* name) const { return path(name).toStdString(); }
    void append(const char* name, const QByteArray& text) const
    {
        QFile file(path(name));
        QVERIFY(file.open(QIODevice::Append) && file.write(text) == text.size());
    }
    int engine() const { return contentOf(path("d/LOCK")).split('\n').constFirst().toInt(); }
    void reopen()
    {
        if (jobs) jobs->shutDown();
        jobs.emplace(LocalJobs::Options{folder.path(), kProgram});
    }
    Status save()
    {
        FS_TRY(entry, jobs->save(draft));
        FS_TRY(draft, jobs->load(entry));
        return {};
    }
    bool starts(JobNeed expected)
    {
        const Result<JobPlan> plan = jobs->plan(draft, false)({});
        if (!plan.ok()) qWarning("%s", plan.error().message.c_str());
        return plan.ok() && plan->need == expected && save().ok()
               && jobs->start(entry.where, *plan).ok();
    }
    bool becomes(JobState state)
    {
        return QTest::qWaitFor([&] { return jobs->status(entry).state == state; }, kPatienceMs);
    }
    bool sinkGetsAllWindows(const char* withText) const
    {
        return QTest::qWaitFor([&] { return contentOf(path("out")).count(withText) == kKeys; },
                               kPatienceMs);
    }
};

}  // namespace

class LocalJobsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void addressTypedAsAFile_isNotSavedWithItsPassword()
    {
        Desk desk;
        desk.draft.sources = {"csv:" + desk.at("nats:/u:Sekr3t@127.0.0.1:1/S")};
        const Status saved = desk.save();
        QVERIFY(!saved.ok());
        QVERIFY(saved.error().message.find("Sekr3t") == std::string::npos);
        QVERIFY(desk.jobs->jobs().empty());
    }

    void runningJob_withADamagedFile_isNotDeleted()
    {
        Desk desk;
        QVERIFY(desk.save().ok() && desk.jobs->start(desk.entry.where, {}).ok());
        QVERIFY(desk.sinkGetsAllWindows("\"count\""));
        QFile file(desk.entry.where);
        const qint64 size = file.size();
        QVERIFY(file.open(QIODevice::Append) && file.write("shards = \"") > 0 && file.flush());
        const Status removed = desk.jobs->remove(desk.entry.where);
        QVERIFY(file.resize(size));
        QVERIFY(!removed.ok());
    }

    void fileOfVersionOne_isRead_andWrittenUnchanged()
    {
        const JobDraft job = *parseJob(kVersionOne);
        QCOMPARE(job, (JobDraft{.text = kVersionOne,
                                .name = "Orders: daily",
                                .data = "/d",
                                .sources = {"csv:/in.csv"},
                                .job = {.aggregates = "count"},
                                .background = false,
                                .guarded = true,
                                .createdData = "/d"}));
        QCOMPARE(*formatJob(job), kVersionOne);
        QCOMPARE(parseJob("# foreshard-job: 2\n[run]").error().code, Errc::kUnsupported);
    }

    void edit_keepsCommentsAndUnknownSettings()
    {
        JobDraft job = *parseJob(kVersionOne);
        job.job.aggregates = "max(\"n\")";
        job.follow = true;
        const QByteArray expected = QByteArray(kVersionOne)
                                        .replace("count", "max(\\\"n\\\")")
                                        .replace("\n\n", "\nfollow = true\n\n");
        QCOMPARE(*formatJob(job), expected.toStdString());
    }

    void fileSavedOnWindows_isRead()
    {
        const std::string text =
            "\xEF\xBB\xBF" + QByteArray(kVersionOne).replace("\n", "\r\n").toStdString();
        QCOMPARE(parseJob(text)->name, "Orders: daily");
        QCOMPARE(*runSettingsOf(text), *runSettingsOf(kVersionOne));
    }

    void fileWithCarriageReturnsAlone_isRefusedWithTheCause()
    {
        const auto job = parseJob(QByteArray(kVersionOne).replace('\n', '\r').toStdString());
        QVERIFY(job.error().message.find("CR alone") != std::string::npos);
    }

    void command_passesThroughAShellUnchanged()
    {
        const QString command =
            *formatCommand({.text = "[run]\nb.key = 'x'",
                            .sources = {"csv:a b"},
                            .job = {{"a='$(id)'", "b='x'"}, "-n < \"`m`\"", "k,l"},
                            .follow = true});
        QCOMPARE(outputOf(QStringLiteral("sh"),
                          {QStringLiteral("-c"), QStringLiteral("printf '%s|' ") + command}),
                 "foreshard|run|--set|b.key=x|--follow|--key|k,l|--let|a='$(id)'|--let|b='x'|--"
                 "source|csv:a b|--where=-n < \"`m`\"|");
    }

    void recentEntryOfTheReleasedConsole_loadsAsAJob()
    {
        Desk desk;
        const QString entry = QLatin1String(
            "[\"csv:/"
            "a.csv\",\"\",\"k\",\"\",\"100\",\"n>1\",\"t\",\"count\",\"topk?k=1\",\"m=n\",[\"quote="
            "'\"]]");
        QCOMPARE(*desk.jobs->load({ClusterKind::kStream, entry}),
                 (JobDraft{.name = "a.csv",
                           .sources = {"csv:/a.csv"},
                           .dialect = {"quote='"},
                           .job = {{"m=n"}, "n>1", "k", "t", "count", "topk?k=1"},
                           .rate = "100",
                           .background = false}));
        QVERIFY(streamOf(QStringLiteral("garbage")).source.isEmpty());
    }

    void registryLogin_savedByAnEarlierRelease_doesNotPreventAStart()
    {
        JobDraft job;
        job.sources = {"kafka:h:1/t?format=avro&registry=http://h:2&basic.auth.user.info=ann:pw"};
        QVERIFY(!checkHasNoSecrets(job).ok());
        QVERIFY(checkSavedJobHasNoSecrets(job).ok());
        job.sources[0] += "&sasl.password=pw";
        QVERIFY(!checkSavedJobHasNoSecrets(job).ok());
    }

    void passwords_areOnlyInPrivateFiles_whichGoWithTheLastJob()
    {
        Desk desk;
        desk.draft.sources = {"nats:nats://ann:hunter%262@h:1/S"};
        desk.draft.sinks = {"postgres:host=h password=hunter:2?table=t",
                            "kafka:h:1/t?sasl.password=hunter"};
        QVERIFY(!desk.jobs->command(desk.draft).ok());
        QVERIFY(desk.save().ok());
        QVERIFY(!contentOf(desk.entry.where).contains("hunter"));
        QVERIFY(!desk.jobs->command(desk.draft)->contains(u"hunter"));
        QCOMPARE(withSettingsFile(*parseBrokerAddress(desk.draft.sources[0]))->settings,
                 (BrokerSettings{{"auth.user", "ann"}, {"auth.password", "hunter&2"}}));
        const auto secrets = [&desk] {
            return QDir(desk.path("jobs")).entryInfoList({QStringLiteral("*.secret")});
        };
        for (const QFileInfo& file : secrets())
            QVERIFY(!file.permissions().testAnyFlags(QFile::ReadGroup | QFile::ReadOther));
        const QString original = std::exchange(desk.draft.file, {});
        desk.draft.name = desk.draft.data = desk.at("copy");
        QVERIFY(desk.save().ok() && desk.jobs->remove(original).ok());
        QCOMPARE(secrets().size(), 3);
        QVERIFY(desk.jobs->remove(desk.entry.where).ok());
        QCOMPARE(secrets().size(), 0);
    }

    void save_refusesWhatBelongsToOthers()
    {
        Desk desk;
        JobDraft other = desk.draft;
        QVERIFY(desk.save().ok());
        other.data = desk.at("free");
        QVERIFY(!desk.jobs->save(other).ok());
        other.name = "Other";
        for (const char* taken : {"d/", "."}) {
            other.data = desk.at(taken);
            QVERIFY(!desk.jobs->save(other).ok());
        }
        desk.append("jobs/daily.toml", "compress = true\n");
        QCOMPARE(desk.save().error().code, Errc::kStale);
    }

    void connectionTests_reportWhatIsWrong_andWriteNothing()
    {
        Desk desk;
        const auto accepts = [&desk](const std::string& sink) {
            return desk.jobs->testSink(desk.draft, sink)({}).ok();
        };
        QVERIFY(accepts("sqlite:" + desk.at("o.db")) && !QFile::exists(desk.path("o.db")));
        QVERIFY(!accepts("sqlite:" + desk.at("missing/o.db")));
        QVERIFY(!accepts(desk.draft.sources[0]));
        QVERIFY(!accepts("postgres:host=" + desk.at("no-socket") + "?table=t"));
    }

    void backgroundJob_outlivesTheConsole_isEdited_andExportsAllRows()
    {
        Desk desk;
        QVERIFY(desk.starts(JobNeed::kStart));
        desk.reopen();
        QVERIFY(desk.becomes(JobState::kRunning) && desk.sinkGetsAllWindows("\"count\""));
        QCOMPARE(desk.jobs->remove(desk.entry.where).error().code, Errc::kBusy);
        desk.draft.job.aggregates = "count,avg(n)";
        QVERIFY(desk.starts(JobNeed::kReprocess));
        desk.reopen();
        QVERIFY(desk.sinkGetsAllWindows("3.3333333333333335") && desk.becomes(JobState::kRunning));
        const QByteArray restart = contentOf(QStringLiteral("/proc/%1/cmdline").arg(desk.engine()));
        QVERIFY(restart.contains("--config") && !restart.contains("--reprocess"));
        QVERIFY(desk.jobs->stop(desk.entry.where).ok() && desk.becomes(JobState::kStopped));
        QCOMPARE(*exportResultRows(desk.draft.data, {}, desk.at("all.csv")), std::size_t{kKeys});
        QCOMPARE(contentOf(desk.path("all.csv")),
                 outputOf(kProgram,
                          {QStringLiteral("results"), QStringLiteral("--data"), desk.path("d")}));
    }

    void consoleJob_isReprocessed_andStopsWithTheConsole()
    {
        Desk desk;
        desk.draft.background = false;
        QVERIFY(desk.starts(JobNeed::kStart) && desk.sinkGetsAllWindows("\"count\""));
        desk.draft.job.aggregates = "max(n)";
        QVERIFY(desk.starts(JobNeed::kReprocess) && desk.sinkGetsAllWindows("max(n)"));
        QCOMPARE(desk.jobs->runningInConsole(), {QStringLiteral("Daily")});
        desk.reopen();
        QCOMPARE(desk.jobs->status(desk.entry).state, JobState::kStopped);
        QCOMPARE(desk.jobs->plan(desk.draft, false)({})->need, JobNeed::kResume);
    }

    void failedJob_keepsItsError_andStartsWhenCorrected()
    {
        Desk desk;
        desk.draft.untilEnd = true;
        desk.draft.job.key = "nope";
        QVERIFY(desk.starts(JobNeed::kStart) && desk.becomes(JobState::kFailed));
        desk.reopen();
        QVERIFY(desk.jobs->jobs().at(0).error.find("nope") != std::string::npos);
        desk.draft.job.key = "k";
        QVERIFY(desk.starts(JobNeed::kStart) && desk.becomes(JobState::kFinished));
    }

    void failedJob_repairedOnTheCommandLine_isStopped()
    {
        Desk desk;
        desk.draft.untilEnd = true;
        QVERIFY(desk.starts(JobNeed::kStart) && desk.becomes(JobState::kFinished));
        QVERIFY(QFile::resize(QString::fromStdString(desk.at("out")), 1));
        QVERIFY(desk.starts(JobNeed::kResume) && desk.becomes(JobState::kFailed));

        const QStringList resink{QStringLiteral("resink"), QStringLiteral("--data"),
                                 QString::fromStdString(desk.draft.data)};
        QStringList reprocess = QStringLiteral("run --reprocess --prepare --config").split(u' ');
        for (const QStringList& command : {resink, reprocess << desk.entry.where}) {
            QCOMPARE(QProcess::execute(kProgram, command), 0);
            QCOMPARE(desk.jobs->status(desk.entry).state, JobState::kStopped);
        }
    }

    void reprocessing_warnsOnlyAfterRetentionHasDeletedRows()
    {
        for (const bool deletes : {false, true}) {
            Desk desk;
            desk.draft.untilEnd = true;
            desk.draft.job = {.key = "k", .aggregates = "count"};
            if (deletes) {
                desk.draft.rate = "3000";
                desk.draft.text += "segment-bytes = 4096\nretain-bytes = 8192\n";
            }
            QVERIFY(desk.starts(JobNeed::kStart) && desk.becomes(JobState::kFinished));
            desk.draft.job.aggregates = "max(n)";

            const JobPlan plan = desk.jobs->plan(desk.draft, false)({}).value();

            QCOMPARE(plan.need, JobNeed::kReprocess);
            QCOMPARE(describeJobStart(desk.draft, plan, false).warning.contains(u"Retention"),
                     deletes);
        }
    }

    void directoryOfAnotherSource_isRefusedWithTheConsolesText()
    {
        Desk desk;
        desk.draft.untilEnd = true;
        QVERIFY(desk.starts(JobNeed::kStart) && desk.becomes(JobState::kFinished));
        desk.append("other.csv", "k,n,t\n");
        desk.draft.sources = {"csv:" + desk.at("other.csv")};

        const Result<JobPlan> plan = desk.jobs->plan(desk.draft, false)({});

        QVERIFY(!plan.ok());
        QVERIFY(jobMessage(plan.error()).contains(u"records of a different source"));
    }

    void invalidSetting_isReportedWithoutTheTemporaryFile()
    {
        for (const auto& [setting, start] : {std::pair{"colour = 1\n", "key 'colour': "},
                                             {"max-late = \"some\"\n", "--max-late"}}) {
            Desk desk;
            desk.draft.text += setting;

            const Result<JobPlan> plan = desk.jobs->plan(desk.draft, false)({});

            QVERIFY(!plan.ok());
            QVERIFY2(plan.error().message.starts_with(start), plan.error().message.c_str());
        }
    }

    void killedJob_isRestarted_untilItIsStopped()
    {
        Desk desk;
        QVERIFY(desk.starts(JobNeed::kStart) && desk.sinkGetsAllWindows("\"count\""));
        const int engine = desk.engine();
        QVERIFY(engine > 0 && kill(engine, SIGKILL) == 0);
        QTRY_COMPARE_WITH_TIMEOUT(desk.jobs->status(desk.entry).restarts, 1, kPatienceMs);
        QVERIFY(desk.becomes(JobState::kRunning));

        const int next = desk.engine();
        QVERIFY(next > 0 && next != engine && kill(next, SIGKILL) == 0);
        QTRY_COMPARE_WITH_TIMEOUT(desk.jobs->status(desk.entry).restarts, 2, kPatienceMs);
        QVERIFY(desk.jobs->stop(desk.entry.where).ok() && desk.becomes(JobState::kStopped));
        QVERIFY(desk.starts(JobNeed::kResume) && desk.becomes(JobState::kRunning));
    }

    void earlierVersion_givesItsResultsAgain()
    {
        Desk desk;
        QVERIFY(desk.starts(JobNeed::kStart) && desk.sinkGetsAllWindows("\"count\":3"));
        desk.draft.job.where = "n = 3";
        QVERIFY(desk.starts(JobNeed::kReprocess) && desk.sinkGetsAllWindows("\"count\":2"));
        desk.draft.job.where = "n = 4";
        QVERIFY(desk.save().ok());

        desk.draft = desk.jobs->versions(desk.entry.where).at(0).draft;

        QVERIFY(desk.starts(JobNeed::kReprocess) && desk.sinkGetsAllWindows("\"count\":3"));
        QCOMPARE(desk.jobs->versions(desk.entry.where).at(2).draft.job.where, "n = 4");
        QCOMPARE(desk.jobs->versions(desk.entry.where).at(3).shown.summary,
                 "roll back to version 1");
    }

    void lockOfAnotherProgram_showsItsProgress_andIsNotSignalled()
    {
        Desk desk;
        QVERIFY(desk.save().ok());
        PosixDisk disk;
        QVERIFY(disk.createDirectories(buildFolderOf(desk.draft.data).path()).ok());
        const auto lock = disk.lock(desk.at("d/LOCK"));
        for (const unsigned percent : {5U, 40U})
            noteBuildProgress(desk.draft.data, percent);
        QCOMPARE(desk.jobs->status(desk.entry).percent, 40);
        QCOMPARE(desk.jobs->stop(desk.entry.where).error().code, Errc::kBusy);
    }

    void deletion_removesOnlyWhatTheEngineWrote()
    {
        Desk desk;
        desk.draft.untilEnd = true;
        QVERIFY(desk.save().ok());
        QCOMPARE(outputOf(kProgram,
                          {QStringLiteral("run"), QStringLiteral("--config"), desk.entry.where}),
                 "");
        desk.append("d/source.csv", "mine");
        QVERIFY(desk.jobs->remove(desk.entry.where).ok() && desk.jobs->jobs().empty());
        QCOMPARE(QDir(desk.path("d")).entryList(QDir::AllEntries | QDir::NoDotAndDotDot),
                 {QStringLiteral("source.csv")});
        QVERIFY(QFile::exists(desk.path("in.csv")) && QFile::exists(desk.path("out")));
    }

    void stoppedDirectory_resumesAsAJob_andSurvivesItsDeletion()
    {
        Desk desk;
        const QString run = QStringLiteral(
            "cd \"$1\" && \"$0\" run --source csv:in.csv --key k --value n --type k --data d "
            "--sink sqlite:o.db --until-end");
        QCOMPARE(outputOf(QStringLiteral("sh"),
                          {QStringLiteral("-c"), run, kProgram, desk.folder.path()}),
                 "");
        desk.append("in.csv", "new,1,\n");
        desk.draft = *desk.jobs->load({ClusterKind::kOpen, desk.path("d")});
        desk.draft.untilEnd = true;
        QVERIFY(desk.starts(JobNeed::kResume) && desk.becomes(JobState::kFinished));
        QVERIFY(desk.jobs->remove(desk.entry.where).ok());
        QCOMPARE(readResultRows(desk.draft.data, {})->all, std::uint64_t{kKeys + 1});
    }
};

QTEST_GUILESS_MAIN(LocalJobsTest)
#include "tst_local_jobs.moc"
