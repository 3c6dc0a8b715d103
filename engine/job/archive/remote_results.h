#pragma once
// Results on their way to a client (FORMAT.md). A part describes its own table, so the client needs
// neither the job nor its code.
#include "engine/common/model/command.h"
#include "engine/common/wire/little_endian.h"
#include "engine/job/archive/results.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard {

// The part of one data directory. Empty if the directory has no job yet.
Result<Bytes> readResultPart(Disk& disk, const DataDirectory& data, const ResultsCommand& command);

// Merges parts as readMergedResults() merges directories.
class RemoteResults {
public:
    RemoteResults() = default;
    RemoteResults(const RemoteResults&) = delete;
    RemoteResults& operator=(const RemoteResults&) = delete;

    // The table borrows this object and `parts`. The caller applies selectRows(). Call once.
    Result<ResultTable> merge(BytesView parts, const ResultsCommand& command);
    const std::vector<std::string>& viewNames() const { return viewNames_; }

private:
    void takeLayout(NumberReader& reader, sql::OutputHealth& health);

    JobResult result_;
    sql::Output view_;
    OperatorPlan top_;
    std::vector<std::string> viewNames_;
};

}  // namespace foreshard
