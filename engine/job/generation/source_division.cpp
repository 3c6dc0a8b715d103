#include "engine/job/generation/source_division.h"

#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/connectors/source/shares/partitioning.h"
#include "engine/dataflow/edge/shuffle/shuffle_cursor.h"

#include <algorithm>

namespace foreshard {
namespace {

using Cursors = std::vector<SourceCursor>;

// Partition 0 gets the position of the old partition 0, and the others none.
Cursors undivided(const Cursors& old, std::uint32_t partitions)
{
    Cursors all(partitions);
    all.front() = old.front();
    all.front().position.cursor = Bytes(withoutRowOrigins(old.front().position.cursor));
    all.front().position.stageProgress.clear();
    return all;
}

// Empty positions with the times of `old`. No unread row is earlier than the least stream time.
Cursors withCommonTimes(const Cursors& old, std::uint32_t partitions)
{
    SourcePosition common;
    common.streamTimeMs = kNeverMs;
    for (const SourceCursor& one : old) {
        common.nextOffset = std::max(common.nextOffset, one.position.nextOffset);
        common.line = std::max(common.line, one.position.line);
        common.latestMs = std::max(common.latestMs, one.position.latestMs);
        common.streamTimeMs = std::min(common.streamTimeMs, one.position.streamTimeMs);
    }
    return {partitions, SourceCursor{common}};
}

std::uint32_t inputNumberOf(const PartitionId& input, const NameRange& streams)
{
    if (input.number != PartitionId::kWhole) return static_cast<std::uint32_t>(input.number);
    for (std::uint32_t i = 0; i < streams.count; ++i)
        if (streams.at(i) == input.topic) return i;
    return 0;
}

Result<Cursors> divideSource(const std::string& uri, const Cursors& old, std::uint32_t partitions)
{
    if (!isBrokerUri(uri)) return undivided(old, partitions);
    FS_TRY(const BrokerAddress address, parseBrokerAddress(uri));
    FS_TRY(const NameRange streams, NameRange::parse(address.target));
    std::vector<std::vector<LogPartition>> inputs(partitions);
    for (const SourceCursor& one : old) {
        if (one.position.nextOffset == 0) continue;
        FS_TRY(const auto read, decodeCursor(withoutRowOrigins(one.position.cursor)));
        for (const LogPartition& input : read)
            inputs[inputNumberOf(input.id, streams) % partitions].push_back(input);
    }
    Cursors all = withCommonTimes(old, partitions);
    for (std::uint32_t i = 0; i < partitions; ++i) {
        std::ranges::sort(inputs[i], {}, &LogPartition::id);
        all[i].position.cursor = encodeCursor(inputs[i]);
    }
    return all;
}

}  // namespace

Result<std::vector<SourcePosition>> positionsBySource(const StreamSchema& schema,
                                                      SourcePosition all)
{
    all.cursor = Bytes(withoutRowOrigins(all.cursor));
    if (schema.sources.empty()) return std::vector{all};
    std::vector<SourcePosition> positions(schema.sources.size());
    if (!isInterleaved(all.cursor) && (all.cursor.empty() || positions.size() == 1))
        return positions;
    FS_TRY(const auto cursors, readSourceCursors(all.cursor, positions.size()));
    std::ranges::transform(cursors, positions.begin(), &SourceCursor::position);
    return positions;
}

Result<SourceCursor> positionInShare(const SourcePosition& logged, std::size_t partitions)
{
    if (!ShuffleCursor::isIn(logged)) return SourceCursor{logged};
    FS_TRY(const ShuffleCursor cursor, ShuffleCursor::of(logged, partitions));
    return cursor.sender.source;
}

Result<std::vector<SourceCursor>> divideSources(const StreamSchema& schema,
                                                const std::vector<SourceCursor>& old,
                                                std::uint32_t partitions)
{
    FS_CHECK(!old.empty() && partitions > 0);
    const auto interleaves = [](const auto& one) { return isInterleaved(one.position.cursor); };
    if (std::ranges::none_of(old, interleaves))
        return divideSource(sourceText(schema, 0), old, partitions);
    std::vector<Cursors> bySource(schema.sources.size(), Cursors(old.size()));
    for (std::size_t i = 0; i < old.size(); ++i) {
        if (old[i].position.nextOffset == 0) continue;
        FS_TRY(const Cursors own, readSourceCursors(old[i].position.cursor, bySource.size()));
        for (std::size_t source = 0; source < own.size(); ++source)
            bySource[source][i] = own[source];
    }
    Cursors all = withCommonTimes(old, partitions);
    for (SourceCursor& one : all)
        one.position.cursor = kInterleavedMagic;
    for (std::size_t source = 0; source < bySource.size(); ++source) {
        FS_TRY(const Cursors divided,
               divideSource(sourceText(schema, source), bySource[source], partitions));
        for (std::uint32_t i = 0; i < partitions; ++i)
            appendSourceCursor(all[i].position.cursor, divided[i]);
    }
    return all;
}

}  // namespace foreshard
