#pragma once
// A job's format and processing, beside what they make of the source's first rows.
#include "ui/start/job_service.h"
#include "ui/theme/theme.h"

#include <QTimer>
#include <QWidget>

class QLabel;
class QPushButton;
class QScrollArea;
class QTableView;
class QVBoxLayout;

namespace foreshard::ui {

class DialectPanel;
class JobForm;
class TextRowsModel;

class JobPreview final : public QWidget {
    Q_OBJECT

public:
    // The key and the event time are guessed only if `draft` has no key.
    JobPreview(const Theme& theme, const JobDraft& draft, QWidget* parent);

    // A sample without fields gives the format alone.
    void setSample(StreamPreview sample, bool ofFile);
    JobWords words() const;
    FileForm fileForm() const;
    // False from a change until the job has run on a file's sample without an error.
    bool ready() const { return ready_; }
    bool hasLateRows() const { return late_; }

Q_SIGNALS:
    void changed();
    void tried();

private:
    struct Sheet {
        QLabel* words = nullptr;
        TextRowsModel* model = nullptr;
        QTableView* table = nullptr;
    };

    QWidget* buildSheet(Sheet& sheet, const QString& title, QWidget* act = nullptr);
    void buildForm(JobWords words);
    bool readAgain();
    void followWords();
    void tryOut();
    void showTrial(const StreamTrial& trial);
    void showRows(const StreamTrial& trial);

    const Theme& theme_;
    StreamPreview preview_;
    bool ofFile_ = true;
    std::optional<JobWords> guessed_;  // nothing: the job came with its own words
    QVBoxLayout* column_;
    DialectPanel* dialect_ = nullptr;
    bool dialectChanged_ = false;  // since `preview_` was made
    JobForm* form_ = nullptr;
    QScrollArea* formArea_;
    Sheet rows_;
    Sheet results_;
    QPushButton* wait_;
    QString lateness_;  // that would take all of the rows seen
    QTimer typing_;
    std::uint64_t changes_ = 0;
    bool trying_ = false;  // one at a time
    bool ready_ = true;
    bool late_ = false;
};

}  // namespace foreshard::ui
