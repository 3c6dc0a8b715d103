#include "ui/widgets/term_strip.h"

#include "ui/theme/formatting.h"

#include <QPainter>

#include <algorithm>
#include <utility>

namespace foreshard::ui {

namespace {
constexpr WallMillis kWindowMs = 600'000;
constexpr double kTop = 24;
constexpr double kHeight = 20;
constexpr double kTimes = 20;  // the line below the terms
constexpr double kLane = 18;
constexpr double kLabel = 84;
}  // namespace

TermStrip::TermStrip(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);
    setObjectName(QStringLiteral("terms"));
    setAccessibleName(tr("Terms over time"));
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
}

QSize TermStrip::sizeHint() const
{
    return {400, static_cast<int>(kTop + kHeight + kTimes + kLane * double(members_.size()))};
}

void TermStrip::setMembers(std::vector<std::uint32_t> members)
{
    if (members == members_) return;
    members_ = std::move(members);
    updateGeometry();
}

void TermStrip::observe(const SnapshotHistory& history, const RaftSnapshot& raft, WallMillis nowMs)
{
    segments_.clear();
    leads_.clear();
    std::vector<std::uint32_t> members;
    for (const RaftMemberSnapshot& member : raft.members)
        members.push_back(member.id);
    setMembers(std::move(members));
    commits_.clear();
    nowMs_ = nowMs;
    log_ = false;
    const auto& samples = history.cluster();
    startMs_ = std::max(nowMs - kWindowMs, samples.empty() ? nowMs : samples.front().wallMs);
    // What was before anybody watched stands in the log.
    const auto first =
        std::ranges::find_if(samples, [](const ClusterSample& one) { return one.term != 0; });
    const WallMillis watched = std::min(nowMs, first == samples.end() ? nowMs : first->wallMs);
    for (const AssignmentEntry& entry : history.logEntries()) {
        if (entry.wallMs < nowMs - kWindowMs || entry.wallMs >= watched) continue;
        if (segments_.empty() || segments_.back().term != entry.term)
            segments_.push_back({.term = entry.term, .fromMs = entry.wallMs});
        startMs_ = std::min(startMs_, entry.wallMs);
        commits_.push_back(entry.wallMs);
    }
    LogIndex commit = samples.empty() ? 0 : samples.front().commit;
    for (const ClusterSample& sample : samples) {
        if (sample.wallMs > nowMs) break;
        if (sample.term == 0) continue;  // from files, which do not say
        if (segments_.empty() || segments_.back().term != sample.term)
            segments_.push_back({.term = sample.term, .fromMs = sample.wallMs});
        if (leads_.empty() || leads_.back().member != sample.leader)
            leads_.push_back({.member = sample.leader, .fromMs = sample.wallMs});
        if (sample.commit != commit) commits_.push_back(sample.wallMs);
        commit = sample.commit;
    }
    setAccessibleDescription(sentence());
    update();
}

void TermStrip::observeLog(const SnapshotHistory& history, WallMillis nowMs)
{
    segments_.clear();
    commits_.clear();
    leads_.clear();
    setMembers({});  // a log does not say who led
    log_ = true;
    const auto& entries = history.logEntries();
    startMs_ = entries.empty() ? nowMs : entries.front().wallMs;
    nowMs_ = nowMs;
    for (const AssignmentEntry& entry : entries) {
        if (segments_.empty() || segments_.back().term != entry.term)
            segments_.push_back({.term = entry.term, .fromMs = entry.wallMs});
        commits_.push_back(entry.wallMs);
    }
    setAccessibleDescription(sentence());
    update();
}

QString TermStrip::timeText(WallMillis wallMs) const
{
    // The log of a directory may have been written over days.
    return log_ ? formatDateTime(wallMs).left(19) : formatTime(wallMs).left(8);
}

QString TermStrip::logSentence() const
{
    if (commits_.size() == 1)
        return tr("1 commit at %1 UTC, in term %2.")
            .arg(timeText(commits_.front()))
            .arg(segments_.front().term);
    const QString span = tr("%1 commits from %2 to %3 UTC")
                             .arg(formatCount(commits_.size()))
                             .arg(timeText(commits_.front()), timeText(commits_.back()));
    return segments_.size() == 1 ? tr("%1, all in term %2.").arg(span).arg(segments_.front().term)
                                 : tr("%1, in %2 terms.").arg(span).arg(segments_.size());
}

