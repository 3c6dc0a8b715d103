#include "ui/cluster/machine_process_buttons.h"

#include "engine/common/model/maintenance.h"
#include "ui/bridge/console_hooks.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/change_dialog.h"

namespace foreshard::ui {

MachineProcessButtons::MachineProcessButtons(EngineBridge& bridge, ClusterPanel& panel)
    : QObject(&panel), bridge_(bridge), problem_(panel.addNote())
{
    problem_->setProperty("role", QStringLiteral("failed"));
    problem_->hide();
    kill_ = panel.addButton(tr("Kill"), [this] {
        const SnapshotPtr& now = bridge_.newest();
        const StopVerdict verdict = now ? stopVerdictOf(*now, machine_) : StopVerdict();
        const Change change{.title = tr("Kill machine %1").arg(plainText(machine_)),
                            .verb = tr("Kill the machine"),
                            .cost = tr("It ends at once, as in a crash, and stays down until you "
                                       "start it."),
                            .warning = verdict.safety == StopSafety::kUnsafe && now
                                           ? tr("The machine is %1.").arg(engineText(verdict.text))
                                           : QString(),
                            .disruptive = true};
        confirm(change, bridge_.hooks()->killMachine(machine_));
    });
    kill_->setProperty("role", QStringLiteral("danger"));
    start_ = panel.addButton(tr("Start"), [this] {
        confirm({tr("Start machine %1").arg(plainText(machine_)), tr("Start the machine")},
                bridge_.hooks()->startMachine(machine_));
    });
    refresh();
}

void MachineProcessButtons::setMachine(const std::string& machine)
{
    machine_ = machine;
    refresh();
}

void MachineProcessButtons::refresh()
{
    const auto& hooks = bridge_.hooks();
    const bool offered = hooks && hooks->isMachineRunning && !bridge_.readOnly();
    for (QPushButton* button : {kill_, start_}) {
        button->setVisible(offered);
        if (!offered) button->setEnabled(false);
    }
    if (!offered) return;
    const std::optional<bool> runs = hooks->isMachineRunning(machine_);
    QString locked;
    if (!runs) locked = tr("Select a machine on this computer.");
    if (working_) locked = tr("Wait until the last action has finished.");
    if (bridge_.rewound()) locked = tr("Return to live to change the cluster.");
    enableUnless(*kill_, {locked, runs == true ? QString() : tr("This machine is not running.")});
    enableUnless(*start_, {locked, runs == true ? tr("This machine is running.") : QString()});
}

void MachineProcessButtons::confirm(const Change& change, const Work<bool>& work)
{
    confirmChange(kill_, bridge_.access(), change, [this, work] {
        working_ = true;
        refresh();
        workAside(this, work, [this](const Result<bool>& outcome) {
            working_ = false;
            problem_->setVisible(!outcome.ok());
            if (!outcome.ok()) problem_->setText(errorText(outcome.error()));
            refresh();
        });
    });
}

}  // namespace foreshard::ui
