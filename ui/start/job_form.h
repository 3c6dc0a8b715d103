#pragma once
// What is to be done with a file, asked in the order in which it happens to a row. It offers
// examples and shows a fault at its place, but does not know what is right.
#include "ui/bridge/stream_preview.h"
#include "ui/start/job_examples.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <functional>
#include <map>
#include <optional>

class QComboBox;
class QFormLayout;
class QLabel;
class QLineEdit;
class QPlainTextEdit;
class QVBoxLayout;

namespace foreshard::ui {

class JobForm final : public QWidget {
    Q_OBJECT

public:
    JobForm(const Theme& theme, const StreamPreview& preview, QWidget* parent);

    JobWords words() const;
    void setWords(const JobWords& words);
    // Scripts, plug-ins, joins and several operators are written as text.
    bool isCustom() const;
    // Gives the label that says it; null without one.
    QWidget* showFault(const std::optional<JobFault>& fault);
    void setParameter(const char* name, const QString& value);

Q_SIGNALS:
    void changed();

private:
    void addPart(JobPart part, const QString& title, QWidget* input, QWidget* examples = nullptr);
    QWidget* makeExamples(QStringList FieldExamples::*which,
                          const std::function<void(const QString&)>& take);
    QComboBox* makeChoice(const QStringList& offers, const QString& first);
    void buildExpressions(const Theme& theme);
    void buildOperator(const QStringList& fields);
    void followKind();
    void setOperation(const QString& text);
    QString operation() const;

    std::vector<FieldExamples> examples_;
    QVBoxLayout* column_;
    QPlainTextEdit* lets_ = nullptr;
    QLineEdit* where_ = nullptr;
    QComboBox* key_ = nullptr;
    QComboBox* time_ = nullptr;
    QLineEdit* aggregates_ = nullptr;
    QComboBox* kind_ = nullptr;
    QPlainTextEdit* custom_ = nullptr;
    // From setWords(): their order is kept, and so are those that have no field.
    QStringList givenParameters_;
    QFormLayout* parameterRows_ = nullptr;
    std::map<QString, QComboBox*> parameters_;
    std::map<JobPart, QLabel*> faults_;
};

}  // namespace foreshard::ui
