#include "ui/bridge/health/diagnosis_texts.h"

#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/job_findings.h"
#include "engine/common/model/status/time_shares.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QDateTime>
#include <QObject>

namespace foreshard::ui {
namespace {

QString workText(WorkKind kind)
{
    switch (kind) {
        case WorkKind::kSource:
            return QObject::tr("source");
        case WorkKind::kParsing:
            return QObject::tr("parsing");
        case WorkKind::kFunctions:
            return QObject::tr("functions");
        case WorkKind::kOperators:
            return QObject::tr("operators");
        case WorkKind::kLookups:
            return QObject::tr("lookups");
        case WorkKind::kShuffle:
            return QObject::tr("shuffle");
        case WorkKind::kSpill:
            return QObject::tr("spilled state");
        case WorkKind::kLogging:
            return QObject::tr("logs and checkpoints");
        case WorkKind::kSinks:
            return QObject::tr("sinks");
        case WorkKind::kControl:
        case WorkKind::kProcessor:
        case WorkKind::kUnknown:
            break;
    }
    return QObject::tr("coordination");
}

QString capitalised(const QString& text) { return text.left(1).toUpper() + text.mid(1); }

}  // namespace

const Finding* findingWith(const ClusterSnapshot& snapshot, std::string_view code)
{
    const std::vector<Finding>& all = snapshot.diagnosis.findings;
    const auto found = std::ranges::find_if(all, [code](const Finding& one) {
        return one.code == code && jobNamedIn(one.text).empty();
    });
    return found == all.end() ? nullptr : &*found;
}

Remedy remedyOf(const Finding& finding)
{
    using namespace finding;
    const auto is = [&finding](auto... codes) { return ((finding.code == codes) || ...); };
    const auto page = [](const char* name) { return Target{.page = QString::fromLatin1(name)}; };
    if (!jobNamedIn(finding.text).empty()) return {QObject::tr("Show the jobs"), page("jobs")};
    if (is(kHotKey) && finding.shard != kNoShard)
        return {QObject::tr("Show the shard"),
                {.shard = finding.shard, .page = QStringLiteral("board")}};
    if (is(kSlowFunction, kMultiplyingJoin, kSlowLookup, kWatermarkHeld, kRowsLate, kValueErrors))
        return {finding.line == 0 ? QObject::tr("Edit the query\u2026")
                                  : QObject::tr("Edit line %1\u2026").arg(finding.line),
                page("rows"), true};
    if (is(kRowsRejected, kDeadLetters)) return {QObject::tr("Show the rows"), page("rows")};
    if (is(kSinkRefusing, kSlowSink, kBrokerUnavailable, kSourceUnavailable, kInputLost))
        return {QObject::tr("Show the connectors"), page("streams")};
    if (is(kInputLow, kFallsBehind, kDiskFills, kInputExpires))
        return {QObject::tr("Show the forecast"), page("forecast")};
    if (is(kSlowStage, kBehind, kShardsDown, kRecoveryTargetMissed))
        return {QObject::tr("Show the shards"), page("board")};
    return {QObject::tr("Show the machines and logs"), page("machines")};
}

std::vector<HealthPart> alertPartsOf(const ClusterSnapshot& snapshot)
{
    std::vector<HealthPart> parts;
    for (const Finding& one : snapshot.diagnosis.findings) {
        if (!one.isAlert()) continue;
        const bool leads = parts.empty() && one.severity == EventSeverity::kError;
        parts.push_back(
            {.text = findingText(one.code, leads ? snapshot.diagnosis.summary : one.text),
             .tone =
                 one.severity == EventSeverity::kError ? HealthTone::kFailed : HealthTone::kHigh,
             .wrong = true,
             .target = remedyOf(one).target,
             .id = plainText(one.code + ' ' + one.machine + jobNamedIn(one.text)),
             .why = capitalised(engineText(one.advice)),
             .sinceMs = one.sinceMs});
    }
    return parts;
}

QString timeAccountText(const ClusterSnapshot& snapshot)
{
    const double all = workingLoadOf(snapshot.time);
    if (all <= 0) return {};
    QStringList parts;
    double waiting = 0;
    for (const TimeShare& one : summedTime(snapshot.time, false)) {
        const double threads = static_cast<double>(one.load) / kOneNode;
        if (one.kind == WorkKind::kProcessor)
            waiting = threads;
        else if (const long percent = std::lround(100 * threads / all); percent > 0)
            parts << QStringLiteral("%1 %2\u00A0%").arg(workText(one.kind)).arg(percent);
    }
    const auto rounded = [](double threads) { return formatRatio(threads); };
    return QObject::tr("Busy threads: %2, waiting for a processor: %3. Of that busy time: %1.")
        .arg(parts.join(QStringLiteral(", ")), rounded(all), rounded(waiting));
}

QString incidentText(const Incident& incident)
{
    QStringList causes;
    for (const IncidentCause& cause : incident.causes)
        causes << findingText(cause.code, cause.text);
    return QObject::tr("%1. Effect: %2.")
        .arg(causes.join(QStringLiteral("; ")), engineText(incident.effect));
}

QString incidentSpanText(const Incident& incident)
{
    const QString began =
        QDateTime::fromMSecsSinceEpoch(incident.beganMs).toString(u"yyyy-MM-dd HH:mm t");
    return (incident.isOver ? QObject::tr("Incident, resolved after %1, began %2")
                            : QObject::tr("Incident, open for %1, began %2"))
        .arg(formatAge(incident.seenMs - incident.beganMs), began);
}

QString localClockText(WallMillis wallMs)
{
    return QDateTime::fromMSecsSinceEpoch(wallMs).toString(u"HH:mm:ss");
}

}  // namespace foreshard::ui
