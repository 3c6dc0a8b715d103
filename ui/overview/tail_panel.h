#pragma once
// TailPanel lists recent records. Its rows stand still while the pointer is over them.
#include "ui/overview/tail_table.h"
#include "ui/overview/titled_panel.h"

class QLabel;
class QTableView;

namespace foreshard::ui {

class TextRowsModel;

class TailPanel final : public TitledPanel {
    Q_OBJECT

public:
    TailPanel(const Theme& theme, const QString& title, QWidget* parent);

    // `whyEmpty` replaces a table without rows.
    void showRows(TailTable table, const QString& whyEmpty);

private:
    void copyRow() const;

    QStringList headers_;
    TextRowsModel* model_ = nullptr;
    QTableView* table_ = nullptr;
    QLabel* empty_ = nullptr;
    QLabel* note_ = nullptr;
};

}  // namespace foreshard::ui
