#include "ui/overview/trace_path.h"

#include "ui/bridge/work_aside.h"

#include <QEvent>
#include <QPainter>
#include <QPainterPath>

namespace foreshard::ui {
namespace {

constexpr int kTraceGap = 16;

}  // namespace

TracePath::TracePath(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QScrollArea(parent), bridge_(bridge), theme_(theme)
{
    setAccessibleName(tr("Path of the row"));
    setFrameShape(QFrame::NoFrame);
    setWidget(new QWidget(this));
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] {
        if (isVisible()) refresh();
    });
    connect(&bridge_, &EngineBridge::clusterReplaced, this, &TracePath::cancel);
}

void TracePath::trace(Inquiry inquiry, const Done& done)
{
    if (!bridge_.insight().inquire || !bridge_.newest())
        return done(
            Error{Errc::kUnsupported, tr("A recording contains no records.").toStdString()});
    inquiry.partitions = static_cast<std::uint32_t>(bridge_.newest()->partitions.size());
    next_ = std::make_shared<const Request>(Request{std::move(inquiry), done});
    start();
}

// One at a time, because each may keep all partitions busy.
void TracePath::start()
{
    if (!next_ || !bridge_.insight().inquire || std::exchange(isRunning_, true)) return;
    workAside(this, bridge_.insight().inquire(next_->inquiry),
              [this, request = next_](const Result<Findings>& found) {
                  isRunning_ = false;
                  if (request != next_) return start();
                  steps_ = found.ok() ? found->steps : std::vector<TraceStep>();
                  refresh();
                  request->done(found);
              });
}

void TracePath::resizeEvent(QResizeEvent* event)
{
    QScrollArea::resizeEvent(event);
    refresh();
}

void TracePath::refresh()
{
    if (!bridge_.newest()) return;
    texts_ = traceCardsOf(steps_, *bridge_.newest());
    for (; cards_.size() > texts_.size(); cards_.pop_back())
        delete cards_.back();
    std::map<int, std::vector<StageCard*>> levels;
    int total = viewport()->width();
    for (std::size_t i = 0; i < texts_.size(); ++i) {
        if (i == cards_.size())
            connect(cards_.emplace_back(new StageCard(theme_, widget())), &StageCard::clicked, this,
                    [this, i] {
                        if (texts_[i].shard != kNoShard) bridge_.selectShard(texts_[i].shard);
                    });
        cards_[i]->setStage(texts_[i].card);
        cards_[i]->show();
        std::vector<StageCard*>& level = levels[texts_[i].level];
        level.push_back(cards_[i]);
        total = std::max(total, static_cast<int>(level.size()) * space::kCardWidth);
    }
    int top = 0;
    for (const auto& [number, level] : levels) {
        const int step = (total + space::kBetweenCards) / static_cast<int>(level.size());
        QRect place(0, top, step - space::kBetweenCards, 0);
        for (const StageCard* card : level)
            place.setHeight(std::max(place.height(), card->heightForWidth(place.width())));
        for (StageCard* card : level)
            card->setGeometry(std::exchange(place, place.translated(step, 0)));
        top += place.height() + kTraceGap;
    }
    widget()->resize(total, std::max(0, top - kTraceGap));
    widget()->update();
}

// QScrollArea filters the events of its widget.
bool TracePath::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == widget() && event->type() == QEvent::Paint) paintLinks();
    return QScrollArea::eventFilter(watched, event);
}

void TracePath::paintLinks() const
{
    QPainter painter(widget());
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setFont(theme_.label());
    for (std::size_t to = 0; to < texts_.size(); ++to) {
        for (const std::uint32_t from : texts_[to].inputs) {
            const QRectF above = cards_[from]->geometry();
            const QRectF below = cards_[to]->geometry();
            const double x = (above.width() < below.width() ? above : below).center().x();
            const auto within = [x](const QRectF& card) {
                return std::clamp(x, card.left() + kTraceGap, card.right() - kTraceGap);
            };
            const QPointF base(within(below), below.top() - space::kInCard);
            const QColor& ink =
                texts_[to].isReached ? theme_.tokens().accent : theme_.tokens().lineStrong;
            painter.setPen(QPen(ink, 2, texts_[to].isReached ? Qt::SolidLine : Qt::DotLine));
            painter.drawLine(QPointF(within(above), above.bottom()), base);
            QPainterPath head(base + QPointF(0, space::kInCard));
            head.lineTo(base + QPointF(space::kUnit + 1, 0));
            head.lineTo(base - QPointF(space::kUnit + 1, 0));
            painter.fillPath(head, ink);
            const std::uint32_t sender = texts_[from].partition;
            const std::uint32_t receiver = texts_[to].partition;
            if (sender == receiver || std::max(sender, receiver) == kNoPartition) continue;
            painter.setPen(theme_.tokens().textSoft);
            painter.drawText(base + QPointF(space::kBetweenCards, space::kUnit),
                             tr("from partition %1 to %2").arg(sender).arg(receiver));
        }
    }
}

}  // namespace foreshard::ui
