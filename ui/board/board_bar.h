#pragma once
// The line over the board: what the cards show, how dense, in which order, and a filter.
#include "ui/board/board_choice.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QComboBox;
class QLabel;
class QLineEdit;

namespace foreshard::ui {

class BoardBar final : public QWidget {
    Q_OBJECT

public:
    explicit BoardBar(const Theme& theme, QWidget* parent = nullptr);

    BoardChoice choice() const;
    // What the sparklines go up to, and how many shards the filter leaves.
    void setScale(const QString& scale);
    void setCount(std::size_t shown, std::size_t all);
    // By number. Without any, the choice of a stage is hidden.
    void setStages(const QStringList& names);
    void focusFilter();

Q_SIGNALS:
    void choiceChanged();
    void left();  // Esc or Enter in the filter

protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    QComboBox* metric_;
    QComboBox* order_;
    QComboBox* density_;
    QComboBox* stage_;
    QStringList stageNames_;
    QLineEdit* filter_;
    QLabel* count_;
    QLabel* scale_;
};

}  // namespace foreshard::ui
