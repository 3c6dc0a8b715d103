#include "engine/cluster/partition/log/log_history.h"

#include <algorithm>

namespace foreshard::partition_log {

Result<Summary> readSummary(BrokerLog& log, LogExtent extent)
{
    FS_TRY(const Cursor anchor, FencedLog::findAnchor(log, extent));
    FencedLog reader(anchor);
    Summary summary;
    const auto take = [&](BytesView bytes) -> Status {
        if (bytes.empty()) {
            summary.claimed(reader.cursor().owner);
            return {};
        }
        FS_TRY(const Entry entry, decodeLogEntry(bytes));
        return summary.apply(entry, bytes.size());
    };
    FS_TRY_STATUS(reader.readUntil(log, extent.end, take));
    return summary;
}

Result<std::uint64_t> historyStart(BrokerLogs& logs, std::uint32_t partition)
{
    const std::unique_ptr<BrokerLog> log = logs.open("p-" + std::to_string(partition));
    FS_TRY(const LogExtent extent, log->extent());
    FS_TRY(const Summary summary, readSummary(*log, extent));
    // The writer releases history before it trims, and a SpaceKeeper trims without releasing.
    return std::max(extent.first, summary.marks.front().cursor.position);
}

}  // namespace foreshard::partition_log
