// The stored settings of a job and its cluster, and the text that earlier formats had instead.
#include "app/settings/engine_flags.h"
#include "engine/server/config/stored_settings.h"

#include <QTest>

#include <CLI/CLI.hpp>

using namespace foreshard;

namespace {

using SettingNames = std::vector<std::string>;

constexpr char kTextOfFormatFive[] =
    "\n[run]\r\n"
    "source = [\"a=csv:M\xFCller#1.csv\", 'b=csv:c:\\b']  # \"two\"\n"
    "b.key = \"k\"\n"
    "set = [\"a.key=id\"]\n"
    "null = [\"\", \"N/A\"]\n"
    "no-header = false\n"
    "delimiter = \"\\t\"\n"
    "retain-bytes = 10_000 # bytes\n"
    "segment-bytes = \"1MB\"\n"
    "nodes = 3\n"
    "[run]\n"
    "state-memory = \"2GB\"\n"
    "follow = true\n"
    "alert-lag = \"30s\"\n"
    "balance = \"propose\"\n"
    "\n#rewrites=7\n"
    "\n#stored-plan=706c616e\n"
    "#rules=2";

RunWords wordsOfFormatFive()
{
    RunWords words;
    words.source = "a=csv:M\xFCller#1.csv";
    words.moreSources = {"b=csv:c:\\b"};
    words.sourceOptions = {"b.key=k", "a.key=id"};
    words.dialect = {"delimiter=\t", "null=N/A"};
    words.retain = 10'000;
    words.segmentBytes = 1'000'000;
    words.stateMemory = 2ULL << 30U;
    words.follow = true;
    words.alerts.lag = "30s";
    words.rewrittenStreams = {7};
    words.storedPlan = "plan";
    return words;
}

}  // namespace

class StoredSettingsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void textOfFormatFive_equalsItsTypedValue()
    {
        const Bytes typed = encodeSettings(wordsOfFormatFive());
        const RunWords read = *decodeSettings(kTextOfFormatFive);

        QCOMPARE(differingSettings(read, wordsOfFormatFive()), SettingNames{});
        QCOMPARE(read.dialect, wordsOfFormatFive().dialect);
        QCOMPARE(read.nodes, 0U);
        QCOMPARE(encodeSettings(read), typed);
        QCOMPARE(encodeSettings(*decodeSettings(typed)), typed);
        QVERIFY(areSameSettings(kTextOfFormatFive, typed));
    }

    void textWithoutTheRulesLine_keepsTheOldRules()
    {
        const RunWords read = *decodeSettings("[run]\nsource = \"csv:a\"\n");

        QVERIFY(!read.currentRules);
        QVERIFY(!decodeSettings(encodeSettings(read))->currentRules);
    }

    void recordOfFormatSix_isWrittenAndRead()
    {
        const Bytes stored = "1 1 5 query1 8 SELECT 11 9 predictor1 3 off1 1 7 0 ";
        RunWords words;
        words.sql = "SELECT 1";
        words.predictor = "off";
        words.rewrittenStreams = {7};

        QCOMPARE(encodeSettings(words), stored);
        QCOMPARE(differingSettings({}, *decodeSettings(stored)),
                 (SettingNames{"predictor", "query"}));
    }

    void unknownOrDamagedSettings_areRefused()
    {
        QCOMPARE(decodeSettings("1 1 5 later1 1 x0 1 0 0 ").error().code, Errc::kUnsupported);
        QCOMPARE(decodeSettings("2 ").error().code, Errc::kUnsupported);
        QCOMPARE(decodeSettings("[run]\nquery = \"SEL").error().code, Errc::kCorrupt);
    }

    void largePlan_fitsIntoABlob()
    {
        RunWords words;
        for (int i = 0; i < 20'000; ++i)
            words.storedPlan += "column" + std::to_string(i % 500);

        const Bytes stored = encodeSettings(words);

        QVERIFY(stored.size() < (64U << 10U));
        QVERIFY(decodeSettings(stored)->storedPlan == words.storedPlan);
    }

    void everyEngineFlag_isStored_unlessItBelongsToOneProcess()
    {
        RunWords words;
        CLI::App engine;
        engine.set_help_flag();
        addEngineOptions(engine, words);
        SettingNames unstored;
        for (const CLI::Option* option : engine.get_options())
            if (const std::string name = option->get_lnames().front(); !isStoredSetting(name))
                unstored.push_back(name);
        std::ranges::sort(unstored);

        QCOMPARE(unstored, (SettingNames{"checkpoints", "data", "members", "members-at", "nodes",
                                         "scenario"}));
    }

    void rollingUpgrade_refusesNewSettings()
    {
        Roster roster;
        QVERIFY(checkMayStoreSettings(roster).ok());
        roster.dataFormat = 5;
        QVERIFY(!checkMayStoreSettings(roster).ok());
    }
};

QTEST_GUILESS_MAIN(StoredSettingsTest)
#include "tst_stored_settings.moc"
