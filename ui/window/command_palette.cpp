#include "ui/window/command_palette.h"

#include "ui/theme/tokens.h"

#include <QAction>
#include <QKeyEvent>
#include <QLineEdit>
#include <QListWidget>
#include <QVBoxLayout>

namespace foreshard::ui {
namespace {

constexpr int kWidth = 520;
constexpr int kRows = 10;

QString plainTitle(const QAction& action)
{
    QString text = action.text();
    return text.remove(u'&');
}

}  // namespace

CommandPalette::CommandPalette(QWidget* parent) : QFrame(parent)
{
    setProperty("role", QStringLiteral("panel"));
    setAutoFillBackground(true);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, space::kInCard);
    column->setSpacing(space::kInCard);
    field_ = new QLineEdit(this);
    field_->setPlaceholderText(tr("Find a command, a shard, a machine, a time or a key"));
    field_->setAccessibleName(tr("Find a command, a shard, a machine, a time or a key"));
    field_->installEventFilter(this);
    list_ = new QListWidget(this);
    list_->setFocusPolicy(Qt::NoFocus);
    list_->setUniformItemSizes(true);
    list_->setIconSize(QSize(16, 16));
    list_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    column->addWidget(field_);
    column->addWidget(list_);
    connect(field_, &QLineEdit::textChanged, this, &CommandPalette::filter);
    connect(list_, &QListWidget::itemClicked, this, &CommandPalette::runCurrent);
    hide();
}

void CommandPalette::open(const QList<QAction*>& actions,
                          std::function<std::vector<Place>(const QString& words)> places)
{
    actions_ = actions;
    places_ = std::move(places);
    field_->clear();
    filter({});
    const int width = std::min(kWidth, parentWidget()->width() - 32);
    resize(width, kRows * (space::kRowHeight + 4) + 60);
    move((parentWidget()->width() - width) / 2, 72);
    show();
    raise();
    field_->setFocus();
}

void CommandPalette::filter(const QString& words)
{
    list_->clear();
    QPixmap blank(16, 16);  // keeps the words of actions without an icon in line
    blank.fill(Qt::transparent);
    const QStringList wanted = words.split(u' ', Qt::SkipEmptyParts);
    QStringList barred;
    for (qsizetype i = 0; i < actions_.size(); ++i) {
        const QAction& action = *actions_[i];
        const QString title = plainTitle(action);
        if (!action.isVisible() || title.isEmpty()) continue;
        const bool fits = std::all_of(wanted.begin(), wanted.end(), [&](const QString& word) {
            return title.contains(word, Qt::CaseInsensitive);
        });
        if (!fits) continue;
        if (!action.isEnabled()) {
            if (!wanted.isEmpty()) barred.append(title);
            continue;
        }
        const QString key = action.shortcut().toString(QKeySequence::NativeText);
        auto* item = new QListWidgetItem(
            action.icon().isNull() ? QIcon(blank) : action.icon(),
            key.isEmpty() ? title : QStringLiteral("%1   (%2)").arg(title, key), list_);
        item->setData(Qt::UserRole, QVariant::fromValue(i));
        item->setSizeHint(QSize(0, space::kRowHeight + 4));
    }
    // A number is a place rather than part of a command's name.
    found_ = places_ ? places_(words) : std::vector<Place>{};
    const bool first = !wanted.isEmpty() && wanted.front().front().isDigit();
    for (std::size_t i = 0; i < found_.size(); ++i) {
        auto* item = new QListWidgetItem(QIcon(blank), found_[i].title);
        item->setData(Qt::UserRole, QVariant::fromValue(-1 - static_cast<qsizetype>(i)));
        item->setSizeHint(QSize(0, space::kRowHeight + 4));
        list_->insertItem(first ? static_cast<int>(i) : list_->count(), item);
    }
    // Who looks for a command learns that it exists, also in a past moment.
    for (const QString& title : barred) {
        auto* item =
            new QListWidgetItem(QIcon(blank), tr("%1   (currently unavailable)").arg(title), list_);
        item->setFlags(Qt::NoItemFlags);
        item->setSizeHint(QSize(0, space::kRowHeight + 4));
    }
    list_->setCurrentRow(0);
}

void CommandPalette::runCurrent()
{
    const QListWidgetItem* item = list_->currentItem();
    if (item == nullptr || !item->flags().testFlag(Qt::ItemIsEnabled)) return;
    const auto number = item->data(Qt::UserRole).value<qsizetype>();
    hide();
    parentWidget()->setFocus();
    // Going there changes what was found.
    if (number < 0)
        Q_EMIT placeChosen(Place(found_.at(static_cast<std::size_t>(-1 - number))));
    else
        actions_.at(number)->trigger();
}

bool CommandPalette::eventFilter(QObject* watched, QEvent* event)
{
    if (event->type() == QEvent::FocusOut) hide();
    if (event->type() != QEvent::KeyPress) return QFrame::eventFilter(watched, event);
    const int key = static_cast<QKeyEvent*>(event)->key();
    switch (key) {
        case Qt::Key_Escape:
            hide();
            parentWidget()->setFocus();
            return true;
        case Qt::Key_Return:
        case Qt::Key_Enter:
            runCurrent();
            return true;
        case Qt::Key_Up:
        case Qt::Key_Down: {
            const int step = key == Qt::Key_Up ? -1 : 1;
            list_->setCurrentRow(qBound(0, list_->currentRow() + step, list_->count() - 1));
            return true;
        }
        default:
            return QFrame::eventFilter(watched, event);
    }
}

}  // namespace foreshard::ui
