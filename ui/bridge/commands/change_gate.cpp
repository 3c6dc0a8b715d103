#include "ui/bridge/commands/change_gate.h"

#include <QStringList>

namespace foreshard::ui {

GateVerdict judgeChange(const Access& access, const Change& change)
{
    if (access.readOnly || (access.guarded && !access.ask)) return GateVerdict::kRefuse;
    const bool needsConsent = access.guarded || change.disruptive || !change.warning.isEmpty();
    return needsConsent && access.ask ? GateVerdict::kAsk : GateVerdict::kApply;
}

Change withWarning(Change change, const QString& warning)
{
    if (!warning.isEmpty()) change.warning = warning;
    return change;
}

QString questionText(const Change& change)
{
    QStringList parts{change.title + u'?'};
    if (!change.warning.isEmpty()) parts.append(QStringLiteral("\u26A0 ") + change.warning);
    if (!change.cost.isEmpty()) parts.append(change.cost);
    return parts.join(u' ');
}

}  // namespace foreshard::ui
