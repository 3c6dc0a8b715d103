#include "app/links/stream_preview.h"

#include <QFile>
#include <QTemporaryDir>
#include <QTest>

#include <string>
#include <vector>

using namespace foreshard;
using Row = std::vector<std::string>;

const char* const kOrders =
    "who,city,n,at\n"
    "a,Rome,1,2020-01-01 10:00\n"
    "b,Bonn,5,2020-01-01 11:00\n"
    "b,Bonn,x,2020-01-01 12:00\n"
    "c,Rome,7,2020-01-03 10:00\n"
    "b,Bonn,2,2020-01-01 13:00\n";

class StreamPreviewTest : public QObject {
    Q_OBJECT

private:
    Result<ui::StreamPreview> look(const QByteArray& text)
    {
        QFile file(folder_.filePath(QStringLiteral("a.txt")));
        if (!file.open(QIODevice::WriteOnly) || file.write(text) != text.size()) qFatal("write");
        file.close();
        return previewStream(file.fileName().toStdString());
    }

    QTemporaryDir folder_;

private Q_SLOTS:
    void csv_hasTheColumnsOfItsHeader()
    {
        const auto preview = look("city,\"name, first\"\r\nRome,\"Ann, \"\"A\"\"\"\r\nBonn,Bo\r\n");
        QVERIFY(preview.ok());
        QVERIFY(preview->source.starts_with("csv:"));
        QCOMPARE(preview->fields, (Row{"city", "name, first"}));
        QCOMPARE(preview->rows.size(), std::size_t{2});
        QCOMPARE(preview->rows.front().back(), std::string("Ann, \"A\""));
    }

    void jsonLines_haveTheFieldsOfTheFirstObject()
    {
        const auto preview =
            look("{\"k\":\"a\",\"v\":1,\"more\":{\"x\":2}}\n{\"k\":\"b\"}\n{\"k\":");
        QVERIFY(preview.ok());
        QVERIFY(preview->source.starts_with("jsonl:"));
        QCOMPARE(preview->fields, (Row{"k", "v", "more.x"}));
        QCOMPARE(preview->rows.back(), (Row{"b", "", ""}));
    }

    void dialect_isGuessed_andCanBeChanged()
    {
        const auto preview = look("# export\nort;betrag\nK\xF6ln;1.234,5\nBonn;7,25\n");
        QCOMPARE(preview->dialect, (Row{"delimiter=;", "comment=#", "encoding=windows-1252",
                                        "decimal=,", "thousands=."}));
        QCOMPARE(preview->tryOut({.key = "ort", .aggregates = "sum(betrag)"}).results.rows.at(1),
                 (Row{"K\xC3\xB6ln", "1234.5"}));
        QCOMPARE(preview->readAs({"csv", {}, {"delimiter=;", "comment=#", "no-header=true"}})
                     ->rows.front(),
                 (Row{"ort", "betrag"}));
        QVERIFY(!preview->readAs({"csv", {}, {"delimiter=ab"}}).ok());
        QVERIFY(!preview->readAs({"json"}).ok());
        QCOMPARE(look("a\t1\nb\t2\n")->dialect, (Row{"delimiter=tab", "no-header=true"}));
        QCOMPARE(look("[\n{\"items\":\n[{\"sku\":7}]}]")->fields, (Row{"items[0].sku"}));
    }

    void trial_readsASavedFileAsTheEngineDoes()
    {
        const auto preview = look("Sales;\n\nat;shop\n13.03.2026;a\n13.03.2062;a\n14.03.2026;a\n");
        QCOMPARE(preview->fields, (Row{"at", "shop"}));
        const ui::StreamTrial trial =
            preview->tryOut({.key = "shop", .time = "at", .operation = "window:tumbling?size=1d"});
        QCOMPARE(trial.rows.at(1).reason, RejectReason::kFutureTime);
        QCOMPARE(trial.rows.at(1).line, 5U);
        QCOMPARE(trial.results.rows.size(), 2U);
    }

    void log_hasTheFieldsOfItsForm()
    {
        const auto preview =
            look("1.2.3.4 - - [17/May/2015:10:05:03 +0000] \"GET /a?b=1 HTTP/1.1\" 200 12 \"-\"\n");
        QVERIFY(preview.ok());
        QVERIFY(preview->source.starts_with("lines:"));
        QCOMPARE(preview->rows.front(),
                 (Row{"1.2.3.4", "17/May/2015:10:05:03 +0000", "GET", "/a", "200", "12"}));
        QCOMPARE(preview->timeField, std::string("time"));
        QCOMPARE(preview->tryOut({.key = "path"}).rows.at(0).texts, preview->rows.front());
        const auto text = look("started well, they say\n stopped\n");
        QCOMPARE(text->fields, (Row{"first_word"}));
        QCOMPARE(text->rows.back(), (Row{"stopped"}));
    }

