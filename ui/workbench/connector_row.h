#pragma once
// The fields of one source or sink, with the result of its connection test.
#include "ui/start/form_parts.h"
#include "ui/workbench/connector_address.h"

#include <QWidget>

class QComboBox;
class QHBoxLayout;

namespace foreshard::ui {

class ConnectorRow final : public QWidget {
    Q_OBJECT

public:
    // The first row of a role offers to add another; the others can be removed.
    ConnectorRow(ConnectorRole role, const QString& uri, bool first, QWidget* parent);

    ConnectorAddress address() const;
    // As it was given, unless a field has changed.
    std::string uri() const;
    bool isOnDisk() const { return kind().onDisk; }
    // Each of several sources needs a name.
    void requireName(const QString& suggestion);
    void showOutcome(const QString& text, bool failed = false)
    {
        showNote(*outcome_, text, failed);
    }

Q_SIGNALS:
    void changed();  // when a field is left, not for each key
    void testRequested();
    void addOrRemoveRequested();

private:
    ConnectorKind kind() const;
    QLineEdit* addField(const QString& name, const QString& text, int stretch);
    void showKind();
    void commit();
    void browse();

    ConnectorRole role_;
    QString given_;
    ConnectorAddress committed_;
    QHBoxLayout* row_;
    QComboBox* kind_;
    QLineEdit* name_ = nullptr;
    QLineEdit* place_ = nullptr;
    QPushButton* browse_ = nullptr;
    QLineEdit* target_ = nullptr;
    QLineEdit* user_ = nullptr;
    QLineEdit* password_ = nullptr;
    QLineEdit* options_ = nullptr;
    QPushButton* test_ = nullptr;
    QLabel* outcome_ = nullptr;
};

}  // namespace foreshard::ui
