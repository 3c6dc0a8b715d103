#pragma once
// The sources and processing of a job that flags define. The job stays in that form, because the
// equivalent SQL would have to reprocess its input.
#include "ui/workbench/sql_service.h"

#include <QScrollArea>

class QLineEdit;
class QPlainTextEdit;

namespace foreshard::ui {

class ConnectorList;

class FlagPanel final : public QScrollArea {
    Q_OBJECT

public:
    FlagPanel(const std::shared_ptr<const SqlService>& sql, QWidget* parent);

    void load(JobDraft job);
    // Changes only what the user has changed.
    void applyTo(JobDraft& job) const;
    // Of the first operator, such as "lateness".
    void setOperatorOption(const QString& name, const QString& value);

Q_SIGNALS:
    void changed();

private:
    ConnectorList* sources_;
    QList<QLineEdit*> lines_;
    QPlainTextEdit* operators_ = nullptr;
    QPlainTextEdit* lets_ = nullptr;
    QPlainTextEdit* dialect_ = nullptr;
};

}  // namespace foreshard::ui
