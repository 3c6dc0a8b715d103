#include "ui/forecast/outlook_list.h"

#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/forecast/card_list.h"
#include "ui/theme/formatting.h"

#include <QLabel>
#include <QPainter>
#include <QVBoxLayout>

namespace foreshard::ui {

class OutlookList::Chart final : public QWidget {
public:
    Chart(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
    {
        setFixedHeight(4 * space::kRowHeight);
    }

    void setOutlook(const Outlook& outlook)
    {
        outlook_ = outlook;
        setAccessibleName(engineText(outlook.text));
        setVisible(outlook.curve.size() > 1
                   && outlook.curve.back().wallMs > outlook.curve.front().wallMs);
        update();
    }

protected:
    void paintEvent(QPaintEvent*) override
    {
        const Tokens& tokens = theme_.tokens();
        const std::vector<OutlookPoint>& curve = outlook_.curve;
        const int label = QFontMetrics(theme_.label()).height();
        const QRectF plot = QRectF(rect()).adjusted(1, label, -1, -label);
        double top = std::max(outlook_.limit, 1e-6F);
        for (const OutlookPoint& point : curve)
            top = std::max<double>({top, point.measured, point.high});
        const auto spanMs = static_cast<double>(curve.back().wallMs - curve.front().wallMs);
        const auto yOf = [&](double value) { return plot.bottom() - plot.height() * value / top; };
        const auto lineOf = [&](float OutlookPoint::*value) {
            QPolygonF line;
            for (const OutlookPoint& point : curve) {
                const double share = static_cast<double>(point.wallMs - curve[0].wallMs) / spanMs;
                if (point.*value >= 0)
                    line << QPointF(plot.left() + plot.width() * share, yOf(point.*value));
            }
            return line;
        };
        QPainter painter(this);
        painter.setRenderHint(QPainter::Antialiasing);
        QPolygonF band = lineOf(&OutlookPoint::high);
        std::ranges::reverse(band);
        painter.setPen(Qt::NoPen);
        painter.setBrush(tokens.band);
        painter.drawPolygon(band << lineOf(&OutlookPoint::low));
        painter.setPen(tokens.lineStrong);
        painter.drawLine(plot.bottomLeft(), plot.bottomRight());
        painter.setPen(tokens.failed);
        if (const double y = yOf(outlook_.limit); outlook_.limit >= 0)
            painter.drawLine(QPointF(plot.left(), y), QPointF(plot.right(), y));
        painter.setPen(QPen(tokens.predicted, 2, Qt::DashLine));
        painter.drawPolyline(lineOf(&OutlookPoint::expected));
        painter.setPen(QPen(tokens.actual, 2));
        painter.drawPolyline(lineOf(&OutlookPoint::measured));
        painter.setFont(theme_.label());
        painter.setPen(tokens.textSoft);
        const QString highest = top < 100 ? formatRatio(top) : formatNumber(std::round(top));
        painter.drawText(rect(), Qt::AlignTop, highest + u' ' + engineText(outlook_.unit));
        painter.drawText(rect(), Qt::AlignBottom, localClockText(curve.front().wallMs).left(5));
        painter.drawText(rect(), Qt::AlignBottom | Qt::AlignRight,
                         localClockText(curve.back().wallMs).left(5));
    }

private:
    const Theme& theme_;
    Outlook outlook_;
};

OutlookList::OutlookList(const Theme& theme, QWidget* parent)
    : QScrollArea(parent), theme_(theme), empty_(makeWrappedLabel(this, theme.label(), "soft"))
{
    setAccessibleName(tr("Warnings"));
    setWidgetResizable(true);
    setFrameShape(QFrame::NoFrame);
    setWidget(new QWidget(this));
    column_ = new QVBoxLayout(widget());
    empty_->setText(tr("Warnings need a connection to a running job of this version."));
    column_->addWidget(empty_);
    column_->addStretch(1);
}

void OutlookList::setOutlooks(std::vector<Outlook> outlooks)
{
    std::ranges::stable_sort(outlooks, std::greater(), [](const Outlook& one) {
        return std::pair(one.warns, one.atMs != 0);
    });
    while (rows_.size() < outlooks.size()) {
        const Row& row = rows_.emplace_back(
            Row{makeWrappedLabel(widget(), theme_.body()), new Chart(theme_, widget()),
                makeWrappedLabel(widget(), theme_.label(), "soft")});
        row.accuracy->setContentsMargins(0, 0, 0, space::kBetweenCards);
        for (QWidget* part : std::initializer_list<QWidget*>{row.text, row.chart, row.accuracy})
            column_->insertWidget(column_->count() - 1, part);
    }
    empty_->setVisible(outlooks.empty());
    const auto sentence = [](const std::string& text) {
        const QString shown = engineText(text);
        return shown.left(1).toUpper() + shown.mid(1);
    };
    outlooks.resize(rows_.size());
    for (std::size_t i = 0; i < rows_.size(); ++i) {
        const Outlook& one = outlooks[i];
        QString text = sentence(one.text);
        if (one.atMs != 0) text = tr("%1, at %2").arg(text, localClockText(one.atMs).left(5));
        rows_[i].text->setText(one.warns ? QStringLiteral("\u25B3 ") + text : text);
        setLabelRole(rows_[i].text, one.warns ? "high" : "");
        rows_[i].chart->setOutlook(one);
        rows_[i].accuracy->setText(sentence(one.accuracy));
        for (QLabel* label : {rows_[i].text, rows_[i].accuracy})
            label->setVisible(!one.code.empty());
    }
}

}  // namespace foreshard::ui
