#pragma once
// SqlEditor edits SQL with line numbers, highlighting and completion, and marks one error. It does
// not check the SQL itself.
#include "ui/theme/theme.h"

#include <QPlainTextEdit>

#include <functional>

class QCompleter;
class QStringListModel;

namespace foreshard::ui {

class SqlEditor final : public QPlainTextEdit {
    Q_OBJECT

public:
    // Gives the words to complete in this text.
    using Words = std::function<QStringList(const QString&)>;
    SqlEditor(const Theme& theme, Words words, QWidget* parent);

    // Unlike toPlainText(), this keeps no-break spaces in literals.
    QString sql() const;
    // Both count from 1. Line 0 removes the mark.
    void markError(int line, int column);
    void goToError();
    void selectLine(int line);
    // Changes only the part that differs, as one step for Undo, and puts the cursor after it.
    void replaceText(const QString& text);

Q_SIGNALS:
    void runRequested();        // Ctrl+Enter
    void referenceRequested();  // F1

protected:
    bool event(QEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    bool focusNextPrevChild(bool next) override;
    void resizeEvent(QResizeEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    bool handleCompletionKey(const QKeyEvent& event);
    void offerCompletions(bool requested);
    void insertCompletion(const QString& word);
    void placeGutter();
    void paintGutter();

    const Theme& theme_;
    Words words_;
    QWidget* gutter_;
    QStringListModel* offered_;
    QCompleter* completer_;
};

}  // namespace foreshard::ui
