#pragma once
// The form that writes a view, and optionally its sink, over the tables of the editor.
#include "ui/theme/theme.h"
#include "ui/workbench/query_recipe.h"

#include <QDialog>

class QCheckBox;
class QComboBox;
class QFormLayout;
class QLabel;
class QLineEdit;

namespace foreshard::ui {

class SqlEditor;

class QueryForm final : public QDialog {
    Q_OBJECT

public:
    struct Scope {
        std::shared_ptr<const SqlService> sql;
        std::string declarations;
        std::vector<TableColumns> tables;  // at least one
        std::vector<std::string> takenNames;
    };
    QueryForm(const Theme& theme, Scope scope, QWidget* parent);

Q_SIGNALS:
    // The statements compile.
    void written(const QString& statements);

private:
    struct JoinFields {
        QComboBox* table = nullptr;
        QComboBox* sourceKey = nullptr;
        QComboBox* joinedKey = nullptr;
        QLineEdit* within = nullptr;
        QCheckBox* unmatched = nullptr;
    };
    struct SinkFields {
        QComboBox* kind = nullptr;
        QLineEdit* path = nullptr;
        QLineEdit* target = nullptr;
    };

    QComboBox* makeChoice(const QString& name, const QStringList& items);
    QLineEdit* makeLine(const QString& name, const QString& hint);
    QWidget* makeAddMenu(QLineEdit* list, const QString& title);
    void addRow(const QString& label, const QWidgetList& fields);
    void buildTables();
    void buildGrouping();
    void buildSink();
    void followTables();
    void followChange();
    QueryRecipe recipe() const;
    Result<QString> statements() const;
    void submit();

    Scope scope_;
    QFormLayout* form_;
    QComboBox* source_ = nullptr;
    JoinFields join_;
    QLineEdit* filter_ = nullptr;
    QLineEdit* groups_ = nullptr;
    QComboBox* window_ = nullptr;
    QLineEdit* size_ = nullptr;
    QLineEdit* slide_ = nullptr;
    QLineEdit* aggregates_ = nullptr;
    QLineEdit* view_ = nullptr;
    SinkFields sink_;
    SqlEditor* text_ = nullptr;
    QLabel* note_ = nullptr;
};

}  // namespace foreshard::ui
