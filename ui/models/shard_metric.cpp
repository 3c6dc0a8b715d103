#include "ui/models/shard_metric.h"

#include "ui/theme/formatting.h"

#include <QObject>

#include <cmath>

namespace foreshard::ui {

QString metricTitle(ShardMetric metric)
{
    switch (metric) {
        case ShardMetric::kLoad:
            return QObject::tr("Load");
        case ShardMetric::kForecast:
            return QObject::tr("Forecast load");
        case ShardMetric::kRecords:
            return QObject::tr("Records/s");
        case ShardMetric::kBytes:
            return QObject::tr("Bytes/s");
        case ShardMetric::kCost:
            return QObject::tr("Cost per record");
        case ShardMetric::kWaiting:
            return QObject::tr("Records waiting");
        case ShardMetric::kBuffered:
            return QObject::tr("Buffered bytes");
        case ShardMetric::kRecovery:
            return QObject::tr("Estimated recovery time");
    }
    return {};
}

double metricOf(ShardMetric metric, const LoadSample& sample)
{
    switch (metric) {
        case ShardMetric::kLoad:
            return sample.actual;
        case ShardMetric::kForecast:
            return sample.predicted;
        case ShardMetric::kRecords:
            return sample.recordsPerSecond;
        case ShardMetric::kBytes:
            return sample.bytesPerSecond;
        case ShardMetric::kCost: {
            constexpr double kNanosOfPpm = 1000;  // of a second
            const double records = sample.recordsPerSecond;
            return records > 0 ? sample.actual * kNanosOfPpm / records : 0;
        }
        case ShardMetric::kWaiting:
            return static_cast<double>(sample.behind);
        case ShardMetric::kBuffered:
            return static_cast<double>(sample.bufferedBytes);
        case ShardMetric::kRecovery:
            return sample.recoveryEstimateMs;
    }
    return 0;
}

QString metricText(ShardMetric metric, double value)
{
    const auto whole = [value] { return static_cast<std::uint64_t>(std::llround(value)); };
    switch (metric) {
        case ShardMetric::kLoad:
        case ShardMetric::kForecast:
            return formatPercent(static_cast<Ppm>(std::lround(value)));
        case ShardMetric::kRecords:
            return formatRate(value);
        case ShardMetric::kBytes:
            return formatByteRate(value);
        case ShardMetric::kCost:
            return formatCost(value);
        case ShardMetric::kWaiting:
            return QObject::tr("%1 rec").arg(formatCount(whole()));
        case ShardMetric::kBuffered:
            return formatBytes(whole());
        case ShardMetric::kRecovery:
            return formatMillis(value);
    }
    return {};
}

double metricLeast(ShardMetric metric)
{
    switch (metric) {
        case ShardMetric::kLoad:
        case ShardMetric::kForecast:
            return 100;  // ppm
        case ShardMetric::kRecords:
        case ShardMetric::kWaiting:
            return 10;
        case ShardMetric::kBytes:
        case ShardMetric::kBuffered:
            return 1000;
        case ShardMetric::kCost:
            return 100;
        case ShardMetric::kRecovery:
            return 10;
    }
    return 1;
}

}  // namespace foreshard::ui
