#pragma once
// A file that becomes a stream: what is done with its rows and how fast it is read, beside what
// that makes of the first ones, and the command that does the same.
#include "ui/bridge/saved_clusters.h"
#include "ui/bridge/stream_preview.h"
#include "ui/theme/theme.h"

#include <QDialog>
#include <QTimer>

class QComboBox;
class QLabel;
class QPlainTextEdit;
class QScrollArea;
class QTableView;

namespace foreshard::ui {

class DialectPanel;
class JobForm;
class TextRowsModel;

class StreamDialog final : public QDialog {
    Q_OBJECT

public:
    StreamDialog(const Theme& theme, StreamPreview preview, QWidget* parent = nullptr);

    // After accept().
    StreamWords words() const;

private:
    struct Sheet {
        QLabel* words = nullptr;
        TextRowsModel* model = nullptr;
        QTableView* table = nullptr;
    };

    QWidget* buildSheet(Sheet& sheet, const QString& title, QWidget* act = nullptr);
    QLayout* buildEnd();
    void buildForm();
    bool readAgain();
    void followWords();
    void tryOut();
    void showTrial(const StreamTrial& trial);
    void showRows(const StreamTrial& trial);

    const Theme& theme_;
    StreamPreview preview_;
    DialectPanel* dialect_ = nullptr;  // null: the file cannot be read again
    bool dialectChanged_ = false;      // since `preview_` was made
    JobForm* form_ = nullptr;
    QScrollArea* formArea_ = nullptr;
    Sheet rows_;
    Sheet results_;
    QPushButton* wait_ = nullptr;
    QString lateness_;  // that would take all of the first rows
    QComboBox* rate_ = nullptr;
    QPlainTextEdit* command_ = nullptr;
    QPushButton* start_ = nullptr;
    QTimer typing_;
    bool trying_ = false;  // one at a time
};

}  // namespace foreshard::ui
