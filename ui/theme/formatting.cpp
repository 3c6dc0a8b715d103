#include "ui/theme/formatting.h"

#include <QCoreApplication>
#include <QDateTime>
#include <QRegularExpression>

#include <array>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr QChar kThin(0x202F);

QString tr(const char* text, const char* comment = nullptr)
{
    return QCoreApplication::translate("formatting", text, comment);
}

QString decimal(double value, int decimals)
{
    return QString::number(value, 'f', decimals).replace(u'.', tr(".", "decimal mark"));
}

QString grouped(QString digits)
{
    const qsizetype start = digits.startsWith(u'-') ? 1 : 0;
    for (qsizetype i = digits.size() - 3; i > start; i -= 3)
        digits.insert(i, kThin);
    return digits;
}

// Two or three significant figures: more are noise that makes columns flicker.
QString figures(double value)
{
    const double size = std::fabs(value);
    if (size >= 9.95 || size == 0) return grouped(QString::number(std::llround(value)));
    return decimal(value, size >= 0.995 ? 1 : 2);
}

QString shortened(const QString& text, int lengthMax)
{
    return text.size() > lengthMax ? text.left(lengthMax - 1) + QChar(0x2026) : text;
}

QDateTime utc(WallMillis wallMs) { return QDateTime::fromMSecsSinceEpoch(wallMs, Qt::UTC); }

}  // namespace

QString unknownText() { return QStringLiteral("\u2013"); }

QString formatCount(std::uint64_t value) { return grouped(QString::number(value)); }

QString formatOffset(Offset offset) { return formatCount(offset); }

