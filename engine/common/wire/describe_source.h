#pragma once
// What the edge says of its source, described: describe.h.
#include "engine/common/model/scaling/offered_load.h"
#include "engine/common/model/snapshot.h"
#include "engine/common/wire/describe.h"
#include "engine/common/wire/describe_assignment.h"

namespace foreshard {

FS_DESCRIBE(SourcePart)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(position, Position);
    FS_DETAIL(end, End);
    FS_DETAIL(state, State);
    FS_DETAIL(skipped, Skipped);
}

FS_DESCRIBE(ShuffleSight)
{
    FS_DETAIL(rowsSent, RowsSent);
    FS_DETAIL(rowsReceived, RowsReceived);
    FS_DETAIL(bytesSent, BytesSent);
    FS_DETAIL(busy, Busy);
    FS_DETAIL(slowest, Slowest);
}

FS_DESCRIBE(TableTime)
{
    FS_DETAIL(table, Table);
    FS_DETAIL(streamMs, StreamMs);
    FS_DETAIL(latestMs, LatestMs);
    FS_DETAIL(awaitedMs, AwaitedMs);
    FS_DETAIL(quietMs, QuietMs);
    FS_DETAIL(active, Active);
    FS_DETAIL(input, Input);
    FS_DETAIL(inputQuietMs, InputQuietMs);
}

FS_DESCRIBE(SourceSight)
{
    FS_DETAIL(parts, Parts);
    FS_DETAIL(unit, Unit);
    FS_DETAIL(waitingFor, WaitingFor);
    FS_DETAIL(partCount, PartCount);
    FS_DETAIL(lag, Lag);
    FS_DETAIL(shuffle, Shuffle);
    FS_DETAIL(times, Times);
    FS_DETAIL(retainedBytes, RetainedBytes);
    FS_DETAIL(expiresMs, ExpiresMs);
}

FS_DESCRIBE(RejectSample)
{
    FS_DETAIL(offset, Offset);
    FS_DETAIL(line, Line);
    FS_DETAIL(reason, Reason);
    FS_DETAIL(part, Part);
    FS_DETAIL(text, Text);
}

FS_DESCRIBE(ReplicaNews)
{
    FS_DETAIL(seq, Seq);
    FS_DETAIL(text, Text);
}

FS_DESCRIBE(TableSnapshot)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(address, Address);
    FS_DETAIL(accepted, Accepted);
    FS_DETAIL(filtered, Filtered);
    FS_DETAIL(rejected, Rejected);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
    FS_DETAIL(timeColumn, TimeColumn);
    FS_DETAIL(delayMs, DelayMs);
    FS_DETAIL(idleMs, IdleMs);
    FS_DETAIL(settled, Settled);
}

FS_DESCRIBE(SourceSnapshot)
{
    FS_DETAIL(uri, Uri);
    FS_DETAIL(bytesIn, BytesIn);
    FS_DETAIL(recordsIn, RecordsIn);
    FS_DETAIL(recordsRejected, RecordsRejected);
    FS_DETAIL(bytesInvalidUtf8, BytesInvalidUtf8);
    FS_FIELD(nextOffset, NextOffset);
    FS_DETAIL(startOffset, StartOffset);
    FS_FIELD(end, End);
    FS_DETAIL(lastReject, LastReject);
    FS_FIELD(problem, Problem);
    FS_DETAIL(rejectsByReason, RejectsByReason);
    FS_DETAIL(rejectedLines, RejectedLines);
    FS_DETAIL(blankLines, BlankLines);
    FS_DETAIL(timesUnreadable, TimesUnreadable);
    FS_DETAIL(firstReject.line, FirstRejectLine);
    FS_DETAIL(firstReject.reason, FirstRejectReason);
    FS_DETAIL(newestReject.line, NewestRejectLine);
    FS_DETAIL(newestReject.reason, NewestRejectReason);
    FS_DETAIL(note, Note);
    FS_DETAIL(recordsFiltered, RecordsFiltered);
    FS_DETAIL(streamTimeMs, StreamTimeMs);
    FS_DETAIL(sight, Sight);
    FS_DETAIL(rejectSamples, RejectSamples);
    FS_DETAIL(acknowledgement, Acknowledgement);
    FS_DETAIL(replicaNews, ReplicaNews);
    FS_DETAIL(instructionSet, InstructionSet);
    FS_DETAIL(slowRows, SlowRows);
    FS_DETAIL(problemCode, ProblemCode);
    FS_DETAIL(blockedNanos, BlockedNanos);
    FS_DETAIL(tables, Tables);
}

FS_DESCRIBE(FlowSnapshot)
{
    FS_DETAIL(measured, Measured);
    FS_DETAIL(readPerSecond, ReadPerSecond);
    FS_DETAIL(writtenPerSecond, WrittenPerSecond);
    FS_DETAIL(lagMs, LagMs);
    FS_DETAIL(unreadRecords, UnreadRecords);
    FS_DETAIL(unappliedRecords, UnappliedRecords);
    FS_DETAIL(sourceBlocked, SourceBlocked);
    FS_DETAIL(shardsBlocked, ShardsBlocked);
    FS_DETAIL(inputLagMs, InputLagMs);
    FS_DETAIL(sinkLagMs, SinkLagMs);
}

FS_DESCRIBE(BusyRange)
{
    FS_FIELD(slots, Slots);
    FS_FIELD(share, Share);
}

FS_DESCRIBE(SourceOffer)
{
    FS_DETAIL(uptimeNanos, UptimeNanos);
    FS_FIELD(records, Records);
    FS_FIELD(waiting, Waiting);
    FS_FIELD(backfilling, Backfilling);
    FS_DETAIL(busy, Busy);
    FS_DETAIL(backfill.first, BackfillFirst);
    FS_DETAIL(backfill.records, BackfillRecords);
}

}  // namespace foreshard
