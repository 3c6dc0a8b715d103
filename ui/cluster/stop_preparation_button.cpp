#include "ui/cluster/stop_preparation_button.h"

#include "ui/theme/formatting.h"
#include "ui/widgets/change_dialog.h"

namespace foreshard::ui {

StopPreparationButton::StopPreparationButton(EngineBridge& bridge, ClusterPanel& panel)
    : QObject(&panel),
      bridge_(bridge),
      button_(panel.addButton(tr("Prepare to stop"), [this] { begin(); })),
      progress_(panel.addNote())
{
    progress_->setAccessibleName(tr("Maintenance"));
    progress_->hide();
    connect(&bridge_, &EngineBridge::figuresChanged, this, &StopPreparationButton::advance);
    setMachine({});
}

void StopPreparationButton::setMachine(const std::string& machine)
{
    machine_ = machine;
    const SnapshotPtr& now = bridge_.newest();
    const bool isOffered = now && !now->machines.empty() && now->diagnosis.isKnown();
    button_->setVisible(isOffered);
    if (!isOffered) return button_->setEnabled(false);
    const StopVerdict verdict = stopVerdictOf(*now, machine);
    enableUnless(
        *button_,
        {changeObstacle(bridge_), machine.empty() ? tr("Select a machine.") : QString(),
         preparation_ ? tr("Wait until the last action has finished.") : QString(),
         verdict.safety == StopSafety::kAfterHandOver ? QString() : engineText(verdict.text)});
}

void StopPreparationButton::begin()
{
    const Change change{
        .title = tr("Prepare to stop machine %1").arg(plainText(machine_)),
        .verb = tr("Hand over"),
        .cost = tr("The other machines take over its leadership and its work. The machine keeps "
                   "running until you stop it."),
        .disruptive = true};
    confirmChange(button_, bridge_.access(), change, [this, machine = machine_] {
        ready_.clear();
        preparation_.emplace(machine);
        clock_.start();
        advance();
    });
}

void StopPreparationButton::advance()
{
    constexpr qint64 kPatienceMs = 600'000;
    if (!bridge_.takesCommands()) return;
    if (!ready_.empty() && stopVerdictOf(*bridge_.newest(), ready_).safety != StopSafety::kReady) {
        ready_.clear();
        progress_->hide();
    }
    if (!preparation_) return;
    const StopVerdict verdict = preparation_->advance(*bridge_.newest(), clock_.elapsed());
    const QString name = plainText(preparation_->machine());
    const bool isLate = clock_.hasExpired(kPatienceMs);
    progress_->show();
    if (verdict.safety == StopSafety::kAfterHandOver && !isLate) {
        progress_->setText(tr("Machine %1 is handing over\u2026").arg(name));
        if (verdict.step) bridge_.send(*verdict.step, {}, {.confirmed = true});
        return;
    }
    ready_ = verdict.safety == StopSafety::kReady ? preparation_->machine() : std::string();
    preparation_.reset();
    if (verdict.safety == StopSafety::kReady)
        return progress_->setText(
            tr("\u2713 Machine %1 can be stopped now. Uncordon it after its restart.").arg(name));
    progress_->setText(tr("\u2715 Machine %1 is not ready: %2")
                           .arg(name, isLate ? tr("the handover took more than 10 minutes")
                                             : engineText(verdict.text)));
}

}  // namespace foreshard::ui
