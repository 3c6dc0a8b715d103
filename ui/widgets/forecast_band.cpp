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

QSize ForecastBand::sizeHint() const { return {240, 180}; }

void ForecastBand::setScene(ForecastScene scene)
{
    scene_ = std::move(scene);
    std::erase_if(scene_.marks,
                  [this](const ForecastMark& mark) { return !scene_.range.has(mark.atMs); });
    std::ranges::stable_sort(scene_.marks, {}, &ForecastMark::kind);
    const auto text = [this](Ppm value) {
        return scene_.ratePerValue > 0 ? sceneValueText(scene_, value) : formatPercent(value);
    };
    setAccessibleName(scene_.title);
    setAccessibleDescription(scene_.future.empty() ? scene_.emptyText
                                                   : tr("forecast %1, actual %2")
                                                         .arg(text(scene_.future.back().p50),
                                                              text(scene_.future.front().p50)));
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
                     .arg(estimateText(sceneValueText(scene_, point.p50)),
                          sceneValueText(scene_, point.p10), sceneValueText(scene_, point.p90));
    } else if (!scene_.earlier.empty() && atMs >= scene_.earlier.front().wallMs) {
        const QString value = sceneValueText(scene_, futureAt(scene_.earlier, atMs).p50);
        lines << QStringLiteral("%1: %2").arg(tr("Forecast"), estimateText(value));
    }
    for (const auto& [name, line] : {std::pair{tr("Actual"), &scene_.actual},
                                     {tr("Capacity"), &scene_.capacity},
                                     {tr("Planned"), &scene_.planned},
                                     {tr("Reactive scaling"), &scene_.reactive}}) {
        const Ppm value = sceneValueAt(*line, atMs);
        if (value < 0) continue;
        const QString text = sceneValueText(scene_, value);
        const bool isMeasured = line == &scene_.actual || line == &scene_.capacity;
        lines << QStringLiteral("%1: %2").arg(name, isMeasured ? text : estimateText(text));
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
