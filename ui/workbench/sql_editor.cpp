#include "ui/workbench/sql_editor.h"

#include "ui/workbench/sql_highlighter.h"
#include "ui/workbench/sql_tokens.h"

#include <QAbstractItemView>
#include <QCompleter>
#include <QPainter>
#include <QStringListModel>
#include <QTextBlock>

namespace foreshard::ui {

SqlEditor::SqlEditor(const Theme& theme, Words words, QWidget* parent)
    : QPlainTextEdit(parent),
      theme_(theme),
      words_(std::move(words)),
      gutter_(new QWidget(this)),
      offered_(new QStringListModel(this)),
      completer_(new QCompleter(offered_, this))
{
    setAccessibleName(tr("SQL statements"));
    setFont(theme.mono());
    setTabChangesFocus(true);
    new SqlHighlighter(theme, document());
    completer_->setWidget(this);
    completer_->setCaseSensitivity(Qt::CaseInsensitive);
    completer_->popup()->setFont(theme.mono());
    completer_->popup()->setStyleSheet(
        QStringLiteral("QListView { border: 1px solid %1; background: %2; }")
            .arg(theme.tokens().lineStrong.name(), theme.tokens().surface3.name()));
    connect(completer_, qOverload<const QString&>(&QCompleter::activated), this,
            &SqlEditor::insertCompletion);
    gutter_->installEventFilter(this);
    connect(this, &SqlEditor::updateRequest, gutter_, qOverload<>(&QWidget::update));
    connect(this, &SqlEditor::blockCountChanged, this, &SqlEditor::placeGutter);
}

QString SqlEditor::sql() const
{
    return document()->toRawText().replace(QChar::ParagraphSeparator, u'\n');
}

void SqlEditor::markError(int line, int column)
{
    gutter_->update();
    const QTextBlock block = document()->findBlockByNumber(line - 1);
    if (line == 0 || !block.isValid()) return setExtraSelections({});
    const QString text = sql();
    qsizetype at = block.position();
    for (; column > 1 && at < text.size(); --column)
        at += text[at].isHighSurrogate() ? 2 : 1;
    // An error at the end of the text marks the last token.
    QTextEdit::ExtraSelection mark{QTextCursor(block), {}};
    for (const SqlToken& token : tokensOfSql(text)) {
        const qsizetype start = token.text.data() - text.data();
        if (start > at) break;
        mark.cursor.setPosition(static_cast<int>(start + token.text.size()));
        mark.cursor.setPosition(static_cast<int>(start), QTextCursor::KeepAnchor);
    }
    QColor ink = theme_.tokens().failed;
    mark.format.setUnderlineStyle(QTextCharFormat::WaveUnderline);
    mark.format.setUnderlineColor(ink);
    ink.setAlphaF(0.2F);
    mark.format.setBackground(ink);
    setExtraSelections({mark});
}

void SqlEditor::goToError()
{
    if (!extraSelections().isEmpty()) setTextCursor(extraSelections().constFirst().cursor);
    setFocus();
}

void SqlEditor::selectLine(int line)
{
    const QTextBlock block = document()->findBlockByNumber(line - 1);
    if (!block.isValid()) return;
    QTextCursor cursor(block);
    cursor.movePosition(QTextCursor::EndOfBlock, QTextCursor::KeepAnchor);
    setTextCursor(cursor);
    setFocus();
}

void SqlEditor::replaceText(const QString& text)
{
    const QString old = sql();
    const auto [oldFirst, first] = std::mismatch(old.begin(), old.end(), text.begin(), text.end());
    const auto [oldLast, last] = std::mismatch(old.rbegin(), std::reverse_iterator(oldFirst),
                                               text.rbegin(), std::reverse_iterator(first));
    QTextCursor place(document());
    place.setPosition(static_cast<int>(oldFirst - old.begin()));
    place.setPosition(static_cast<int>(oldLast.base() - old.begin()), QTextCursor::KeepAnchor);
    place.beginEditBlock();
    place.insertText(QString(first, last.base() - first));
    place.endEditBlock();
    setTextCursor(place);
}

// Enter accepts only a word that was chosen with the arrows, so that it can still end a line.
bool SqlEditor::handleCompletionKey(const QKeyEvent& event)
{
    QAbstractItemView& popup = *completer_->popup();
    const int key = event.key();
    const bool enter = key == Qt::Key_Return || key == Qt::Key_Enter;
    if (!popup.isVisible() || (!enter && key != Qt::Key_Tab && key != Qt::Key_Escape)) return false;
    const QModelIndex chosen = popup.selectionModel()->selectedIndexes().value(0);
    popup.hide();
    if (enter && !chosen.isValid()) return false;
    if (key != Qt::Key_Escape)
        insertCompletion(
            (chosen.isValid() ? chosen : popup.model()->index(0, 0)).data().toString());
    return true;
}

// F1 would otherwise go to the window's Help menu.
bool SqlEditor::event(QEvent* event)
{
    if (event->type() != QEvent::ShortcutOverride
        || static_cast<QKeyEvent*>(event)->key() != Qt::Key_F1)
        return QPlainTextEdit::event(event);
    event->accept();
    return true;
}

void SqlEditor::keyPressEvent(QKeyEvent* event)
{
    if (isReadOnly()) return QPlainTextEdit::keyPressEvent(event);
    if (handleCompletionKey(*event)) return event->accept();
    const bool enter = event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter;
    if (enter && event->modifiers().testFlag(Qt::ControlModifier)) return Q_EMIT runRequested();
    if (event->key() == Qt::Key_F1) return Q_EMIT referenceRequested();
    if (event->keyCombination() == (Qt::CTRL | Qt::Key_Space)) return offerCompletions(true);
    if (enter) {
        const QString line = textCursor().block().text().left(textCursor().positionInBlock());
        const auto* const end =
            std::find_if(line.begin(), line.end(), [](QChar c) { return !c.isSpace(); });
        insertPlainText(u'\n' + line.left(end - line.begin()));
        return ensureCursorVisible();
    }
    QPlainTextEdit::keyPressEvent(event);
    const bool typed = !event->text().isEmpty() && event->text().at(0).isPrint();
    if (typed || (event->key() == Qt::Key_Backspace && completer_->popup()->isVisible()))
        offerCompletions(false);
    else if (event->key() != Qt::Key_Shift)
        completer_->popup()->hide();
}

// While words are offered, Tab completes instead of leaving the editor.
bool SqlEditor::focusNextPrevChild(bool next)
{
    return !completer_->popup()->isVisible() && QPlainTextEdit::focusNextPrevChild(next);
}

void SqlEditor::offerCompletions(bool requested)
{
    constexpr qsizetype kPrefixMin = 2;
    const QString text = sql();
    const QStringView before = QStringView(text).left(textCursor().position());
    const std::vector<SqlToken> tokens = tokensOfSql(before);
    const bool inWord = !tokens.empty() && tokens.back().kind == SqlToken::Kind::kWord
                        && tokens.back().text.end() == before.end();
    const QString prefix = inWord ? tokens.back().text.toString() : QString();
    if (!requested && prefix.size() < kPrefixMin) return completer_->popup()->hide();
    QStringList words = words_(text);
    words.removeIf(
        [&](const QString& word) { return word.compare(prefix, Qt::CaseInsensitive) == 0; });
    offered_->setStringList(words);
    completer_->setCompletionPrefix(prefix);
    QRect below = cursorRect().translated(viewport()->pos());
    below.translate(-fontMetrics().horizontalAdvance(prefix), 0);
    below.setWidth(space::kCardWidth + 4 * space::kAroundPanel);
    completer_->complete(below);
    if (requested) completer_->popup()->setCurrentIndex(completer_->completionModel()->index(0, 0));
}

void SqlEditor::insertCompletion(const QString& word)
{
    QTextCursor place = textCursor();
    place.setPosition(place.position() - static_cast<int>(completer_->completionPrefix().size()),
                      QTextCursor::KeepAnchor);
    place.insertText(word);
    setTextCursor(place);
}

void SqlEditor::resizeEvent(QResizeEvent* event)
{
    QPlainTextEdit::resizeEvent(event);
    placeGutter();
}

void SqlEditor::placeGutter()
{
    const int needed = fontMetrics().horizontalAdvance(QString::number(std::max(10, blockCount())))
                       + space::kInCard;
    if (viewportMargins().left() != needed) setViewportMargins(needed, 0, 0, 0);
    gutter_->setGeometry(viewport()->x() - needed, viewport()->y(), needed, viewport()->height());
}

bool SqlEditor::eventFilter(QObject* watched, QEvent* event)
{
    if (watched != gutter_) return QPlainTextEdit::eventFilter(watched, event);
    if (event->type() == QEvent::Paint) paintGutter();
    return false;
}

void SqlEditor::paintGutter()
{
    QPainter painter(gutter_);
    painter.setFont(font());
    const QTextBlock wrong = extraSelections().value(0).cursor.block();
    for (QTextBlock block = firstVisibleBlock(); block.isValid(); block = block.next()) {
        const QRectF line = blockBoundingGeometry(block).translated(contentOffset());
        if (line.top() > gutter_->height()) break;
        painter.setPen(block == wrong ? theme_.tokens().failed : theme_.tokens().textFaint);
        painter.drawText(QRectF(0, line.top(), gutter_->width() - space::kUnit, line.height()),
                         Qt::AlignRight, QString::number(block.blockNumber() + 1));
    }
}

}  // namespace foreshard::ui
