#pragma once
// The wire descriptions of capacity control; see describe.h.
#include "engine/common/model/scaling/autoscale.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

FS_DESCRIBE(MinuteLoad)
{
    FS_DETAIL(load, Load);
    FS_DETAIL(backlog, Backlog);
    FS_DETAIL(cpu, Cpu);
    FS_DETAIL(nanosPerRecord, NanosPerRecord);
    FS_DETAIL(bytesPerRecord, BytesPerRecord);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
}

FS_DESCRIBE(LoadSeries)
{
    FS_DETAIL(first, First);
    FS_DETAIL(minutes, Minutes);
}

FS_DESCRIBE(CapacityTerms)
{
    FS_DETAIL(minNodes, MinNodes);
    FS_DETAIL(maxNodes, MaxNodes);
    FS_DETAIL(leadMs, LeadMs);
    FS_DETAIL(lateAfterMs, LateAfterMs);
    FS_DETAIL(lateShare, LateShare);
}

FS_DESCRIBE(ForecastPoint)
{
    FS_DETAIL(minute, Minute);
    FS_DETAIL(p10, P10);
    FS_DETAIL(p50, P50);
    FS_DETAIL(p90, P90);
    FS_DETAIL(capacity, Capacity);
}

FS_DESCRIBE(BacktestStep)
{
    FS_DETAIL(arrived, Arrived);
    FS_DETAIL(forecast, Forecast);
}

FS_DESCRIBE(RatePoint)
{
    FS_DETAIL(minute, Minute);
    FS_DETAIL(p10, P10);
    FS_DETAIL(p50, P50);
    FS_DETAIL(p90, P90);
}

FS_DESCRIBE(RateOutlook)
{
    FS_DETAIL(first, First);
    FS_DETAIL(stepMinutes, StepMinutes);
    FS_DETAIL(horizonSteps, HorizonSteps);
    FS_DETAIL(past, Past);
    FS_DETAIL(future, Future);
}

FS_DESCRIBE(CapacityAdvice)
{
    FS_DETAIL(at, At);
    FS_DETAIL(gate, Gate);
    FS_DETAIL(model, Model);
    FS_DETAIL(problem, Problem);
    FS_DETAIL(savedShare, SavedShare);
    FS_DETAIL(replayedMinutes, ReplayedMinutes);
    FS_DETAIL(peak, Peak);
    FS_DETAIL(capacity, Capacity);
    FS_DETAIL(curve, Curve);
    FS_DETAIL(rates, Rates);
}

FS_MESSAGE(CapacityRequest)
{
    FS_FIELD(historyId, HistoryId);
    FS_DETAIL(terms, Terms);
    FS_FIELD(historyFirst, HistoryFirst);
    FS_FIELD(historyEnd, HistoryEnd);
    FS_DETAIL(part, Part);
}

FS_MESSAGE(CapacityReply)
{
    FS_FIELD(historyId, HistoryId);
    FS_FIELD(receivedEnd, ReceivedEnd);
    FS_DETAIL(advice, Advice);
}

FS_DESCRIBE(AutoscaleSettings)
{
    FS_DETAIL(mode, Mode);
    FS_DETAIL(minNodes, MinNodes);
    FS_DETAIL(maxNodes, MaxNodes);
    FS_DETAIL(lateAfterMs, LateAfterMs);
    FS_DETAIL(lateShare, LateShare);
}

FS_DESCRIBE(AutoscaleCommand)
{
    FS_FIELD(setsMode, SetsMode);
    FS_FIELD(mode, Mode);
    FS_FIELD(minNodes, MinNodes);
    FS_FIELD(maxNodes, MaxNodes);
    FS_FIELD(lateAfterMs, LateAfterMs);
    FS_DETAIL(lateShare, LateShare);
    FS_FIELD(accept, Accept);
    FS_DETAIL(pausesClock, PausesClock);
    FS_DETAIL(resumesClock, ResumesClock);
}

FS_DESCRIBE(ExpectCommand)
{
    FS_FIELD(cancel, Cancel);
    FS_DETAIL(factor, Factor);
    FS_FIELD(atMs, AtMs);
    FS_FIELD(inMs, InMs);
    FS_FIELD(forMs, ForMs);
}

FS_DESCRIBE(SeedLoadCommand) { FS_DETAIL(series, Series); }

FS_DESCRIBE(LoadHistoryCommand)
{
    FS_FIELD(first, First);
    FS_FIELD(minutes, Minutes);
}

FS_DESCRIBE(LoadExpectation)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(factor, Factor);
    FS_DETAIL(declaredMs, DeclaredMs);
    FS_DETAIL(fromMs, FromMs);
    FS_DETAIL(untilMs, UntilMs);
    FS_DETAIL(baseLoad, BaseLoad);
    FS_DETAIL(baseFixed, BaseFixed);
}

FS_DESCRIBE(CapacityAction)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(kind, Kind);
    FS_DETAIL(cause, Cause);
    FS_DETAIL(fromNodes, FromNodes);
    FS_DETAIL(toNodes, ToNodes);
    FS_DETAIL(reactiveNodes, ReactiveNodes);
    FS_DETAIL(load, Load);
    FS_DETAIL(expectedLoad, ExpectedLoad);
    FS_DETAIL(forecastMs, ForecastMs);
    FS_DETAIL(takenMs, TakenMs);
    FS_DETAIL(readyMs, ReadyMs);
    FS_DETAIL(loadCameMs, LoadCameMs);
    FS_DETAIL(reactiveMs, ReactiveMs);
    FS_DETAIL(evaluated, Evaluated);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(text, Text);
}

