#pragma once
// CardList shows ForecastCards in a scrolling column. Texts wrap and are never cut.
#include "ui/forecast/forecast_cards.h"
#include "ui/theme/theme.h"

#include <QScrollArea>

class QLabel;
class QVBoxLayout;

namespace foreshard::ui {

// A plain-text label that wraps. `role` is one of the style sheet's.
QLabel* makeWrappedLabel(QWidget* parent, const QFont& font, const char* role = "");
void setLabelRole(QLabel* label, const char* role);
// Gives a label that shows an estimate the colour of forecasts.
void colourFigure(QLabel* label, const char* measuredRole = "");
// Explains how measured and estimated figures differ.
QWidget* makeFigureKey(const Theme& theme, QWidget* parent);

class CardList final : public QScrollArea {
public:
    CardList(const Theme& theme, const QString& name, QWidget* parent);

    void setCards(const std::vector<ForecastCard>& cards, const QString& emptyText);

private:
    class CardWidget;

    const Theme& theme_;
    QVBoxLayout* column_ = nullptr;
    QLabel* empty_;
    std::vector<CardWidget*> cards_;
};

}  // namespace foreshard::ui
