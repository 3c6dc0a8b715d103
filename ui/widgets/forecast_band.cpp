#include "ui/widgets/forecast_band.h"

#include "ui/theme/formatting.h"

#include <QHelpEvent>
#include <QPainter>
#include <QTextDocument>
#include <QToolTip>

#include <algorithm>

namespace foreshard::ui {

ForecastBand::ForecastBand(const Theme& theme, QWidget* parent, ForecastDetail detail)
    : QWidget(parent), theme_(theme), detail_(detail)
{
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
}

QSize ForecastBand::sizeHint() const
{
    return detail_ == ForecastDetail::kSketch ? QSize(80, 116) : QSize(240, 180);
}

void ForecastBand::setScene(ForecastScene scene)
{
    scene_ = std::move(scene);
    std::erase_if(scene_.marks,
                  [this](const ForecastMark& mark) { return !scene_.range.has(mark.atMs); });
    std::ranges::stable_sort(scene_.marks, {}, &ForecastMark::kind);
    setAccessibleName(scene_.title);
    setAccessibleDescription(scene_.future.empty()
                                 ? scene_.emptyText
                                 : tr("forecast %1, actual %2")
                                       .arg(formatPercent(scene_.future.back().p50),
                                            formatPercent(scene_.future.front().p50)));
    update();
}

QString ForecastBand::textAt(int x) const
{
    constexpr qsizetype kLinesMax = 12;
    const ForecastPainter layout = chart();
    const std::int64_t atMs = layout.timeAt(x);
    if (!scene_.emptyText.isEmpty() || !scene_.range.has(atMs)) return {};
    QStringList lines{formatTime(atMs).left(8) + QStringLiteral(" UTC")};
    if (!scene_.future.empty() && atMs > scene_.future.front().wallMs) {
        const FuturePoint point = futureAt(scene_.future, atMs);
        lines << tr("Forecast: %1 (%2 to %3)")
                     .arg(nodeLoadText(point.p50), nodeLoadText(point.p10),
                          nodeLoadText(point.p90));
    }
    for (const auto& [name, line] : {std::pair{tr("Actual"), &scene_.actual},
                                     {tr("Capacity"), &scene_.capacity},
                                     {tr("Planned"), &scene_.planned},
                                     {tr("Capacity without prediction"), &scene_.reactive}}) {
        if (const Ppm value = sceneValueAt(*line, atMs); value >= 0)
            lines << QStringLiteral("%1: %2").arg(name, nodeLoadText(value));
    }
    for (const ForecastMark& mark : scene_.marks)
        if (std::abs(layout.xOf(mark.atMs) - x) <= space::kInCard) lines << mark.text;
    return lines.mid(0, kLinesMax).join(u'\n');
}

bool ForecastBand::event(QEvent* event)
{
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const QString text = textAt(help->x());
    QToolTip::showText(help->globalPos(), text.isEmpty() ? text : Qt::convertFromPlainText(text),
                       this);
    return true;
}

void ForecastBand::mouseReleaseEvent(QMouseEvent* event)
{
    const ForecastPainter layout = chart();
    if (event->button() == Qt::LeftButton && scene_.emptyText.isEmpty()
        && layout.plot().contains(event->position()))
        Q_EMIT timeClicked(layout.timeAt(event->position().x()));
}

void ForecastBand::paintEvent(QPaintEvent*)
{
    QPainter painter(this);
    chart().paint(painter);
}

}  // namespace foreshard::ui
