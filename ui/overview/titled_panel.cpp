#include "ui/overview/titled_panel.h"

#include <QLabel>

namespace foreshard::ui {

TitledPanel::TitledPanel(const Theme& theme, const QString& title, QWidget* parent)
    : QFrame(parent), body_(new QVBoxLayout(this)), corner_(new QHBoxLayout)
{
    setProperty("role", QStringLiteral("panel"));
    setAccessibleName(title);
    // Panels share a row by their stretch factors, whatever their texts are.
    setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    auto* heading = new QLabel(title, this);
    heading->setFont(theme.title());
    connect(&theme, &Theme::changed, heading,
            [heading, &theme] { heading->setFont(theme.title()); });
    corner_->addWidget(heading, 1);
    body_->setContentsMargins(space::kBetweenCards, space::kInCard, space::kBetweenCards,
                              space::kInCard);
    body_->setSpacing(space::kUnit);
    body_->addLayout(corner_);
}

}  // namespace foreshard::ui
