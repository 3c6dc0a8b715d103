#include "ui/window/status/drawer.h"

#include "ui/bridge/health/diagnosis_texts.h"
#include "ui/models/event_feed_model.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/wrapped_column.h"

#include <QHeaderView>
#include <QKeyEvent>
#include <QMouseEvent>
#include <QStyle>
#include <QTabBar>
#include <QTableView>
#include <QToolButton>
#include <QVBoxLayout>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kRowsShown = 5;
constexpr int kTimeWidth = 104;

}  // namespace

Drawer::Drawer(EngineBridge& bridge, AlertWatch& alerts, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), alerts_(alerts)
{
    tabs_ = new QTabBar(this);
    tabs_->setDrawBase(false);
    tabs_->setExpanding(false);
    tabs_->setUsesScrollButtons(false);
    tabs_->setFont(theme.label());
    tabs_->setAccessibleName(tr("Alerts, tasks, audit, events"));
    tabs_->setToolTip(tr("Click to open or close the list"));
    for (int i = 0; i < kTabs; ++i)
        tabs_->addTab(QString());
    tabs_->installEventFilter(this);
    model_ = new TextRowsModel({tr("Time"), tr("Description"), tr("State")}, this);
    table_ = makePlainTable(model_, tr("Rows of the drawer"), this);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->horizontalHeader()->hide();
    table_->horizontalHeader()->setSectionResizeMode(1, QHeaderView::Stretch);
    table_->setColumnWidth(0, kTimeWidth);
    wrapColumns(*table_, {1, 2});
    table_->setFixedHeight(kRowsShown * space::kRowHeight + 4);
    table_->setToolTip(tr("Enter or click jumps to that time and object"));
    bar_ = new QHBoxLayout;
    bar_->setSpacing(space::kInCard);
    bar_->addWidget(tabs_, 0, Qt::AlignLeft | Qt::AlignVCenter);
    acts_ = new QWidget(this);
    buildActs(acts_);
    showTable(false);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kInCard, 0, space::kInCard, 0);
    column->setSpacing(0);
    column->addLayout(bar_);
    column->addWidget(acts_, 0, Qt::AlignRight);
    column->addWidget(table_);
    const auto jump = [this](const QModelIndex& row) {
        const auto at = static_cast<std::size_t>(row.row());
        if (row.isValid() && at < rows_.size()) Q_EMIT jumpWanted(rows_[at].target);
    };
    connect(table_, &QTableView::activated, this, jump);
    connect(table_, &QTableView::clicked, this, jump);
    connect(tabs_, &QTabBar::currentChanged, this, &Drawer::showRows);
    refresh();
}

void Drawer::placeBesideTabs(QWidget* messages) { bar_->addWidget(messages, 1); }

void Drawer::buildActs(QWidget* bar)
{
    auto* row = new QHBoxLayout(bar);
    row->setContentsMargins(0, 0, 0, 0);
    const auto add = [this, bar, row](const QString& text, const QString& tip, auto act) {
        auto* button = new QToolButton(bar);
        button->setText(text);
        button->setToolTip(tip);
        row->addWidget(button);
        connect(button, &QToolButton::clicked, this, act);
    };
    add(tr("Acknowledge"), tr("Stops counting the selected alert, or all alerts"),
        [this] { forAlerts([this](const QString& id) { alerts_.book().acknowledge(id); }); });
    add(tr("Silence for an hour"),
        tr("Silences the selected alert, or all alerts, even if they recur"), [this] {
            const WallMillis until = alerts_.nowMs() + AlertBook::kSilenceMs;
            forAlerts([this, until](const QString& id) { alerts_.book().silence(id, until); });
        });
    add(tr("Send a test alert"), tr("Tests the webhook or command of the setting alert-to"),
        [this] { bridge_.send(TestAlertCommand{}, {}); });
    add(tr("Alert thresholds\u2026"), tr("Set the thresholds that raise alerts"),
        [this] { Q_EMIT limitsWanted(); });
}

void Drawer::forAlerts(const std::function<void(const QString& id)>& act)
{
    const auto chosen = static_cast<std::size_t>(std::max(0, table_->currentIndex().row()));
    const bool one =
        table_->currentIndex().isValid() && chosen < rows_.size() && !rows_[chosen].alert.isEmpty();
    for (std::size_t i = 0; i < rows_.size(); ++i)
        if (!rows_[i].alert.isEmpty() && (!one || i == chosen)) act(rows_[i].alert);
    refresh();
    showRows();
}

bool Drawer::isOpen() const { return !table_->isHidden(); }

