#include "ui/window/keeping_acts.h"

#include "engine/common/base/error_catalog.h"
#include "ui/bridge/console_settings.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"
#include "ui/views/results_view.h"
#include "ui/views/save_page.h"
#include "ui/window/status/desktop_notice.h"
#include "ui/window/incident_report.h"
#include "ui/window/limits_dialog.h"
#include "ui/window/report_dialog.h"
#include "ui/window/status/status_message_bar.h"
#include "ui/window/time_strip.h"

#include <QApplication>
#include <QDir>
#include <QFileDialog>
#include <QFileInfo>
#include <QKeyEvent>
#include <QLineEdit>
#include <QSaveFile>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kNoteLengthMax = 200;
constexpr int kFieldWidth = 420;

// Leaves with Esc, also while the window has another use for that key.
class NoteField final : public QLineEdit {
public:
    using QLineEdit::QLineEdit;

protected:
    bool event(QEvent* event) override
    {
        const bool key =
            event->type() == QEvent::ShortcutOverride || event->type() == QEvent::KeyPress;
        if (!key || static_cast<QKeyEvent*>(event)->key() != Qt::Key_Escape)
            return QLineEdit::event(event);
        if (event->type() == QEvent::KeyPress) hide();
        event->accept();
        return true;
    }
};

}  // namespace

KeepingActs::KeepingActs(Parts parts, bool persists)
    : QObject(&parts.window), parts_(std::move(parts)), persists_(persists)
{
    field_ = new NoteField(&parts_.window);
    field_->setPlaceholderText(tr("Type a note; Enter saves it"));
    field_->setAccessibleName(tr("Note for the displayed moment"));
    field_->setMaxLength(kNoteLengthMax);
    field_->hide();
    connect(field_, &QLineEdit::returnPressed, this, [this] {
        addNote(field_->text());
        field_->hide();
        parts_.time.setFocus();
    });
    if (persists_) parts_.alerts.setLimits(savedLimits());
    connect(&parts_.bridge, &EngineBridge::snapshotChanged, this, &KeepingActs::loadNotes);
    connect(&parts_.alerts, &AlertWatch::raised, this, &KeepingActs::notify);
}

// Those of the cluster that is seen, once it is known which one that is.
void KeepingActs::loadNotes()
{
    const std::string& directory = parts_.bridge.snapshot()->dataDirectory;
    if (!persists_ || directory.empty() || directory == notesOf_) return;
    notesOf_ = directory;
    notes_ = savedNotes(directory);
    parts_.time.setNotes(notes_);
}

void KeepingActs::addNote(const QString& text)
{
    const QString words = plainText(text.toStdString(), kNoteLengthMax).simplified();
    if (words.isEmpty() || !parts_.bridge.snapshot()) return;
    notes_.push_back({parts_.bridge.snapshot()->wallMs, words});
    if (notes_.size() > kNotesMax) notes_.erase(notes_.begin());
    std::stable_sort(notes_.begin(), notes_.end(),
                     [](const Note& a, const Note& b) { return a.wallMs < b.wallMs; });
    parts_.time.setNotes(notes_);
    if (persists_ && !notesOf_.empty()) saveNotes(notesOf_, notes_);
}

void KeepingActs::askForNote()
{
    if (!parts_.bridge.snapshot()) return;
    const QPoint top = parts_.time.mapTo(&parts_.window, QPoint(space::kAroundPanel, 0));
    field_->setGeometry(top.x(), top.y() - space::kRowHeight - 2 * space::kInCard, kFieldWidth,
                        space::kRowHeight + space::kInCard);
    field_->clear();
    field_->show();
    field_->raise();
    field_->setFocus();
}

void KeepingActs::tell(const Status& status, const QString& path)
{
    if (status.ok())
        return parts_.messages.showNews(tr("Saved to %1").arg(QFileInfo(path).fileName()));
    const QString message = errorText(status.error());
    parts_.messages.showError(message, message + u'\n' + errorDetails(status.error()));
}

void KeepingActs::savePageAs(const QString& path)
{
    const auto* const results = qobject_cast<const ResultsView*>(parts_.page());
    const auto& exportResults = parts_.bridge.insight().exportResults;
    if (results == nullptr || !exportResults || !path.endsWith(u".csv", Qt::CaseInsensitive))
        return tell(savePage(*parts_.page(), path), path);
    workAside(
        this, exportResults(results->question(), path.toStdString()),
        [this, path](const Result<std::size_t>& rows) {
            if (!rows.ok()) return tell(rows.error(), path);
            parts_.messages.showNews(
                tr("Saved to %1 (rows: %2)").arg(QFileInfo(path).fileName(), formatOffset(*rows)));
        });
}

