#pragma once
// What sources reach beyond one file of the Disk. The program opens these doors; a simulation has
// none.
#include "engine/common/base/log.h"
#include "engine/common/base/names.h"
#include "engine/common/base/partition_share.h"
#include "engine/common/env/file_tree.h"
#include "engine/common/model/data_directory.h"
#include "engine/connectors/source/shares/input_trace.h"
#include "engine/connectors/source/source.h"

#include <functional>
#include <memory>

namespace foreshard {

// As the arguments of openSource().
struct SourceRequest {
    const StreamSchema& schema;
    const SourcePosition& resumeAt;
    double ratePerSecond = 0;
    bool finishAtEnd = false;
    SourceHelp help;
    Disk* disk = nullptr;

    // The newest data format that the source may store. It is older than kDataFormat during a
    // cluster's rolling upgrade.
    std::uint32_t dataFormat() const;
};

enum class FileOrder : std::uint8_t {
    kName,
    kTime,
    kFound,
    kEventTime
};
template <>
inline constexpr std::array kNames<FileOrder> = {"name", "time", "found", "event-time"};

struct SourceDoors {
    // For SourceKind::kServer and columnar files; see connectSources().
    std::function<Result<std::unique_ptr<Source>>(const SourceRequest&)> openBroker;
    // In place of the stream's own source, which stays where it is; may be empty.
    std::function<Result<std::unique_ptr<Source>>(const SourceRequest&)> openInstead = {};

    // See file_set_source.h.
    std::shared_ptr<FileTree> files = {};
    std::string dataDirectory = {};
    std::optional<FileOrder> order = {};  // see mergesFiles()
    bool follow = false;
    bool adopt = false;  // the files may lie elsewhere than before

    PartitionShare partition = {};  // only its input partitions and files are read
    // Reads batches of the source `help.only` again (shares/input_trace.h). Waits for nothing.
    std::function<Result<std::unique_ptr<SourceReplay>>(const SourceRequest&,
                                                        std::vector<InputTrace>)>
        openReplay = {};
    // Traces may become unreadable sooner than expected, so checkpoints should cover their batches
    // now. Called on any thread; may be empty.
    std::function<void()> onTracesAtRisk = {};
    std::uint32_t dataFormat = kDataFormat;  // see SourceRequest
    LogSink log = {};        // for what a source creates or leaves on a server; may be empty
    bool runsAlone = false;  // no other process can take the source over
    // While rows flow, the edge reads at multiples of this period on the wall clock. 0: at once.
    Nanos readPeriod{0};
};

inline std::uint32_t SourceRequest::dataFormat() const
{
    return help.doors != nullptr ? help.doors->dataFormat : kDataFormat;
}

}  // namespace foreshard