void Drawer::showTable(bool shown)
{
    table_->setVisible(shown);
    for (const Tab tab : {kAudit, kEvents})
        tabs_->setTabVisible(tab, shown);
    showCounts();
    acts_->setVisible(shown && tabs_->currentIndex() == kAlerts && !bridge_.rewound());
    tabs_->setProperty("role", shown ? QString() : QStringLiteral("closed"));
    tabs_->style()->unpolish(tabs_);
    tabs_->style()->polish(tabs_);
}

void Drawer::open(Tab tab)
{
    showTable(true);
    tabs_->setCurrentIndex(tab);
    showRows();
}

void Drawer::close()
{
    showTable(false);
    tabs_->setFocus();
}

// A press on the tab that is chosen already gives no signal.
bool Drawer::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == tabs_ && event->type() == QEvent::MouseButtonPress) {
        const int tab = tabs_->tabAt(static_cast<QMouseEvent*>(event)->pos());
        if (tab < 0) return false;
        isOpen() && tab == tabs_->currentIndex() ? close() : open(static_cast<Tab>(tab));
        return true;
    }
    return QWidget::eventFilter(watched, event);
}

void Drawer::keyPressEvent(QKeyEvent* event)
{
    if (event->key() == Qt::Key_Escape && isOpen()) return close();
    const bool opens = event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter
                       || event->key() == Qt::Key_Space;
    if (!opens || !tabs_->hasFocus()) return QWidget::keyPressEvent(event);
    isOpen() ? close() : open(static_cast<Tab>(tabs_->currentIndex()));
}

std::vector<DrawerRow> Drawer::rowsOf(Tab tab) const
{
    const SnapshotPtr survivor = bridge_.rewound() ? nullptr : bridge_.link().survivor();
    const SnapshotPtr snapshot = tab == kAlerts && survivor ? survivor : bridge_.snapshot();
    if (!snapshot) return {};
    switch (tab) {
        case kAlerts:
            return bridge_.rewound() ? alertRowsOf(*snapshot, bridge_.history())
                                     : alertRows(alerts_.book().active(), alerts_.nowMs(),
                                                 bridge_.history(), snapshot->diagnosis.incidents);
        case kTasks:
            return taskRows(*snapshot, bridge_.commands());
        case kAudit:
            return auditRows(*snapshot, bridge_.history(), bridge_.commands());
        case kEvents:
            return eventRows(*snapshot, bridge_.history());
        case kTabs:
            return {};
    }
    return {};
}

void Drawer::refresh()
{
    showCounts();
    // Rows never move under the pointer. Below them it is left by the click that opens the drawer.
    const QWidget& rows = *table_->viewport();
    const bool aimedAt = !rows_.empty() && rows.underMouse()
                         && table_->indexAt(rows.mapFromGlobal(QCursor::pos())).isValid();
    if (!aimedAt) showRows();
}

void Drawer::showCounts()
{
    const std::size_t alerts = alerts_.loud();
    const std::size_t tasks = rowsOf(kTasks).size();
    const auto show = [this](Tab tab, const QString& text) {
        if (tabs_->tabText(tab) != text) tabs_->setTabText(tab, text);
    };
    show(kAlerts, alerts == 0 ? tr("Alerts") : tr("\u25B2 Alerts %1").arg(alerts));
    show(kTasks, tasks == 0 ? tr("Tasks") : tr("Tasks %1").arg(tasks));
    if (const bool hasTasks = tasks > 0 || isOpen(); tabs_->isTabVisible(kTasks) != hasTasks) {
        tabs_->setTabVisible(kTasks, hasTasks);
        tabs_->updateGeometry();
    }
    show(kAudit, tr("Audit"));
    show(kEvents, tr("Events"));
}

void Drawer::showRows()
{
    if (!isOpen()) return;
    acts_->setVisible(tabs_->currentIndex() == kAlerts && !bridge_.rewound());
    rows_ = rowsOf(static_cast<Tab>(tabs_->currentIndex()));
    // In a past moment nothing is known of what came later.
    if (bridge_.rewound())
        std::erase_if(rows_, [until = bridge_.snapshot()->wallMs](const DrawerRow& row) {
            return row.wallMs > until;
        });
    std::vector<QStringList> cells;
    const auto clock = tabs_->currentIndex() == kAlerts ? localClockText : formatTime;
    for (const DrawerRow& row : rows_)
        cells.push_back(
            {row.wallMs == 0 ? tr("now") : clock(row.wallMs).left(8), row.text, row.state});
    if (cells.empty()) cells.push_back({QString(), tr("No entries."), QString()});
    model_->setRows(std::move(cells));
    // The text has all the room that the state does not need.
    int state = 0;
    for (const DrawerRow& row : rows_)
        state = std::max(state, table_->fontMetrics().horizontalAdvance(row.state));
    table_->setColumnWidth(2, std::min(state + 4 * space::kInCard, (width() - kTimeWidth) / 3));
}

}  // namespace foreshard::ui
