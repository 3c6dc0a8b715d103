#include "ui/window/status/status_panels.h"

#include "ui/models/event_feed_model.h"

#include <QLabel>
#include <QPushButton>
#include <QVBoxLayout>

namespace foreshard::ui {
namespace {

constexpr int kPageWidthMax = 380;

QString whereText(const EngineBridge& bridge, const QLabel* label, int widthMax)
{
    return label->fontMetrics().elidedText(bridge.linkDescription(), Qt::ElideMiddle, widthMax);
}

QLabel* plainLabel(QWidget* parent, const QString& role = {})
{
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    if (!role.isEmpty()) label->setProperty("role", role);
    return label;
}

}  // namespace

StatusEmptyPage::StatusEmptyPage(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme)
{
    auto* column = new QVBoxLayout(this);
    column->addStretch(2);
    title_ = plainLabel(this);
    title_->setAlignment(Qt::AlignCenter);
    text_ = plainLabel(this, QStringLiteral("soft"));
    text_->setAlignment(Qt::AlignCenter);
    text_->setWordWrap(true);
    column->addWidget(title_);
    column->addSpacing(space::kInCard);
    column->addWidget(text_);
    column->addSpacing(space::kAroundPanel);
    remedy_ = new QPushButton(this);
    remedy_->setProperty("role", QStringLiteral("primary"));
    connect(remedy_, &QPushButton::clicked, this, &StatusEmptyPage::remedyRequested);
    column->addWidget(remedy_, 0, Qt::AlignHCenter);
    column->addStretch(3);
    applyTheme();
    refresh();
}

void StatusEmptyPage::applyTheme() { title_->setFont(theme_.title()); }

void StatusEmptyPage::explain(Explanation explanation)
{
    explanation_ = std::move(explanation);
    refresh();
}

void StatusEmptyPage::refresh()
{
    const QString where = whereText(bridge_, text_, kPageWidthMax);
    text_->setToolTip(tipCell(bridge_.linkDescription()));
    remedy_->setText(explanation_.remedy);
    remedy_->setVisible(!explanation_.remedy.isEmpty());
    if (isExplained()) {
        title_->setText(explanation_.title);
        text_->setText(explanation_.text);
    } else if (bridge_.linkState() == LinkState::kLost) {
        title_->setText(tr("No engine is responding"));
        text_->setText(
            tr("%1\nCheck that the engine is running and reachable; the console keeps retrying.")
                .arg(where));
    } else {
        title_->setText(tr("Waiting for the first data"));
        text_->setText(tr("From %1. The job appears here once it responds.").arg(where));
    }
}

}  // namespace foreshard::ui
