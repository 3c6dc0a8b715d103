#include "ui/start/form_parts.h"

#include <QAction>
#include <QBoxLayout>
#include <QComboBox>
#include <QDialog>
#include <QDialogButtonBox>
#include <QDir>
#include <QStyle>
#include <QTabWidget>

namespace foreshard::ui {

QLineEdit* makeField(const QString& name, QWidget* parent)
{
    auto* field = new QLineEdit(parent);
    field->setAccessibleName(name);
    return field;
}

QComboBox* makeOptions(const QString& name, const QStringList& items, QWidget* parent)
{
    auto* box = new QComboBox(parent);
    box->setAccessibleName(name);
    box->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    box->addItems(items);
    return box;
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

QPushButton* addDialogButtons(QDialog& dialog, const QString& verb, std::function<void()> submit)
{
    auto* buttons = new QDialogButtonBox(&dialog);
    buttons->addButton(QObject::tr("Cancel"), QDialogButtonBox::RejectRole)->setAutoDefault(false);
    auto* primary = new QPushButton(verb, &dialog);
    primary->setProperty("role", QStringLiteral("primary"));
    buttons->addButton(primary, QDialogButtonBox::AcceptRole);
    primary->setDefault(true);
    QObject::connect(buttons, &QDialogButtonBox::accepted, &dialog, std::move(submit));
    QObject::connect(buttons, &QDialogButtonBox::rejected, &dialog, &QDialog::reject);
    dialog.layout()->addWidget(buttons);
    return primary;
}

void setCornerWidgets(QTabWidget& tabs, const QWidgetList& widgets)
{
    auto* row = new QHBoxLayout(new QWidget(&tabs));
    row->setContentsMargins(0, 0, 0, 2);
    for (QWidget* widget : widgets)
        row->addWidget(widget);
    tabs.setCornerWidget(row->parentWidget());
    // The corner is only as high as the tabs.
    tabs.setStyleSheet(QStringLiteral("QTabBar::tab { padding: 8px 12px; }"));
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
