#pragma once
// The diagnosis and its inputs, described: describe.h.
#include "engine/common/model/diagnosis.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

FS_DESCRIBE(TimeShare)
{
    FS_DETAIL(kind, Kind);
    FS_DETAIL(stage, Stage);
    FS_DETAIL(name, Name);
    FS_DETAIL(machine, Machine);
    FS_DETAIL(load, Load);
    FS_DETAIL(line, Line);
}

FS_DESCRIBE(HotKey)
{
    FS_DETAIL(stage, Stage);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(key, Key);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
    FS_DETAIL(stagePerSecond, StagePerSecond);
}

FS_DESCRIBE(Finding)
{
    FS_DETAIL(code, Code);
    FS_DETAIL(severity, Severity);
    FS_DETAIL(text, Text);
    FS_DETAIL(advice, Advice);
    FS_DETAIL(sinceMs, SinceMs);
    FS_DETAIL(stage, Stage);
    FS_DETAIL(line, Line);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(machine, Machine);
}

FS_DESCRIBE(IncidentCause)
{
    FS_DETAIL(code, Code);
    FS_DETAIL(severity, Severity);
    FS_DETAIL(text, Text);
    FS_DETAIL(advice, Advice);
    FS_DETAIL(beganMs, BeganMs);
    FS_DETAIL(seenMs, SeenMs);
}

FS_DESCRIBE(Incident)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(beganMs, BeganMs);
    FS_DETAIL(seenMs, SeenMs);
    FS_DETAIL(isOver, IsOver);
    FS_DETAIL(causes, Causes);
    FS_DETAIL(lagMaxMs, LagMaxMs);
    FS_DETAIL(rowsMissing, RowsMissing);
    FS_DETAIL(effect, Effect);
    FS_DETAIL(revision, Revision);
    FS_DETAIL(notified, Notified);
}

FS_DESCRIBE(OutlookPoint)
{
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(measured, Measured);
    FS_DETAIL(low, Low);
    FS_DETAIL(expected, Expected);
    FS_DETAIL(high, High);
}

FS_DESCRIBE(Outlook)
{
    FS_DETAIL(code, Code);
    FS_DETAIL(text, Text);
    FS_DETAIL(accuracy, Accuracy);
    FS_DETAIL(warns, Warns);
    FS_DETAIL(atMs, AtMs);
    FS_DETAIL(unit, Unit);
    FS_DETAIL(limit, Limit);
    FS_DETAIL(curve, Curve);
}

FS_DESCRIBE(Diagnosis)
{
    FS_DETAIL(summary, Summary);
    FS_DETAIL(findings, Findings);
    FS_DETAIL(outlooks, Outlooks);
    FS_DETAIL(incidents, Incidents);
    FS_DETAIL(alertTarget, AlertTarget);
    FS_DETAIL(alertProblem, AlertProblem);
    FS_DETAIL(survivor, Survivor);
}

FS_DESCRIBE(TestAlertCommand) {}

}  // namespace foreshard