QString formatMillis(double millis)
{
    const double size = std::fabs(millis);
    if (size < 999.5) return figures(millis) + QStringLiteral(" ms");
    if (size < 60'000) return decimal(millis / 1000, 2) + QStringLiteral(" s");
    const auto seconds = std::llround(millis / 1000);
    return QStringLiteral("%1 min %2 s")
        .arg(seconds / 60)
        .arg(std::llabs(seconds % 60), 2, 10, QChar(u'0'));
}

QString formatMicros(std::int64_t micros)
{
    return formatMillis(static_cast<double>(micros) / 1e3);
}

QString formatBytes(std::uint64_t bytes)
{
    if (bytes < 1000) return QStringLiteral("%1 B").arg(bytes);
    static constexpr std::array<const char*, 6> kUnits = {"kB", "MB", "GB", "TB", "PB", "EB"};
    double value = static_cast<double>(bytes) / 1000;
    std::size_t unit = 0;
    while (value >= 999.5 && unit + 1 < kUnits.size()) {
        value /= 1000;
        ++unit;
    }
    const int decimals = value < 99.95 ? 1 : 0;
    return decimal(value, decimals) + u' ' + QLatin1String(kUnits[unit]);
}

QString formatRate(double recordsPerSecond)
{
    const double shown = std::isfinite(recordsPerSecond) ? recordsPerSecond : 0;
    return grouped(QString::number(std::llround(shown))) + QStringLiteral(" rec/s");
}

QString formatByteRate(double bytesPerSecond)
{
    const double shown = std::isfinite(bytesPerSecond) && bytesPerSecond > 0 ? bytesPerSecond : 0;
    return formatBytes(static_cast<std::uint64_t>(shown)) + QStringLiteral("/s");
}

QString formatPercent(Ppm share)
{
    constexpr Ppm kLeastShown = kOneNode / 10'000;
    if (share > 0 && share < kLeastShown) return u'<' + decimal(0.01, 2) + QStringLiteral(" %");
    return figures(100.0 * share / kOneNode) + QStringLiteral(" %");
}

QString formatCost(double nanos)
{
    if (nanos < 999.5) return figures(nanos) + QStringLiteral(" ns");
    if (nanos < 999'500) return figures(nanos / 1000) + QStringLiteral(" \u00B5s");
    return formatMillis(nanos / 1e6);
}

QString formatRatio(double ratio)
{
    return std::isfinite(ratio) ? decimal(ratio, 2) : unknownText();
}

QString formatTime(WallMillis wallMs)
{
    return utc(wallMs).toString(QStringLiteral("HH:mm:ss.zzz"));
}

QString formatDateTime(WallMillis wallMs)
{
    return utc(wallMs).toString(QStringLiteral("yyyy-MM-dd HH:mm:ss.zzz")) + QStringLiteral(" UTC");
}

QString formatUptime(double seconds)
{
    const auto whole = std::llround(seconds);
    if (whole < 60) return QStringLiteral("%1 s").arg(whole);
    const auto two = [](long long value) {
        return QStringLiteral("%1").arg(value, 2, 10, QChar(u'0'));
    };
    if (whole < 3600)
        return QStringLiteral("%1 min ").arg(whole / 60) + two(whole % 60) + QStringLiteral(" s");
    return QStringLiteral("%1 h ").arg(whole / 3600) + two(whole / 60 % 60)
           + QStringLiteral(" min");
}

QString formatInterval(std::uint32_t millis)
{
    if (millis == 0) return unknownText();
    if (millis < 1000) return QStringLiteral("%1 ms").arg(millis);
    if (millis < 9950 && millis % 1000 != 0)
        return decimal(millis / 1000.0, 1) + QStringLiteral(" s");
    if (millis < 120'000) return QStringLiteral("%1 s").arg((millis + 500) / 1000);
    return formatNumber(std::round(millis / 6000.0) / 10) + QStringLiteral(" min");
}

QString formatAge(std::int64_t millis)
{
    if (millis < 60'000)
        return decimal(static_cast<double>(millis) / 1000, 1) + QStringLiteral(" s");
    const std::int64_t hours = millis / 3'600'000;
    if (hours < 24) return formatUptime(static_cast<double>(millis / 1000));
    return QStringLiteral("%1 d %2 h").arg(hours / 24).arg(hours % 24, 2, 10, QChar(u'0'));
}

QString formatP99(const LatencySnapshot& of)
{
    return of.max == 0 && of.p99 == 0 ? unknownText() : formatMicros(of.p99);
}

QString formatEventTime(std::int64_t ms)
{
    return isEventTime(ms) ? formatDateTime(ms).left(ms % 1000 == 0 ? 19 : 23) : unknownText();
}

QString formatSpan(std::int64_t ms)
{
    if (ms < 0) return unknownText();
    if (ms > 0 && ms < 1000) return QStringLiteral("%1 ms").arg(ms);
    if (ms < 60'000 && ms % 1000 == 0) return QStringLiteral("%1 s").arg(ms / 1000);
    if (ms < 3'600'000 && ms % 60'000 == 0) return QStringLiteral("%1 min").arg(ms / 60'000);
    if (ms < kDayMs && ms % 3'600'000 == 0) return QStringLiteral("%1 h").arg(ms / 3'600'000);
    return ms % kDayMs == 0 ? QStringLiteral("%1 d").arg(ms / kDayMs) : formatAge(ms);
}

QString formatNumber(double value)
{
    if (!std::isfinite(value)) return unknownText();
    const double size = std::fabs(value);
    if (size >= 1000 && size < 1e15) return grouped(QString::number(std::llround(value)));
    return QString::number(value, 'g', 5).replace(u'.', tr(".", "decimal mark"));
}

QString shardName(ShardId shard)
{
    const QString number = QString::number(shard.value % kNumbersPerPartition);
    const std::uint32_t partition = partitionOfShard(shard);
    return tr("shard %1").arg(partition == 0 ? number : QString::number(partition) + u'.' + number);
}

QString nodeName(NodeId node) { return tr("node %1").arg(node.value); }

QStringList nodeWords() { return {QStringLiteral("node"), nodeName({}).section(u' ', 0, 0)}; }

QString loadClassGlyph(LoadClass loadClass)
{
    switch (loadClass) {
        case LoadClass::kLow:
            return QStringLiteral("\u25BD");
        case LoadClass::kMedium:
            return QStringLiteral("\u25C7");
        case LoadClass::kHigh:
            return QStringLiteral("\u25B3");
    }
    return {};
}

QString loadClassText(LoadClass loadClass)
{
    return loadClassGlyph(loadClass) + u' ' + tr(nameOf(loadClass));
}

QString shardStateText(ShardState state) { return tr(nameOf(state)); }

QString nodeStateText(NodeState state) { return tr(nameOf(state)); }

QString sightNodeText(EngineSight sight)
{
    if (sight == EngineSight::kRecorded) return tr("recorded");
    return sight == EngineSight::kElsewhere ? tr("not connected") : tr("not running");
}

QString sightShardText(EngineSight sight)
{
    if (sight == EngineSight::kRecorded) return tr("recorded");
    return sight == EngineSight::kElsewhere ? tr("not connected") : tr("stopped");
}

QString policyText(const IntervalPolicySetting& policy)
{
    switch (policy.kind) {
        case PolicyKind::kClasses:
            return tr("by class");
        case PolicyKind::kPromise:
            return tr("by recovery target: %1").arg(formatInterval(policy.backWithinMs));
        case PolicyKind::kFixed:
            return tr("fixed at %1").arg(formatInterval(policy.fixedMs));
    }
    return {};
}

QString errcSentence(Errc code)
{
    switch (code) {
        case Errc::kInvalid:
            return tr("The request is invalid. Check its values.");
        case Errc::kNotFound:
            return tr("The requested item does not exist. It may have been removed.");
        case Errc::kIo:
            return tr("The operating system refused a read or a write. See the engine's log.");
        case Errc::kNoSpace:
            return tr("The disk is full. Free some space; the engine resumes automatically.");
        case Errc::kReadOnly:
            return tr("The data directory cannot be written. Check its permissions.");
        case Errc::kCorrupt:
            return tr("Stored data is damaged. Verify the data directory before you continue.");
        case Errc::kGap:
            return tr("Stored data is missing. Verify the data directory.");
        case Errc::kBusy:
            return tr("The engine is busy. Try again in a moment.");
        case Errc::kStale:
            return tr("The shard map has changed. Review the new state and try again.");
        case Errc::kUnavailable:
            return tr("The peer is not responding. Check that it is running and reachable.");
        case Errc::kUnsupported:
            return tr("The engine does not support this request. Its version may differ.");
        case Errc::kTimeout:
            return tr(
                "No reply in time. The command may still be applied: check before trying again.");
    }
    return {};
}

QString plainText(const std::string& text, int lengthMax)
{
    QString result = QString::fromUtf8(text.data(), static_cast<qsizetype>(text.size()));
    for (QChar& c : result) {
        // Format characters include the ones that turn the writing direction around.
        if (c.category() == QChar::Other_Control || c.category() == QChar::Other_Format) c = u' ';
    }
    return shortened(result, lengthMax);
}

QString engineText(const std::string& text, int lengthMax)
{
    constexpr int kWhole = 4000;  // a translation needs the end, too
    const QByteArray plain = plainText(text, kWhole).toUtf8();
    // A last clause that only names a `ctl` command does not help in the console.
    static const QRegularExpression kHint(
        QStringLiteral("[:;] [^:;]*`(balance auto|plans|proposals|shards)`[^:;]*$"));
    return shortened(QCoreApplication::translate("engine", plain.constData()).remove(kHint),
                     lengthMax);
}

QString withPoint(const QString& cell)
{
    static const QRegularExpression kNumber{QStringLiteral("^(<?-?[\\d\\x{202F}]+),(\\d+)(?= |$)")};
    if (tr(".", "decimal mark") != QStringLiteral(",")) return cell;
    return QString(cell).replace(kNumber, QStringLiteral("\\1.\\2"));
}

}  // namespace foreshard::ui
