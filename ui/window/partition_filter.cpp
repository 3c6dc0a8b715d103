#include "ui/window/partition_filter.h"

#include "ui/bridge/partition_texts.h"
#include "ui/theme/tokens.h"

#include <QBoxLayout>
#include <QComboBox>

namespace foreshard::ui {

QWidget* makePartitionFilter(EngineBridge& bridge, QWidget* parent)
{
    auto* holder = new QWidget(parent);
    auto* box = new QComboBox(holder);
    box->setAccessibleName(QObject::tr("Partition filter"));
    box->setToolTip(
        QObject::tr("Shows only the shards of one partition, on all pages. "
                    "Totals and alerts always cover the whole cluster."));
    box->addItem(QObject::tr("All partitions"), kNoPartition);
    auto* row = new QHBoxLayout(holder);
    row->setContentsMargins(0, 2, space::kBetweenCards, 0);
    row->addWidget(box);
    QObject::connect(box, &QComboBox::currentIndexChanged, &bridge,
                     [&bridge, box] { bridge.setPartitionFilter(box->currentData().toUInt()); });
    const auto refresh = [&bridge, holder, box] {
        const QSignalBlocker quiet(box);
        const SnapshotPtr& now = bridge.newest();
        const int count = now ? static_cast<int>(now->partitions.size()) : 0;
        while (box->count() > count + 1)
            box->removeItem(box->count() - 1);
        for (auto id = static_cast<std::uint32_t>(box->count() - 1); box->count() <= count; ++id)
            box->addItem(partitionTitle(id), id);
        if (box->currentData().toUInt() != bridge.partitionFilter())
            box->setCurrentIndex(box->findData(bridge.partitionFilter()));
        holder->setVisible(count > 1);
    };
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, holder, refresh);
    refresh();
    return holder;
}

}  // namespace foreshard::ui
