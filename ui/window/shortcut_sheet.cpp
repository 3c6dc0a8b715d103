#include "ui/window/shortcut_sheet.h"

#include "ui/theme/tokens.h"

#include <QAction>
#include <QGridLayout>
#include <QLabel>
#include <QScrollArea>
#include <QVBoxLayout>

namespace foreshard::ui {
namespace {

QString plainTitle(const QAction& action)
{
    QString text = action.text();
    return text.remove(u'&');
}

QString tr(const char* text) { return QObject::tr(text); }

}  // namespace

std::vector<ShortcutGroup> shortcutGroups(const QList<QAction*>& actions)
{
    ShortcutGroup everywhere{tr("Everywhere"), {}};
    ShortcutGroup pages{tr("Pages"), {}};
    for (const QAction* action : actions) {
        const QString key = action->shortcut().toString(QKeySequence::NativeText);
        if (key.isEmpty()) continue;
        const QString portable = action->shortcut().toString();
        const bool isPage = portable.section(u'+', 1).size() == 1 && portable.back().isDigit();
        (isPage ? pages : everywhere).keys.emplace_back(key, plainTitle(*action));
    }
    everywhere.keys.emplace_back(tr("Ctrl+Tab"), tr("Next cluster; with Shift, the previous one"));
    everywhere.keys.emplace_back(tr("Ctrl+W"), tr("Close one of several clusters"));
    return {
        std::move(everywhere),
        std::move(pages),
        {tr("On the board"),
         {{tr("Arrows"), tr("Move between cards; Shift extends the selection")},
          {tr("M, then \u2190 \u2192"),
           tr("Choose a column; Enter moves, Space adds to a draft, Esc cancels")},
          {QStringLiteral("P"), tr("Select a partition, or the next one")},
          {tr("Ctrl or Shift and click"), tr("Select several shards")},
          {tr("Drag"), tr("Move the selected shards; with Shift, add to a draft")},
          {QStringLiteral("/"), tr("Filter the shards")}}},
        {tr("On the timeline"),
         {{QStringLiteral("W S A D"), tr("Zoom and pan; Ctrl and the wheel zoom at the pointer")},
          {QStringLiteral("F"), tr("Fit everything")},
          {QStringLiteral(". ,"), tr("Next and previous checkpoint")},
          {tr("Space, L"), tr("Pause, live")}}},
        {tr("On the heatmap"),
         {{tr("Arrows, Enter"), tr("Select a cell; rewind all pages to its time")},
          {tr("Drag, Esc"), tr("Zoom in; reset the zoom")}}},
        {tr("On the time slider"),
         {{tr("\u2190 \u2192, Shift"), tr("Step one or ten seconds back or forward")},
          {QStringLiteral(". ,"), tr("Next and previous event")},
          {tr("End"), tr("Live")}}},
    };
}

ShortcutSheet::ShortcutSheet(const std::vector<ShortcutGroup>& groups, const QFont& title,
                             QWidget* parent)
    : QDialog(parent)
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(QObject::tr("Shortcuts"));
    auto* area = new QScrollArea(this);
    area->setWidgetResizable(true);
    auto* body = new QWidget(area);
    area->setWidget(body);
    auto* columns = new QHBoxLayout(body);
    columns->setSpacing(2 * space::kAroundPanel);
    std::size_t all = 0;
    for (const ShortcutGroup& group : groups)
        all += group.keys.size() + 2;
    std::size_t placed = 0;
    QVBoxLayout* column = nullptr;
    for (const ShortcutGroup& group : groups) {
        // The second column begins with the group that passes the half.
        const bool second = columns->count() == 1 && 2 * placed >= all;
        if (column == nullptr || second) {
            if (column != nullptr) column->addStretch(1);
            column = new QVBoxLayout;
            columns->addLayout(column, 1);
        }
        placed += group.keys.size() + 2;
        auto* head = new QLabel(group.title, body);
        head->setFont(title);
        column->addWidget(head);
        auto* grid = new QGridLayout;
        grid->setHorizontalSpacing(space::kAroundPanel);
        grid->setVerticalSpacing(space::kUnit);
        grid->setColumnStretch(1, 1);
        int row = 0;
        for (const auto& [key, what] : group.keys) {
            auto* cap = new QLabel(key, body);
            cap->setProperty("role", QStringLiteral("accent"));
            auto* words = new QLabel(what, body);
            words->setWordWrap(true);
            grid->addWidget(cap, row, 0, Qt::AlignTop);
            grid->addWidget(words, row++, 1);
        }
        column->addLayout(grid);
        column->addSpacing(space::kAroundPanel);
    }
    if (column != nullptr) column->addStretch(1);
    auto* whole = new QVBoxLayout(this);
    whole->setContentsMargins(0, 0, 0, 0);
    whole->addWidget(area);
    resize(860, 600);
}

}  // namespace foreshard::ui