    void trial_saysWhatBecomesOfEachRow()
    {
        const ui::StreamTrial trial = look(kOrders)->tryOut({{"twice=n * 2"},
                                                             "twice > 2",
                                                             "who,city",
                                                             "at",
                                                             "sum(twice)",
                                                             "window:tumbling?size=1d"});
        QVERIFY(!trial.fault);
        QCOMPARE(trial.rows.at(0).texts, (Row{"2", "a", "Rome", "1", "2020-01-01 10:00"}));
        QCOMPARE(trial.rows.at(0).reason, RejectReason::kFiltered);
        QCOMPARE(trial.rows.at(2).reason, RejectReason::kMixedTypes);
        QCOMPARE(trial.rows.at(2).texts.at(3), std::string("x"));
        QVERIFY(trial.rows.at(4).late);
        QCOMPARE(trial.disorderMs, std::int64_t{45} * 3'600'000);
        QCOMPARE(trial.results.rows.at(0),
                 (Row{"b", "Bonn", "2020-01-01T00:00:00.000Z", "2020-01-02T00:00:00.000Z", "10"}));
    }

    void trial_namesThePartThatIsWrong()
    {
        using ui::JobPart;
        const auto preview = look(kOrders);
        const auto partOf = [&](const ui::JobWords& job) {
            return preview->tryOut(job).fault.value().part;
        };
        QCOMPARE(partOf({.lets = {"a=nope + 1"}, .key = "who"}), JobPart::kLets);
        QCOMPARE(partOf({.where = "n >", .key = "who"}), JobPart::kWhere);
        QCOMPARE(partOf({}), JobPart::kKey);
        QCOMPARE(partOf({.key = "who,nope"}), JobPart::kKey);
        QCOMPARE(partOf({.key = "who", .time = "nope"}), JobPart::kTime);
        QCOMPARE(partOf({.key = "who", .aggregates = "sum(nope)"}), JobPart::kAggregates);
        QCOMPARE(partOf({.key = "who", .operation = "dedup?within=1s"}), JobPart::kOperation);
    }

    void trial_ofJsonLines_namesAFieldThatNoneHas()
    {
        const auto trial =
            look("{\"k\":\"a\",\"v\":1}\n{\"k\":\"b\"}\n")->tryOut({.where = "w > 0", .key = "k"});
        QCOMPARE(trial.absentField, std::string("w"));
        QCOMPARE(trial.rows.at(1).texts, (Row{"b", ""}));
    }

    void trial_takesFewerRowsWhereEachIsInManyWindows()
    {
        const auto preview = look("k,t\n" + QByteArray("a,1700000000\n").repeated(30'000));
        QCOMPARE(preview->tryOut({.key = "k"}).rows.size(), std::size_t{1000});
        const auto trial = preview->tryOut(
            {.key = "k", .time = "t", .operation = "window:sliding?size=10000s&every=1s"});
        QCOMPARE(trial.rows.size(), std::size_t{20});
        QVERIFY(std::ssize(trial.results.overTime.series.at(0).bars) <= ui::ResultBars::kBarsMax);
    }

    void topList_keepsItsOrder()
    {
        const auto results = look(kOrders)->tryOut({.key = "who", .operation = "topk?k=2"}).results;
        QCOMPARE(results.rows, (std::vector<Row>{{"b", "3"}, {"a", "1"}}));
    }

    void bars_foldEachColumnAsItsFunctionAsks()
    {
        using Bars = std::vector<std::optional<double>>;
        const ui::ResultBars bars =
            look(kOrders)
                ->tryOut(
                    {{}, {}, "who", "at", "sum(n),min(n),max(n),avg(n)", "window:tumbling?size=1d"})
                .results.overTime;
        QCOMPARE(bars.openFromMs, bars.fromMs + 2 * kDayMs);
        std::size_t series = 0;
        for (const double first : {6, 1, 5, 3})
            QCOMPARE(bars.series.at(series++).bars, (Bars{first, std::nullopt, 7}));
        QCOMPARE(bars.series.at(series).bars, (Bars{2, std::nullopt, 1}));
    }

    void whatIsNoText_isRefused()
    {
        for (const QByteArray& text : {QByteArray(), QByteArray("a\0b", 3), QByteArray("\n\n")})
            QCOMPARE(look(text).error().code, Errc::kInvalid);
        QCOMPARE(previewStream(folder_.path().toStdString()).error().code, Errc::kInvalid);
        QCOMPARE(previewStream("/dev/zero").error().code, Errc::kInvalid);
        QCOMPARE(previewStream("/nowhere/at/all").error().code, Errc::kNotFound);
        QVERIFY(look(QByteArray(200'000, 'x')).ok());
    }
};

QTEST_GUILESS_MAIN(StreamPreviewTest)
#include "tst_stream_preview.moc"
