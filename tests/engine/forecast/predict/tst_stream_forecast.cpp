#include "app/bench/stream_ticks.h"
#include "engine/forecast/predict/forecast_core.h"
#include "engine/forecast/predict/torch_forecaster.h"
#include "tests/engine/forecast/predict/predict_fakes.h"

#include <QFile>
#include <QTest>

using namespace foreshard;

namespace {

const std::string kModule = FORESHARD_BIN_DIR "/libforeshard_predictor.so";
const std::string kModel = FORESHARD_SOURCE_DIR "/resources/model/shard_predictor.pt";

std::uint64_t recordsOf(const TickStream& stream)
{
    std::uint64_t records = 0;
    for (const auto& ticks : stream.ticks)
        for (const ShardTick& tick : ticks)
            records += tick.records;
    return records;
}

}  // namespace

// The shipped model on the engine's own streams, judged by the gate that judges it in the product.
class StreamForecastTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void streamTicks_ofSynthStream_countEveryRecordOnceInEveryRun();
    void streamTicks_ofAFile_areRefused();
    void shippedModel_onHeldOutStreams_isLetSpeakByTheGate();
};

void StreamForecastTest::streamTicks_ofSynthStream_countEveryRecordOnceInEveryRun()
{
    StreamTicksOptions options;
    options.source = "synth:skew?rate=1000&seed=4";
    options.shards = 8;
    options.workScale = 10;
    options.ticks = 50;
    const auto stream = streamTicks(options);
    QVERIFY(stream.ok());
    QCOMPARE(stream->ticks.size(), std::size_t{50});
    const std::uint64_t records = recordsOf(*stream);
    QVERIFY2(records >= 5000 && records <= 5050, std::to_string(records).c_str());
    // 1000 records/s of 55 us, ten times as dear, are about 55 % of a node.
    double load = 0;
    for (const auto& ticks : stream->ticks)
        for (const ShardTick& tick : ticks) {
            load += tick.actual / 50.0 / kOneNode;
            QCOMPARE(tick.types[0] + tick.types[1] + tick.types[2] + tick.types[3], tick.records);
        }
    QVERIFY2(load > 0.3 && load < 0.9, std::to_string(load).c_str());
    const auto again = streamTicks(options);
    for (std::size_t t = 0; t < 50; ++t)
        for (std::size_t shard = 0; shard < 8; ++shard) {
            QCOMPARE(again->ticks[t][shard].actual, stream->ticks[t][shard].actual);
            QCOMPARE(again->ticks[t][shard].nodeCpu, stream->ticks[t][shard].nodeCpu);
        }
}

void StreamForecastTest::streamTicks_ofAFile_areRefused()
{
    StreamTicksOptions options;
    options.source = "csv:orders.csv";
    QCOMPARE(streamTicks(options).error().code, Errc::kInvalid);
}

void StreamForecastTest::shippedModel_onHeldOutStreams_isLetSpeakByTheGate()
{
    if (!QFile::exists(QString::fromStdString(kModule)))
        QSKIP("the predictor module was not built (FORESHARD_WITH_TORCH is off)");
    WholeFileDisk disk;
    TorchForecaster forecaster(disk, {.modelPath = kModel, .modulePaths = {kModule}});
    QVERIFY(forecaster.load().ok());
    auto streams = heldOutStreams();
    QVERIFY(streams.ok());
    // The demo's stream, which the model is not trained on either.
    const auto demo = streamTicks(
        {.source = "synth:shop?scenario=shop&rate=50000", .workScale = 0.8, .ticks = 3000});
    QVERIFY(demo.ok());
    streams->push_back(*demo);
    for (const TickStream& stream : *streams) {
        ForecastCore core;
        FeatureBuilder features;
        Instant now{};
        std::uint64_t number = 0;
        std::uint64_t inUse = 0;
        for (const auto& ticks : stream.ticks) {
            // A minute is what the gate remembers; the share in use needs several.
            if (number == 600 && stream.name != demo->name) break;
            now = now + 100ms;
            core.tick(now, ++number, ticks);
            PredictReply reply;
            reply.tick = number;
            std::vector<ShardId> shards;
            for (const ShardTick& tick : ticks) {
                features.push(tick);
                shards.push_back(tick.shard);
            }
            auto loads = forecaster.predict(features, shards);
            QVERIFY(loads.ok());
            reply.loads = std::move(loads).value();
            core.reply(now, reply);
            inUse += core.status(now).gateCode == GateCode::kModel ? 1U : 0U;
        }
        const PredictorStatus status = core.status(now);
        qInfo("%s: error %.3f of the reactive one, %.3f below p90", stream.name.c_str(),
              status.maeRatio, status.coverageP90);
        QVERIFY2(status.maeRatio < 1.0, stream.name.c_str());
        if (stream.name == demo->name)
            QVERIFY2(inUse >= number * 8 / 10, qPrintable(QString::number(inUse)));
        QCOMPARE(status.gate, std::string("model"));
    }
}

QTEST_GUILESS_MAIN(StreamForecastTest)
#include "tst_stream_forecast.moc"
