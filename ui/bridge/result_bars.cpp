#include "ui/bridge/result_bars.h"

#include <QDateTime>
#include <QRegularExpression>

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

namespace foreshard::ui {
namespace {

using BarOfRow = std::vector<std::optional<std::size_t>>;

double foldedValue(const BarTally& tally, Fold fold)
{
    switch (fold) {
        case Fold::kRows:
            return tally.rows;
        case Fold::kSum:
            return tally.sum;
        case Fold::kLowest:
            return tally.lowest;
        case Fold::kHighest:
            return tally.highest;
        case Fold::kMean:
            break;
    }
    return tally.sum / tally.rows;
}

// Only the name tells how a column was computed. The chart states the fold. Nothing: an identifier.
std::optional<Fold> foldOfName(const std::string& column)
{
    static const QRegularExpression kBetween(QStringLiteral("[^a-z]+"));
    const QStringList words = QString::fromStdString(column).toLower().split(kBetween);
    if (words.back() == u"id" || column.ends_with("Id")) return std::nullopt;
    if (words.contains(u"min") || words.contains(u"lowest")) return Fold::kLowest;
    if (words.contains(u"max") || words.contains(u"highest")) return Fold::kHighest;
    const bool isMean =
        words.contains(u"avg") || words.contains(u"mean") || words.contains(u"average");
    return isMean ? Fold::kMean : Fold::kSum;
}

std::optional<std::int64_t> millisOfText(const std::string& cell)
{
    constexpr int kDateLength = 10;
    const QString text = QString::fromStdString(cell).remove(u'Z');
    const QDate date = QDate::fromString(text.left(kDateLength), Qt::ISODate);
    const QTime time = text.size() == kDateLength
                           ? QTime(0, 0)
                           : QTime::fromString(text.mid(kDateLength + 1), Qt::ISODate);
    if (!date.isValid() || !time.isValid()) return std::nullopt;
    return QDate(1970, 1, 1).daysTo(date) * kDayMs + time.msecsSinceStartOfDay();
}

void addAllSeries(const ResultRows& rows, std::size_t axis, const BarOfRow& barOf, ResultBars& bars)
{
    const std::size_t count = std::ranges::max(barOf).value_or(0) + 1;
    for (std::size_t column = 0; column < rows.headers.size(); ++column) {
        const std::optional<Fold> fold = foldOfName(rows.headers[column]);
        if (column == axis || rows.kinds[column] != ColumnKind::kNumber || !fold) continue;
        std::vector<BarTally> tallies(count);
        for (std::size_t row = 0; row < barOf.size(); ++row) {
            bool isNumber = false;
            const double value = QByteArrayView(rows.rows[row][column]).toDouble(&isNumber);
            if (isNumber && barOf[row]) tallies[*barOf[row]].add(value);
        }
        addSeries(bars, {rows.headers[column], *fold}, tallies);
    }
    std::vector<BarTally> counts(count);
    for (const std::optional<std::size_t>& bar : barOf)
        if (bar) counts[*bar].add(1);
    addSeries(bars, {}, counts);
}

}  // namespace

std::int64_t barStepFor(std::int64_t spanMs, std::int64_t grainMs)
{
    const std::int64_t least = spanMs / (ResultBars::kBarsMax - 2) + 1;
    if (grainMs >= least) return grainMs;
    for (const std::int64_t seconds : {1, 5, 10, 30, 60, 300, 600, 1800, 3600, 10'800, 21'600,
                                       86'400, 604'800, 1'209'600, 2'419'200}) {
        const std::int64_t step = seconds * 1000;
        if (step >= least && step <= 8 * least && step % grainMs == 0) return step;
    }
    return floorTo(least + grainMs - 1, grainMs);
}

void BarTally::add(double value)
{
    lowest = rows == 0 ? value : std::min(lowest, value);
    highest = rows == 0 ? value : std::max(highest, value);
    sum += value;
    ++rows;
}

void addSeries(ResultBars& bars, ResultSeries series, const std::vector<BarTally>& tallies)
{
    bool any = false;
    for (const BarTally& tally : tallies) {
        std::optional<double>& bar = series.bars.emplace_back();
        if (tally.rows == 0 || !std::isfinite(foldedValue(tally, series.fold))) continue;
        bar = foldedValue(tally, series.fold);
        any = true;
    }
    if (any) bars.series.push_back(std::move(series));
}

ResultBars barsOverTime(const ResultRows& rows)
{
    ResultBars bars;
    if (rows.rows.empty()) return bars;
    const std::vector<std::string>& sample = rows.rows[rows.rows.size() / 2];
    const auto cell = std::ranges::find_if(
        sample, [](const std::string& text) { return millisOfText(text).has_value(); });
    if (cell == sample.end()) return bars;
    const auto axis = static_cast<std::size_t>(cell - sample.begin());
    std::vector<std::optional<std::int64_t>> times;
    times.reserve(rows.rows.size());
    std::int64_t first = millisOfText(*cell).value_or(0);
    std::int64_t last = first;
    std::int64_t grainMs = 0;
    for (const std::vector<std::string>& row : rows.rows) {
        const std::int64_t ms = times.emplace_back(millisOfText(row[axis])).value_or(first);
        grainMs = std::gcd(grainMs, ms - first);
        first = std::min(first, ms);
        last = std::max(last, ms);
    }
    if (first == last) return bars;
    bars.stepMs = barStepFor(last - first, grainMs);
    bars.fromMs = bars.stepMs == grainMs ? first : floorTo(first, bars.stepMs);
    BarOfRow barOf(times.size());
    for (std::size_t row = 0; row < times.size(); ++row)
        if (times[row])
            barOf[row] = static_cast<std::size_t>((*times[row] - bars.fromMs) / bars.stepMs);
    addAllSeries(rows, axis, barOf, bars);
    return bars;
}

LabelledBars barsByLabel(const ResultRows& rows)
{
    LabelledBars made;
    if (rows.rows.empty() || rows.headers.size() < 2) return made;
    const auto text = std::ranges::find(rows.kinds, ColumnKind::kText);
    const auto axis = static_cast<std::size_t>(text - rows.kinds.begin()) % rows.kinds.size();
    made.column = rows.headers[axis];
    std::map<std::string, std::size_t> places;
    BarOfRow barOf;
    for (const std::vector<std::string>& row : rows.rows) {
        const auto [place, isNew] = places.try_emplace(row[axis], places.size());
        if (isNew) made.labels.push_back(row[axis]);
        barOf.emplace_back(place->second);
    }
    addAllSeries(rows, axis, barOf, made.bars);
    if (made.labels.size() == rows.rows.size()) made.bars.series.pop_back();  // one row each
    return made;
}

}  // namespace foreshard::ui
