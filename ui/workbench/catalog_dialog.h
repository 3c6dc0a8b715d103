#pragma once
// Asks for a file or a server, and closes once that has been tested and added to the catalog.
#include "ui/workbench/sql_service.h"

#include <QDialog>

class QFormLayout;
class QLabel;

namespace foreshard::ui {

class CatalogDialog final : public QDialog {
    Q_OBJECT

public:
    CatalogDialog(std::shared_ptr<const SqlService> sql, bool forServer, QWidget* parent);

Q_SIGNALS:
    void added(const foreshard::ui::CatalogEntry& entry);

private:
    void buildFileFields(QFormLayout& form);
    void buildServerFields(QFormLayout& form);
    void submit();

    std::shared_ptr<const SqlService> sql_;
    std::function<QString()> address_;  // empty until a path or server is entered
    QLabel* note_ = nullptr;
    QPushButton* add_ = nullptr;
};

}  // namespace foreshard::ui
