#include "ui/start/form_parts.h"

#include <QAction>
#include <QDir>
#include <QStyle>

namespace foreshard::ui {

QLineEdit* makeField(const QString& name, QWidget* parent)
{
    auto* field = new QLineEdit(parent);
    field->setAccessibleName(name);
    return field;
}

QPushButton* makeFormButton(const QString& text, QWidget* parent)
{
    auto* button = new QPushButton(text, parent);
    button->setAutoDefault(false);
    return button;
}

QPushButton* makeActionButton(QAction* action, QWidget* parent)
{
    QPushButton* button = makeFormButton({}, parent);
    const auto follow = [button, action] {
        button->setText(action->iconText());
        button->setEnabled(action->isEnabled());
    };
    follow();
    if (!action->isVisible()) button->hide();
    QObject::connect(action, &QAction::changed, button, follow);
    QObject::connect(button, &QPushButton::clicked, action, &QAction::trigger);
    return button;
}

QLabel* makeNote(const QString& name, QWidget* parent)
{
    auto* note = new QLabel(parent);
    note->setAccessibleName(name);
    note->setTextFormat(Qt::PlainText);
    note->setTextInteractionFlags(Qt::TextSelectableByMouse);
    note->setWordWrap(true);
    note->setMinimumWidth(1);
    note->hide();
    return note;
}

void showNote(QLabel& note, const QString& text, bool failed)
{
    note.setText(text);
    note.setVisible(!text.isEmpty());
    const QString role = failed ? QStringLiteral("failed") : QStringLiteral("soft");
    if (note.property("role") == role) return;
    note.setProperty("role", role);
    note.style()->unpolish(&note);
    note.style()->polish(&note);
}

QString absolutePathOf(const QString& typed)
{
    if (typed.isEmpty()) return {};
    return typed.startsWith(u"~/") ? QDir::homePath() + typed.mid(1)
                                   : QDir().absoluteFilePath(typed);
}

}  // namespace foreshard::ui
