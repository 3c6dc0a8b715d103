#include "app/links/stream_preview.h"
#include "tests/support/flag_results.h"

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
    Result<StreamPreview> look(const QByteArray& text)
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

    void jsonLines_withABadFirstLine_areNotTakenForCsv()
    {
        for (const QByteArray first : {"// export\n", "{\"k\":\"a\",\"v\":NaN}\n"})
            QCOMPARE(look(first + "{\"k\":\"b\",\"v\":1}\n")->fields, (Row{"k", "v"}));
        QVERIFY(look("[\n{\"k\":1},\n{\"k\":2}\n]\n")->source.starts_with("json:"));
    }

    void dialect_isGuessed()
    {
        const auto preview = look("# export\nort;betrag\nK\xF6ln;1.234,5\nBonn;7,25\n");
        QCOMPARE(preview->dialect, (Row{"delimiter=;", "comment=#", "encoding=windows-1252"}));
        QCOMPARE(preview->rows.front(), (Row{"K\xC3\xB6ln", "1.234,5"}));
        QCOMPARE(look("Sales;\n\nat;shop\n13.03.2026;a\n13.03.2062;a\n14.03.2026;a\n")->fields,
                 (Row{"at", "shop"}));
        QCOMPARE(look("a\t1\nb\t2\n")->dialect, (Row{"delimiter=tab", "no-header=true"}));
        QCOMPARE(look("[\n{\"items\":\n[{\"sku\":7}]}]")->fields, (Row{"items[0].sku"}));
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
        const auto text = look("started well, they say\n stopped\n");
        QCOMPARE(text->fields, (Row{"first_word"}));
        QCOMPARE(text->rows.back(), (Row{"stopped"}));
    }

    void bars_ofManyWindows_areLimited()
    {
        const auto results = resultsOfFlags(
            "k,t\na,1700000000\n",
            {.key = "k", .time = "t", .operation = "window:sliding?size=10000s&every=1s"});
        QVERIFY(std::ssize(results.overTime.series.at(0).bars) <= ui::ResultBars::kBarsMax);
    }

    void topList_keepsItsOrder()
    {
        const auto results = resultsOfFlags(kOrders, {.key = "who", .operation = "topk?k=2"});
        QCOMPARE(results.rows, (std::vector<Row>{{"b", "3"}, {"a", "1"}}));
    }

    void bars_foldEachColumnAsItsFunctionAsks()
    {
        using Bars = std::vector<std::optional<double>>;
        const ui::ResultBars bars =
            resultsOfFlags(
                kOrders,
                {{}, {}, "who", "at", "sum(n),min(n),max(n),avg(n)", "window:tumbling?size=1d"})
                .overTime;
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