FS_DESCRIBE(CapacityTotals)
{
    FS_DETAIL(nodeSeconds, NodeSeconds);
    FS_DETAIL(records, Records);
    FS_DETAIL(lateRecords, LateRecords);
    FS_DETAIL(nodeHoursSaved, NodeHoursSaved);
    FS_DETAIL(lateRecordsSaved, LateRecordsSaved);
}

FS_DESCRIBE(CapacitySample)
{
    FS_DETAIL(minute, Minute);
    FS_DETAIL(load, Load);
    FS_DETAIL(forecast, Forecast);
    FS_DETAIL(nodes, Nodes);
    FS_DETAIL(reactiveNodes, ReactiveNodes);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
    FS_DETAIL(comparedMinutes, ComparedMinutes);
    FS_DETAIL(nodeMinutes, NodeMinutes);
    FS_DETAIL(reactiveNodeMinutes, ReactiveNodeMinutes);
    FS_DETAIL(records, Records);
    FS_DETAIL(lateRecords, LateRecords);
    FS_DETAIL(work, Work);
    FS_DETAIL(reactiveLateWork, ReactiveLateWork);
}

FS_DESCRIBE(IncidentOutcome)
{
    FS_DETAIL(work, Work);
    FS_DETAIL(lateWork, LateWork);
    FS_DETAIL(nodeHours, NodeHours);
    FS_DETAIL(longestWaitMs, LongestWaitMs);
}

FS_DESCRIBE(CapacityIncident)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(cause, Cause);
    FS_DETAIL(forecastMs, ForecastMs);
    FS_DETAIL(actedMs, ActedMs);
    FS_DETAIL(readyMs, ReadyMs);
    FS_DETAIL(loadCameMs, LoadCameMs);
    FS_DETAIL(reactiveMs, ReactiveMs);
    FS_DETAIL(peakMs, PeakMs);
    FS_DETAIL(endedMs, EndedMs);
    FS_DETAIL(fromNodes, FromNodes);
    FS_DETAIL(toNodes, ToNodes);
    FS_DETAIL(baseLoad, BaseLoad);
    FS_DETAIL(expectedLoad, ExpectedLoad);
    FS_DETAIL(peakLoad, PeakLoad);
    FS_DETAIL(records, Records);
    FS_DETAIL(lateRecords, LateRecords);
    FS_DETAIL(chosen, Chosen);
    FS_DETAIL(reactive, Reactive);
    FS_DETAIL(failedMs, FailedMs);
    FS_DETAIL(recoveredShards, RecoveredShards);
    FS_DETAIL(recoveryMs, RecoveryMs);
    FS_DETAIL(recoveryTargetMs, RecoveryTargetMs);
    FS_DETAIL(sampleMinutes, SampleMinutes);
    FS_DETAIL(samples, Samples);
}

FS_DESCRIBE(PlannedAction)
{
    FS_DETAIL(kind, Kind);
    FS_DETAIL(cause, Cause);
    FS_DETAIL(atMs, AtMs);
    FS_DETAIL(readyMs, ReadyMs);
    FS_DETAIL(fromNodes, FromNodes);
    FS_DETAIL(toNodes, ToNodes);
    FS_DETAIL(shard, Shard);
    FS_DETAIL(text, Text);
}

FS_DESCRIBE(ShardShares)
{
    FS_DETAIL(minute, Minute);
    FS_DETAIL(millionths, Millionths);
}

FS_DESCRIBE(CapacitySnapshot)
{
    FS_DETAIL(mode, Mode);
    FS_DETAIL(terms, Terms);
    FS_DETAIL(nowMs, NowMs);
    FS_DETAIL(clockSpeed, ClockSpeed);
    FS_DETAIL(wanted, Wanted);
    FS_DETAIL(reactiveWanted, ReactiveWanted);
    FS_DETAIL(cause, Cause);
    FS_DETAIL(live, Live);
    FS_DETAIL(starting, Starting);
    FS_DETAIL(draining, Draining);
    FS_DETAIL(offeredLoad, OfferedLoad);
    FS_DETAIL(knownWork, KnownWork);
    FS_DETAIL(leadMeasured, LeadMeasured);
    FS_DETAIL(provisioner, Provisioner);
    FS_DETAIL(problem, Problem);
    FS_DETAIL(advice, Advice);
    FS_DETAIL(historyMinutes, HistoryMinutes);
    FS_DETAIL(expectations, Expectations);
    FS_DETAIL(actions, Actions);
    FS_DETAIL(totals, Totals);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(past, Past);
    FS_DETAIL(planned, Planned);
    FS_DETAIL(shares, Shares);
    FS_DETAIL(incidents, Incidents);
    FS_DETAIL(correction, Correction);
    FS_DETAIL(clockPaused, ClockPaused);
}

FS_MESSAGE(CapacityState)
{
    FS_VERSION(Version, 1);
    FS_DETAIL(configured, Configured);
    FS_DETAIL(settings, Settings);
    FS_DETAIL(leadMs, LeadMs);
    FS_DETAIL(requested, Requested);
    FS_DETAIL(nextExpectation, NextExpectation);
    FS_DETAIL(expectations, Expectations);
    FS_DETAIL(actions, Actions);
    FS_DETAIL(totals, Totals);
    FS_DETAIL(incidents, Incidents);
    FS_DETAIL(lateDebt, LateDebt);
}

}  // namespace foreshard