double TermStrip::xOf(WallMillis wallMs) const
{
    const double span = std::max<double>(1, static_cast<double>(nowMs_ - startMs_));
    return kLabel
           + std::max(0.0, static_cast<double>(wallMs - startMs_)) / span * (width() - kLabel);
}

QString TermStrip::sentence() const
{
    if (segments_.empty()) return tr("No term seen yet.");
    if (log_) return logSentence();
    const Segment& last = segments_.back();
    if (segments_.size() == 1)
        return tr("No election since %1 UTC; %2 commits in that time.")
            .arg(formatTime(last.fromMs).left(8))
            .arg(commits_.size());
    const std::size_t elections = segments_.size() - 1;
    return (elections == 1 ? tr("%1 election since %2 UTC; term %3 began at %4.")
                           : tr("%1 elections since %2 UTC; term %3 began at %4."))
        .arg(elections)
        .arg(formatTime(segments_.front().fromMs).left(8))
        .arg(last.term)
        .arg(formatTime(last.fromMs).left(8));
}

void TermStrip::paintEvent(QPaintEvent*)
{
    QPainter painter{this};
    const Tokens& tokens = theme_.tokens();
    painter.setFont(theme_.label());
    painter.setPen(tokens.textSoft);
    painter.drawText(QRectF{0, 0, double(width()), kTop - 4}, Qt::AlignLeft | Qt::AlignVCenter,
                     sentence());
    if (segments_.empty()) return;
    QColor fill = tokens.accent;
    fill.setAlphaF(0.22F);
    for (std::size_t i = 0; i < segments_.size(); ++i) {
        const double x0 = xOf(segments_[i].fromMs);
        const double x1 = i + 1 < segments_.size() ? xOf(segments_[i + 1].fromMs) : width();
        if (x1 <= kLabel) continue;
        const QRectF box{x0, kTop, x1 - x0 - 1, kHeight};
        painter.fillRect(box, fill);
        painter.fillRect(QRectF{x0, kTop, 2, kHeight}, tokens.accent);
        painter.setPen(tokens.text);
        const QRectF room = box.adjusted(8, 0, 0, 0);
        const QString name = tr("term %1").arg(segments_[i].term);
        if (painter.fontMetrics().horizontalAdvance(name) <= room.width())
            painter.drawText(room, Qt::AlignLeft | Qt::AlignVCenter, name);
    }
    for (const WallMillis commit : commits_)
        painter.fillRect(QRectF{std::round(xOf(commit)), kTop + kHeight - 6, 1, 6}, tokens.text);
    painter.setPen(tokens.textFaint);
    const QRectF times{kLabel, kTop + kHeight, double(width()) - kLabel, kTimes};
    painter.drawText(times, Qt::AlignLeft | Qt::AlignVCenter, timeText(startMs_));
    painter.drawText(
        times, Qt::AlignCenter,
        members_.empty()
            ? tr("small ticks are commits")
            : tr("small ticks are commits; a member's lane is filled while it is the leader"));
    painter.drawText(times, Qt::AlignRight | Qt::AlignVCenter, tr("%1 UTC").arg(timeText(nowMs_)));
    paintMembers(painter);
}

void TermStrip::paintMembers(QPainter& painter) const
{
    const Tokens& tokens = theme_.tokens();
    double top = kTop + kHeight + kTimes;
    for (const std::uint32_t member : members_) {
        painter.fillRect(QRectF{0, top, double(width()), kLane - 4}, tokens.surface2);
        for (std::size_t i = 0; i < leads_.size(); ++i) {
            if (leads_[i].member != member) continue;
            const double x0 = xOf(leads_[i].fromMs);
            const double x1 = i + 1 < leads_.size() ? xOf(leads_[i + 1].fromMs) : width();
            painter.fillRect(QRectF{x0, top, std::max(2.0, x1 - x0), kLane - 4}, tokens.accent);
        }
        const QRectF name{4, top, kLabel - 4, kLane - 4};
        painter.setPen(tokens.textSoft);
        painter.drawText(name, Qt::AlignLeft | Qt::AlignVCenter, tr("member %1").arg(member));
        top += kLane;
    }
}

}  // namespace foreshard::ui
