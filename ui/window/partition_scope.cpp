#include "ui/window/partition_scope.h"

#include "ui/bridge/partition_texts.h"
#include "ui/theme/tokens.h"
#include "ui/widgets/empty_label.h"

#include <QBoxLayout>
#include <QMenu>
#include <QPushButton>

namespace foreshard::ui {

QWidget* makePartitionBar(EngineBridge& bridge, QWidget* parent)
{
    auto* bar = new QFrame(parent);
    bar->setProperty("role", QStringLiteral("message"));
    auto* back = new QPushButton(QObject::tr("\u2190 All partitions"), bar);
    back->setShortcut(QKeySequence(Qt::ALT | Qt::Key_Up));
    back->setToolTip(back->shortcut().toString(QKeySequence::NativeText));
    auto* label = new QLabel(bar);
    auto* row = new QHBoxLayout(bar);
    row->setContentsMargins(space::kInCard, 0, space::kBetweenCards, 0);
    row->setSpacing(space::kBetweenCards);
    row->addWidget(back);
    row->addWidget(label, 1);
    QObject::connect(back, &QPushButton::clicked, bar,
                     [&bridge] { bridge.link().watchPartition(kNoPartition); });
    const auto refresh = [&bridge, bar, back, label] {
        const std::uint32_t open = bridge.newest() ? bridge.newest()->partition : kNoPartition;
        bar->setVisible(open != kNoPartition);
        if (open == kNoPartition) return;
        back->setEnabled(bridge.newestSight() == EngineSight::kLive);
        label->setText(QObject::tr("Showing partition %1").arg(open));
        label->setToolTip(
            QObject::tr("All pages, figures and commands apply to partition %1.").arg(open));
    };
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, bar, refresh);
    refresh();
    return bar;
}

QWidget* makePartitionPrompt(EngineBridge& bridge, QWidget* parent)
{
    auto* prompt = new QWidget(parent);
    auto* open = new QPushButton(QObject::tr("Open partition"), prompt);
    auto* column = new QVBoxLayout(prompt);
    column->setSpacing(space::kBetweenCards);
    column->addStretch();
    column->addWidget(
        makeEmptyLabel(QObject::tr("This view shows one partition at a time. Each partition has "
                                   "its own shards, checkpoints and forecasts."),
                       prompt));
    column->addWidget(open, 0, Qt::AlignHCenter);
    column->addStretch();
    prompt->setFocusProxy(open);
    prompt->hide();
    QObject::connect(open, &QPushButton::clicked, prompt, [&bridge, open] {
        auto* menu = new QMenu(open);
        menu->setAttribute(Qt::WA_DeleteOnClose);
        for (const PartitionSnapshot& one : bridge.newest()->partitions) {
            const auto watch = [&bridge, id = one.id] { bridge.link().watchPartition(id); };
            menu->addAction(partitionTitle(one.id), open, watch)
                ->setEnabled(canOpen(one) && bridge.newestSight() == EngineSight::kLive);
        }
        menu->popup(open->mapToGlobal(open->rect().bottomLeft()));
    });
    return prompt;
}

}  // namespace foreshard::ui
