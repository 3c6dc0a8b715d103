#include "engine/forecast/predict/training/forecast_picture.h"

#include <QTest>
#include <QXmlStreamReader>

#include <cmath>

using namespace foreshard;

namespace {

ForecastPanel panelOf(std::size_t values, const std::string& title = "loads.csv")
{
    ForecastPanel panel{title, "1 ahead", 1, {}, {}};
    for (std::size_t i = 0; i < values; ++i) {
        const double value = 50 + 40 * std::sin(static_cast<double>(i) / 9);
        panel.came.push_back(value);
        panel.said.p10.push_back(value - 5);
        panel.said.p50.push_back(value + 1);
        panel.said.p90.push_back(value + 5);
    }
    return panel;
}

struct Seen {
    bool isXml = false;
    int panels = 0;
    QStringList texts;
};

Seen look(const std::string& svg)
{
    Seen seen;
    QXmlStreamReader xml(QByteArray::fromStdString(svg));
    while (!xml.atEnd()) {
        if (xml.readNext() != QXmlStreamReader::StartElement) continue;
        if (xml.name() == QLatin1String("polygon")) ++seen.panels;
        if (xml.name() == QLatin1String("text")) seen.texts.append(xml.readElementText());
    }
    seen.isXml = !xml.hasError();
    return seen;
}

}  // namespace

class ForecastPictureTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void panels_beyondTheMost_areLeftOutAndCounted();
    void longSeries_staysSmall_andIsAlsoShownFromNear();
    void constantSeries_hasAnAxis();
    void title_isTextWhateverItHolds();
};

void ForecastPictureTest::panels_beyondTheMost_areLeftOutAndCounted()
{
    const Seen seen = look(forecastPicture(std::vector(20, panelOf(50))));
    QVERIFY(seen.isXml);
    QCOMPARE(seen.panels, static_cast<int>(kPanelsMax));
    QVERIFY(seen.texts.last().endsWith(QStringLiteral("Not shown: 8 more traces.")));
}

void ForecastPictureTest::longSeries_staysSmall_andIsAlsoShownFromNear()
{
    const std::string svg = forecastPicture({panelOf(1'000'000)});
    QVERIFY(svg.size() < 200'000);
    const Seen seen = look(svg);
    QCOMPARE(seen.panels, 2);
    QVERIFY(seen.texts.contains(QStringLiteral("The last 200 values of it")));
    QVERIFY(seen.texts.contains(QStringLiteral("1000000")));
}

void ForecastPictureTest::constantSeries_hasAnAxis()
{
    for (const double value : {0.0, 5.0, -1e150, 1e-150}) {
        ForecastPanel panel{"constant", "", 1, {value}, {{value}, {value}, {value}}};
        const std::string svg = forecastPicture({panel});
        QVERIFY(look(svg).isXml);
        QVERIFY(svg.find("nan") == std::string::npos && svg.find("inf") == std::string::npos);
        QVERIFY(look(svg).texts.size() > 6);
    }
}

void ForecastPictureTest::title_isTextWhateverItHolds()
{
    const Seen seen = look(forecastPicture({panelOf(30, "</text><b a='&\"\x01\xff.csv")}));
    QVERIFY(seen.isXml);
    QVERIFY(seen.texts.contains(QStringLiteral("</text><b a='&\"\\u0001\\xff.csv")));
}

QTEST_GUILESS_MAIN(ForecastPictureTest)
#include "tst_forecast_picture.moc"
