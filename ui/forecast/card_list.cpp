#include "ui/forecast/card_list.h"

#include "ui/theme/unit_wrap.h"
#include "ui/widgets/forecast_band.h"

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
        for (QGridLayout* grid : {rows_, comparison_}) {
            grid->setHorizontalSpacing(space::kBetweenCards);
            grid->setVerticalSpacing(space::kUnit / 2);
            column->addLayout(grid);
        }
        rows_->setColumnStretch(kColumns - 1, 1);
        column->addWidget(lines_);
        column->addWidget(footnote_);
    }

    void setCard(const ForecastCard& card)
    {
        title_->setText(card.title);
        state_->setText(card.state);
        const QString role = card.active ? QStringLiteral("accent") : QStringLiteral("soft");
        if (state_->property("role") != role) {
            state_->setProperty("role", role);
            state_->style()->polish(state_);
        }
        setRows(card.rows);
        setSides(card.sides);
        showUnlessEmpty(lines_, card.lines.join(u'\n'));
        showUnlessEmpty(footnote_, card.footnote);
    }

private:
    static constexpr int kColumns = 3;

    struct Side {
        QLabel* title = nullptr;
        ForecastBand* sketch = nullptr;
        QLabel* figure = nullptr;
        QLabel* details = nullptr;
    };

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
        }
    }

    void setSides(const std::vector<CardSide>& sides)
    {
        while (sides_.size() < sides.size()) {
            const auto column = static_cast<int>(sides_.size());
            const Side side{makeWrappedLabel(this, theme_.body()),
                            new ForecastBand{theme_, this, ForecastDetail::kSketch},
                            makeWrappedLabel(this, theme_.title()),
                            makeWrappedLabel(this, theme_.label(), "soft")};
            int row = 0;
            for (QWidget* part : std::initializer_list<QWidget*>{side.title, side.sketch,
                                                                 side.figure, side.details})
                comparison_->addWidget(part, row++, column);
            comparison_->setColumnStretch(column, 1);
            comparison_->setContentsMargins(0, space::kInCard, 0, space::kInCard);
            sides_.push_back(side);
        }
        for (std::size_t i = 0; i < sides_.size(); ++i) {
            CardSide side = i < sides.size() ? sides[i] : CardSide{};
            showUnlessEmpty(sides_[i].title, side.scene.title);
            showUnlessEmpty(sides_[i].figure, side.figure);
            showUnlessEmpty(sides_[i].details, side.details);
            sides_[i].sketch->setVisible(i < sides.size());
            sides_[i].sketch->setScene(std::move(side.scene));
        }
    }

    const Theme& theme_;
    QLabel* title_;
    QLabel* state_;
    QLabel* lines_;
    QLabel* footnote_;
    QGridLayout* rows_ = new QGridLayout;
    QGridLayout* comparison_ = new QGridLayout;
    std::vector<QLabel*> cells_;
    std::vector<Side> sides_;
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
