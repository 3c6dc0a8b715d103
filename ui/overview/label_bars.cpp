#include "ui/overview/label_bars.h"

#include "ui/theme/formatting.h"

#include <QPainter>

#include <algorithm>

namespace foreshard::ui {

LabelBars::LabelBars(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setAccessibleName(tr("Highest values"));
}

void LabelBars::setBars(const std::vector<std::string>& labels, const ResultSeries& series)
{
    bars_.clear();
    for (std::size_t i = 0; i < labels.size(); ++i)
        if (series.bars[i]) bars_.emplace_back(*series.bars[i], plainText(labels[i]));
    std::ranges::stable_sort(bars_, std::greater<>(), [](const auto& bar) { return bar.first; });
    if (!bars_.empty())
        setAccessibleDescription(bars_.front().second + QStringLiteral(": ")
                                 + formatNumber(bars_.front().first));
    update();
}

void LabelBars::paintEvent(QPaintEvent* /*event*/)
{
    QPainter painter(this);
    painter.setFont(theme_.label());
    painter.setPen(theme_.tokens().text);
    const QFontMetrics metrics = painter.fontMetrics();
    const int step = metrics.height() + space::kUnit;
    const auto shown =
        std::span(bars_).first(std::min(bars_.size(), static_cast<std::size_t>(height() / step)));
    if (shown.empty()) return;
    int labelWidth = 0;
    int valueWidth = 0;
    for (const auto& [value, label] : shown) {
        labelWidth = std::clamp(metrics.horizontalAdvance(label) + 1, labelWidth, width() / 3);
        valueWidth = std::max(valueWidth, metrics.horizontalAdvance(formatNumber(value)));
    }
    const int left = labelWidth + valueWidth + 2 * space::kBetweenCards;
    const double least = std::min(0.0, shown.back().first) / 2;
    const double span = std::max(0.0, shown.front().first) / 2 - least;  // halves cannot overflow
    const auto xOf = [&](double value) {
        return left + (span > 0 ? (value / 2 - least) / span * (width() - left) : 0);
    };
    QRect line(0, 0, left - space::kBetweenCards, metrics.height());
    for (const auto& [value, label] : shown) {
        painter.drawText(line, Qt::AlignLeft,
                         metrics.elidedText(label, Qt::ElideRight, labelWidth));
        painter.drawText(line, Qt::AlignRight, formatNumber(value));
        painter.fillRect(QRectF(xOf(0), line.y(), xOf(value) - xOf(0), line.height()).normalized(),
                         theme_.tokens().actual);
        line.translate(0, step);
    }
}

}  // namespace foreshard::ui
