#include "ui/forecast/card_list.h"

#include "ui/theme/unit_wrap.h"

#include <QBoxLayout>
#include <QGridLayout>
#include <QLabel>
#include <QStyle>

namespace foreshard::ui {
namespace {

void showUnlessEmpty(QLabel* label, const QString& text)
{
    label->setText(keepUnits(text));
    label->setVisible(!text.isEmpty());
}

}  // namespace

QLabel* makeWrappedLabel(QWidget* parent, const QFont& font, const char* role)
{
    auto* label = new QLabel{parent};
    label->setTextFormat(Qt::PlainText);
    label->setWordWrap(true);
    label->setFont(font);
    label->setProperty("role", QString::fromLatin1(role));
    return label;
}

void setLabelRole(QLabel* label, const char* role)
{
    if (label->property("role") == QString::fromLatin1(role)) return;
    label->setProperty("role", QString::fromLatin1(role));
    label->style()->polish(label);
}

void colourFigure(QLabel* label, const char* measuredRole)
{
    setLabelRole(label, label->text().startsWith(kEstimateSign) ? "estimate" : measuredRole);
}

QWidget* makeFigureKey(const Theme& theme, QWidget* parent)
{
    auto* key = new QWidget{parent};
    auto* row = new QHBoxLayout{key};
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(space::kAroundPanel);
    for (const QString& text : {QObject::tr("Plain or solid: measured"),
                                estimateText(u' ' + QObject::tr("or dashed: estimated"))}) {
        QLabel* label = makeWrappedLabel(key, theme.label());
        label->setWordWrap(false);
        label->setText(text);
        colourFigure(label);
        row->addWidget(label);
    }
    row->addStretch(1);
    return key;
}

class CardList::CardWidget final : public QFrame {
public:
    CardWidget(const Theme& theme, QWidget* parent)
        : QFrame(parent),
          theme_(theme),
          title_(makeWrappedLabel(this, theme.title())),
          state_(makeWrappedLabel(this, theme.label())),
          lines_(makeWrappedLabel(this, theme.label())),
          footnote_(makeWrappedLabel(this, theme.label(), "soft"))
    {
        setProperty("role", QStringLiteral("panel"));
        QFont strong = theme.title();
        strong.setPointSizeF(theme.body().pointSizeF());
        title_->setFont(strong);
        state_->setWordWrap(false);
        auto* head = new QHBoxLayout;
        head->addWidget(title_, 1);
        head->addWidget(state_);
        auto* column = new QVBoxLayout{this};
        column->setContentsMargins(space::kBetweenCards, space::kInCard, space::kBetweenCards,
                                   space::kInCard);
        column->setSpacing(space::kUnit);
        column->addLayout(head);
        rows_->setHorizontalSpacing(space::kBetweenCards);
        rows_->setVerticalSpacing(space::kUnit / 2);
        column->addLayout(rows_);
        rows_->setColumnStretch(kColumns - 1, 1);
        column->addWidget(lines_);
        column->addWidget(footnote_);
    }

    void setCard(const ForecastCard& card)
    {
        title_->setText(card.title);
        state_->setText(card.state);
        setLabelRole(state_, card.active ? "accent" : "soft");
        setRows(card.rows);
        showUnlessEmpty(lines_, card.lines.join(u'\n'));
        showUnlessEmpty(footnote_, card.footnote);
    }

private:
    static constexpr int kColumns = 3;

    void setRows(const std::vector<QStringList>& rows)
    {
        while (cells_.size() < rows.size() * kColumns) {
            const auto index = static_cast<int>(cells_.size());
            cells_.push_back(
                makeWrappedLabel(this, theme_.label(), index % kColumns == 1 ? "" : "soft"));
            cells_.back()->setWordWrap(index % kColumns == kColumns - 1);
            rows_->addWidget(cells_.back(), index / kColumns, index % kColumns);
        }
        for (std::size_t i = 0; i < cells_.size(); ++i) {
            const QStringList row = i / kColumns < rows.size() ? rows[i / kColumns] : QStringList();
            showUnlessEmpty(cells_[i], row.value(static_cast<qsizetype>(i % kColumns)));
            colourFigure(cells_[i], i % kColumns == 1 ? "" : "soft");
        }
    }

    const Theme& theme_;
    QLabel* title_;
    QLabel* state_;
    QLabel* lines_;
    QLabel* footnote_;
    QGridLayout* rows_ = new QGridLayout;
    std::vector<QLabel*> cells_;
};

CardList::CardList(const Theme& theme, const QString& name, QWidget* parent)
    : QScrollArea(parent), theme_(theme), empty_(makeWrappedLabel(this, theme.body(), "soft"))
{
    setAccessibleName(name);
    setWidgetResizable(true);
    auto* content = new QWidget{this};
    column_ = new QVBoxLayout{content};
    column_->setContentsMargins(0, space::kInCard, 0, 0);
    column_->setSpacing(space::kInCard);
    empty_->setMargin(space::kInCard);
    column_->addWidget(empty_);
    column_->addStretch(1);
    setWidget(content);
}

void CardList::setCards(const std::vector<ForecastCard>& cards, const QString& emptyText)
{
    constexpr std::size_t kCardsMax = 32;
    showUnlessEmpty(empty_, cards.empty() ? emptyText : QString());
    while (cards_.size() < std::min(cards.size(), kCardsMax)) {
        cards_.push_back(new CardWidget{theme_, widget()});
        column_->insertWidget(column_->count() - 1, cards_.back());
    }
    for (std::size_t i = 0; i < cards_.size(); ++i) {
        if (i < cards.size()) cards_[i]->setCard(cards[i]);
        cards_[i]->setVisible(i < cards.size());
    }
}

}  // namespace foreshard::ui
