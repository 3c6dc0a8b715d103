#include "ui/overview/alerts_panel.h"

#include "ui/models/event_feed_model.h"
#include "ui/widgets/figure_label.h"

#include <QToolButton>

#include <algorithm>

namespace foreshard::ui {

AlertsPanel::AlertsPanel(const EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : TitledPanel(theme, tr("Alerts"), parent),
      bridge_(bridge),
      theme_(theme),
      footnote_(makeFigureLabel(tr("Alert summary"), this))
{
    for (std::size_t i = 0; i < rows_.size(); ++i) {
        Row& row = rows_[i] = {makeFigureLabel(tr("Alert"), this), new QToolButton(this)};
        row.show->setText(tr("Show"));
        row.show->setProperty("role", QStringLiteral("link"));
        row.show->hide();
        connect(row.show, &QToolButton::clicked, this, [this, i] {
            if (i < shown_.size()) Q_EMIT jumpWanted(Target(shown_[i].target));
        });
        auto* line = new QHBoxLayout;
        line->addWidget(row.text, 1);
        line->addWidget(row.show);
        body().addLayout(line);
    }
    footnote_->setProperty("role", QStringLiteral("soft"));
    body().addWidget(footnote_);
    body().addStretch(1);
}

std::vector<Alert> AlertsPanel::urgent(const AlertWatch& alerts) const
{
    std::vector<Alert> all;
    if (bridge_.rewound()) {
        for (const HealthPart& part : healthOf(*bridge_.snapshot(), alerts.limits())) {
            if (part.wrong)
                all.push_back({.id = part.id,
                               .text = part.text,
                               .why = part.why,
                               .target = part.target,
                               .tone = part.tone});
        }
    } else if (bridge_.live()) {
        all = alerts.book().active();
        std::erase_if(all, [&alerts](const Alert& one) { return !one.isLoud(alerts.nowMs()); });
    }
    std::stable_sort(all.begin(), all.end(),
                     [](const Alert& a, const Alert& b) { return a.tone > b.tone; });
    return all;
}

QString AlertsPanel::footnote(const AlertWatch& alerts) const
{
    if (bridge_.linkState() == LinkState::kLost || !bridge_.live())
        return tr("Alerts are checked while connected to a running job.");
    if (shown_.size() > rows_.size())
        return tr("%1 more in the Alerts list below").arg(shown_.size() - rows_.size());
    if (!shown_.empty()) return shown_.size() == 1 ? shown_.front().why : QString();
    const std::size_t muted = bridge_.rewound() ? 0 : alerts.book().active().size();
    return muted == 0 ? tr("\u2713 No active alerts")
                      : tr("%1 acknowledged or silenced").arg(muted);
}

void AlertsPanel::refresh(const AlertWatch& alerts)
{
    shown_ = urgent(alerts);
    for (std::size_t i = 0; i < rows_.size(); ++i) {
        const Row& row = rows_[i];
        row.text->setVisible(i < shown_.size());
        row.show->setVisible(i < shown_.size());
        if (i >= shown_.size()) continue;
        const Alert& alert = shown_[i];
        const bool failed = alert.tone == HealthTone::kFailed;
        // The banner and the Alerts list have room for the whole text.
        const QString text = fontMetrics().elidedText(alert.text, Qt::ElideRight, 2 * width());
        row.text->setText((failed ? QStringLiteral("\u2715 ") : QStringLiteral("\u25B3 ")) + text);
        row.text->setToolTip(tipCell(text == alert.text ? alert.why : alert.text));
        const QColor& ink = failed ? theme_.tokens().failed : theme_.tokens().loadMedium;
        const QString style = QStringLiteral("QLabel { color: %1 }").arg(ink.name());
        if (row.text->styleSheet() != style) row.text->setStyleSheet(style);
        row.show->setAccessibleDescription(alert.text);
    }
    footnote_->setText(footnote(alerts));
}

}  // namespace foreshard::ui
