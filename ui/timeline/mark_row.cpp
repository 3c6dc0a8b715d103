#include "ui/timeline/mark_row.h"

#include "ui/models/event_feed_model.h"

#include <QAbstractButton>
#include <QPainter>

namespace foreshard::ui {
namespace {

constexpr int kMarkPadding = 6;

QString captionOf(const ClusterMark& mark) { return glyphOf(mark.kind) + u' ' + mark.label; }

// The label changes when a recovery or a move ends.
bool isSameMark(const ClusterMark& a, const ClusterMark& b)
{
    return a.kind == b.kind && a.time.fromMs == b.time.fromMs
           && a.facts.value(0) == b.facts.value(0);
}

}  // namespace

QColor inkOf(MarkKind kind, const Tokens& tokens)
{
    if (kind == MarkKind::kFailure) return tokens.failed;
    return kind == MarkKind::kDeployment || kind == MarkKind::kElection ? tokens.accent
                                                                        : tokens.textSoft;
}

class MarkButton final : public QAbstractButton {
public:
    MarkButton(const Theme& theme, QWidget* parent) : QAbstractButton(parent), theme_(theme)
    {
        setCursor(Qt::PointingHandCursor);
        setFocusPolicy(Qt::TabFocus);
    }

    void showMark(const ClusterMark& mark, std::size_t others, bool isChosen, bool endsAtItsTime)
    {
        if (mark != mark_) {
            mark_ = mark;
            setAccessibleName(mark.label);
            setAccessibleDescription(factsText(mark));
            setToolTip(tipCell(mark.label + QStringLiteral(". ") + factsText(mark)));
        }
        others_ = others;
        isChosen_ = isChosen;
        endsAtItsTime_ = endsAtItsTime;
        show();
    }

protected:
    void paintEvent(QPaintEvent* /*event*/) override
    {
        const Tokens& tokens = theme_.tokens();
        QPainter painter(this);
        painter.setPen(QPen(inkOf(mark_.kind, tokens), isChosen_ || hasFocus() ? 3 : 1));
        painter.setBrush(isChosen_ ? tokens.surface3 : tokens.surface2);
        painter.drawRect(rect().adjusted(0, 0, -1, -1));
        painter.fillRect(endsAtItsTime_ ? width() - 3 : 0, 0, 3, height(), painter.pen().color());
        painter.setFont(theme_.label());
        painter.setPen(mark_.kind == MarkKind::kFailure ? tokens.failed : tokens.text);
        const QString more = QStringLiteral("+%1").arg(others_);
        const QFontMetrics metrics = painter.fontMetrics();
        const int badgeWidth = others_ == 0 ? 0 : metrics.horizontalAdvance(more) + kMarkPadding;
        const QRect room = rect().adjusted(kMarkPadding, 0, -badgeWidth, 0);
        painter.drawText(room, Qt::AlignCenter,
                         metrics.elidedText(captionOf(mark_), Qt::ElideRight, room.width()));
        if (others_ == 0) return;
        const QRect badge(width() - badgeWidth, 0, badgeWidth, height());
        painter.fillRect(badge, tokens.textSoft);
        painter.setPen(tokens.surface1);
        painter.drawText(badge, Qt::AlignCenter, more);
    }

private:
    const Theme& theme_;
    ClusterMark mark_;
    std::size_t others_ = 0;
    bool isChosen_ = false;
    bool endsAtItsTime_ = false;
};

MarkRow::MarkRow(const Theme& theme, const TimelineCoordinates& time, QWidget* parent)
    : QWidget(parent), theme_(theme), time_(time)
{
    setAccessibleName(tr("Events on the timeline"));
    setMouseTracking(true);
}

void MarkRow::setMarks(std::vector<ClusterMark> marks)
{
    marks_ = std::move(marks);
    std::ranges::stable_sort(
        marks_, {}, [](const ClusterMark& one) { return std::pair(one.kind, -one.time.fromMs); });
    arrange();
    if (chosen_.empty()) return;
    const auto now = std::ranges::find_if(marks_, std::bind_front(isSameMark, chosen_.front()));
    if (now != marks_.end() && std::exchange(chosen_.front(), *now).label != now->label)
        Q_EMIT choiceChanged();
}

void MarkRow::arrange()
{
    const QFontMetrics metrics(theme_.label());
    const int spare = metrics.horizontalAdvance(QStringLiteral(" +9")) + 2 * kMarkPadding + 2;
    std::vector<std::size_t> shown;
    std::vector<MarkRequest> requests;
    for (std::size_t i = 0; i < marks_.size(); ++i) {
        const double x = std::round(time_.toX(static_cast<double>(marks_[i].time.fromMs)));
        if (x > time_.width() || static_cast<double>(marks_[i].time.toMs) < time_.startMs())
            continue;
        shown.push_back(i);
        requests.push_back(
            {x, static_cast<double>(metrics.horizontalAdvance(captionOf(marks_[i])) + spare)});
    }
    placed_ = placeMarks(requests, time_.width());
    for (PlacedMark& one : placed_)
        for (std::size_t& index : one.marks)
            index = shown[index];
    std::ranges::stable_sort(
        placed_, {}, [this](const PlacedMark& one) { return marks_[one.marks[0]].time.fromMs; });
    for (std::size_t i = buttons_.size(); i < placed_.size(); ++i)
        connect(buttons_.emplace_back(new MarkButton(theme_, this)), &QAbstractButton::clicked,
                this, [this, i] { choose(i); });
    for (std::size_t i = 0; i < placed_.size(); ++i) {
        const PlacedMark& one = placed_[i];
        const ClusterMark& mark = marks_[one.marks.front()];
        buttons_[i]->setGeometry(qRound(one.left), one.line * kLineHeight, qRound(one.width) + 1,
                                 kLineHeight - 2);
        buttons_[i]->showMark(mark, one.marks.size() - 1,
                              !chosen_.empty() && isSameMark(chosen_.front(), mark),
                              time_.toX(static_cast<double>(mark.time.fromMs)) > one.left + 1);
    }
    for (std::size_t i = placed_.size(); i < buttons_.size(); ++i)
        buttons_[i]->hide();
    update();
}

void MarkRow::choose(std::size_t label)
{
    if (label >= placed_.size()) return;
    chosen_.clear();
    for (const std::size_t index : placed_[label].marks)
        chosen_.push_back(marks_[index]);
    arrange();
    Q_EMIT choiceChanged();
}

void MarkRow::clearChoice()
{
    if (std::exchange(chosen_, {}).empty()) return;
    arrange();
    Q_EMIT choiceChanged();
}

void MarkRow::paintEvent(QPaintEvent* /*event*/)
{
    QPainter painter(this);
    for (const PlacedMark& one : placed_) {
        for (const std::size_t index : one.marks) {
            const ClusterMark& mark = marks_[index];
            const double x = std::round(time_.toX(static_cast<double>(mark.time.fromMs)));
            const int top = index == one.marks.front() ? one.line * kLineHeight : height() - 4;
            if (x >= 0)
                painter.fillRect(QRectF(x, top, 1, height()), inkOf(mark.kind, theme_.tokens()));
        }
    }
    if (!placed_.empty()) return;
    painter.setFont(theme_.label());
    painter.setPen(theme_.tokens().textSoft);
    painter.drawText(rect(), Qt::AlignCenter, tr("None in this time range"));
}

}  // namespace foreshard::ui
