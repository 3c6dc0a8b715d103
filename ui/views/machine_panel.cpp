#include "ui/views/machine_panel.h"

#include "engine/model/machine_silence.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QLabel>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kRowsShown = 5;  // for more it scrolls
constexpr int kHostColumn = 4;
constexpr int kZoneColumn = 5;

QString cell(const std::string& text) { return text.empty() ? unknownText() : plainText(text); }

QString stateOf(const MachineSnapshot& machine, bool silent)
{
    if (machine.leads) return QObject::tr("leader");
    if (machine.lastHeardMs < 0)
        return silent ? QObject::tr("\u2715 unreachable") : QObject::tr("no contact yet");
    if (silent) return QObject::tr("\u2715 unreachable for %1").arg(formatAge(machine.lastHeardMs));
    return QObject::tr("reachable");
}

QString versionOf(const MachineSnapshot& machine)
{
    if (machine.protocol == 0) return cell(machine.version);
    return cell(machine.version) + QStringLiteral(", ") + QString::number(machine.protocol);
}

}  // namespace

MachinePanel::MachinePanel(const Theme& theme, QWidget* parent)
    : QFrame(parent),
      theme_(theme),
      title_(new QLabel(QObject::tr("Machines"), this)),
      rows_(new TextRowsModel({QObject::tr("Machine"), QObject::tr("State"), QObject::tr("Roles"),
                               QObject::tr("Address"), QObject::tr("Host"), QObject::tr("Zone"),
                               QObject::tr("Version, protocol")},
                              this)),
      table_(makePlainTable(rows_, QObject::tr("Machines of the cluster"), this))
{
    setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, space::kInCard);
    title_->setContentsMargins(space::kInCard, 0, 0, 0);
    table_->horizontalHeader()->setStretchLastSection(true);
    column->addWidget(title_);
    column->addWidget(table_);
    title_->setFont(theme_.title());
    connect(&theme_, &Theme::changed, this, [this] { title_->setFont(theme_.title()); });
    hide();
}

void MachinePanel::observe(const ClusterSnapshot& snapshot, bool live)
{
    setVisible(!snapshot.machines.empty());
    std::vector<QStringList> rows;
    QList<QColor> inks;
    for (const MachineSnapshot& one : snapshot.machines) {
        const bool silent = live && isSilent(one, snapshot.uptimeSeconds);
        rows.push_back({cell(one.name), live ? stateOf(one, silent) : unknownText(),
                        cell(one.roles), cell(one.address), cell(one.place.host),
                        cell(one.place.zone), versionOf(one)});
        inks << (silent ? theme_.tokens().failed : theme_.tokens().text);
    }
    rows_->setRowInks(std::move(inks));
    rows_->setRows(std::move(rows));
    // What says nothing new leaves its room to the rest.
    table_->setColumnHidden(kHostColumn,
                            std::ranges::all_of(snapshot.machines, [](const auto& one) {
                                return one.place.host == one.name;
                            }));
    table_->setColumnHidden(
        kZoneColumn, std::ranges::all_of(snapshot.machines,
                                         [](const auto& one) { return one.place.zone.empty(); }));
    fitColumns(*table_);
    table_->setFixedHeight(table_->horizontalHeader()->sizeHint().height()
                           + std::min(rows_->rowCount(), kRowsShown) * space::kRowHeight
                           + 2 * space::kInCard);
}

}  // namespace foreshard::ui
