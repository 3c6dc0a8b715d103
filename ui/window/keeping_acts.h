#pragma once
// What somebody keeps of what the window shows: notes on the line of time, pictures and tables of
// pages, reports of what happened; and from where on he wants to be alerted. Qt thread only; all
// that it is given outlives it.
#include "ui/bridge/health/alert_watch.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/notes.h"

#include <QObject>

#include <functional>
#include <vector>

class QLineEdit;

namespace foreshard::ui {

class StatusMessageBar;
class TimeStrip;

class KeepingActs final : public QObject {
    Q_OBJECT

public:
    struct Parts {
        QWidget& window;
        EngineBridge& bridge;
        AlertWatch& alerts;
        StatusMessageBar& messages;
        TimeStrip& time;
        std::function<QWidget*()> page;  // the one that is seen
        QString name = {};               // of the job or cluster
    };
    // `persists`: notes and limits are kept between starts.
    KeepingActs(Parts parts, bool persists);

    const std::vector<Note>& notes() const { return notes_; }
    void addNote(const QString& text);  // at the moment that is shown
    // As savePage(); says in the window what came of it.
    void savePageAs(const QString& path);
    // All that the console remembers, for another one to open.
    void saveRecording(const QString& path);
    // What the console does not remember of `range` is read from the data directory, aside.
    void saveReport(const QString& path, WallRange range);

public Q_SLOTS:
    void askForNote();
    void askWhereToSave();
    void askForReport();
    void askWhereToRecord();
    void askWhereToBundle();
    void askForLimits();

private:
    void loadNotes();
    void writeReport(const QString& path, WallRange range, const KeptHistory& kept);
    void tell(const Status& status, const QString& path);
    void notify(const Alert& alert);

    Parts parts_;
    bool persists_;
    std::vector<Note> notes_;
    std::string notesOf_;  // the data directory
    QLineEdit* field_ = nullptr;
};

}  // namespace foreshard::ui