void KeepingActs::saveReport(const QString& path, WallRange range)
{
    if (!parts_.bridge.newest()) return;
    if (!parts_.bridge.insight().kept) return writeReport(path, range, {});
    workAside(this, parts_.bridge.insight().kept(range),
              [this, path, range](const Result<KeptHistory>& kept) {
                  // Without it the report says how far back it knows.
                  writeReport(path, range, kept.ok() ? *kept : KeptHistory{});
              });
}

void KeepingActs::writeReport(const QString& path, WallRange range, const KeptHistory& kept)
{
    const QString report =
        incidentReport(parts_.bridge.history(), kept, *parts_.bridge.newest(), notes_, range);
    const QByteArray text =
        path.endsWith(u".png", Qt::CaseInsensitive) ? pictureOfReport(report) : report.toUtf8();
    QSaveFile file(path);
    const bool done =
        file.open(QIODevice::WriteOnly) && file.write(text) == text.size() && file.commit();
    tell(done ? Status{}
              : Status(errorOf(ErrorReason::kSaveFailed,
                               {path.toStdString(), file.errorString().toStdString()})),
         path);
}

void KeepingActs::saveRecording(const QString& path)
{
    if (!parts_.bridge.newest() || !parts_.bridge.insight().record) return;
    workAside(this,
              parts_.bridge.insight().record(*parts_.bridge.newest(), parts_.bridge.history(),
                                             path.toStdString()),
              [this, path](const Result<bool>& done) {
                  tell(done.ok() ? Status{} : Status(done.error()), path);
              });
}

void KeepingActs::askWhereToRecord()
{
    const QString path = QFileDialog::getSaveFileName(
        &parts_.window, tr("Record the loaded history"),
        QDir::home().filePath(QStringLiteral("foreshard.fsrec")), tr("Recording (*.fsrec)"));
    if (!path.isEmpty()) saveRecording(path);
}

void KeepingActs::askWhereToBundle()
{
    SnapshotPtr status = parts_.bridge.link().survivor();
    if (!status) status = parts_.bridge.newest();
    if (!status || !parts_.bridge.insight().supportBundle) return;
    const QString path = QFileDialog::getSaveFileName(
        &parts_.window, tr("Save the status and logs, without secrets or rows"),
        QDir::home().filePath(QStringLiteral("foreshard-support.json")), tr("JSON (*.json)"));
    if (path.isEmpty()) return;
    workAside(this, parts_.bridge.insight().supportBundle(*status, path.toStdString()),
              [this, path](const Result<bool>& done) {
                  tell(done.ok() ? Status{} : Status(done.error()), path);
              });
}

void KeepingActs::askWhereToSave()
{
    const QString path =
        QFileDialog::getSaveFileName(&parts_.window, tr("Save this page"),
                                     QDir::home().filePath(QStringLiteral("foreshard.png")),
                                     tr("Picture (*.png);;Drawing (*.svg);;Table (*.csv)"));
    if (!path.isEmpty()) savePageAs(path);
}

void KeepingActs::askForReport()
{
    if (!parts_.bridge.snapshot()) return;
    ReportDialog dialog(parts_.bridge.snapshot()->wallMs, &parts_.window);
    if (dialog.exec() != QDialog::Accepted) return;
    const QString path =
        QFileDialog::getSaveFileName(&parts_.window, dialog.windowTitle(),
                                     QDir::home().filePath(QStringLiteral("foreshard-incident.md")),
                                     tr("Markdown (*.md);;Picture (*.png)"));
    if (!path.isEmpty()) saveReport(path, dialog.range());
}

void KeepingActs::askForLimits()
{
    auto* dialog = new LimitsDialog(parts_.alerts.limits(), &parts_.window);
    connect(dialog, &LimitsDialog::chosen, this, [this](const HealthLimits& limits) {
        parts_.alerts.setLimits(limits);
        if (persists_) saveLimits(limits);
    });
    dialog->show();
}

void KeepingActs::notify(const Alert& alert)
{
    if (parts_.window.isVisible() && parts_.window.isActiveWindow()) return;  // its header says it
    QApplication::alert(&parts_.window);
    const QString title =
        parts_.name.isEmpty() ? alert.text : tr("%1: %2").arg(parts_.name, alert.text);
    if (persists_) showDesktopNotice(title, alert.why);
}

}  // namespace foreshard::ui
