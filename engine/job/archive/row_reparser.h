#pragma once
// RowReparser parses stored rows for another job, each with the header of its file.
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/job/archive/referenced_rows.h"
#include "engine/job/archive/replay/replay_source.h"
#include "engine/job/archive/source_heads.h"
#include "engine/job/archive/stored_batch.h"

#include <map>

namespace foreshard {

class RowReparser {
public:
    // REQUIRES: both jobs are valid.
    explicit RowReparser(ReplayRequest request);

    const ReplayRequest& request() const { return request_; }
    SourceKind kind() const { return sources_.front()->kind; }
    bool mixesPartitions() const { return mixesPartitions_; }
    bool readsMessages(std::size_t source = 0) const
    {
        return sources_.at(source)->kind == SourceKind::kServer;
    }

    // Takes the next batch with records off `frames`; it is empty at their end. `taken` gets its
    // frames. kGap: a record is missing.
    Result<StoredBatch> nextBatch(std::span<const FrameEntry>& frames,
                                  std::span<const FrameEntry>* taken = nullptr);
    // Appends consecutive rows of one origin to `out`, and moves origin.lines past them.
    Status parse(std::span<const RecordView> rows, RowOrigin& origin, ParsedBatch& out);
    // The origin's rows will be parsed from the first one again.
    void restart(std::uint64_t origin) { headers_.erase(origin); }
    // After the last row. kInvalid: no file had a column that the job needs.
    Status finish() const;

private:
    bool isOfSet(const RowOrigin& origin) const
    {
        const std::vector<NamedSource>& all = request_.stored.sources;
        return !origin.name.empty()
               && (all.empty() || origin.name != all.at(sourceOfOrigin(origin.number)).name);
    }
    Result<std::unique_ptr<RecordParser>> newParser(const RowOrigin& origin, std::size_t source);
    Status parseWithHeader(std::span<const RecordView> rows, const RowOrigin& origin,
                           ParsedBatch& out);
    Status parseWholeRows(std::span<const RecordView> rows, const RowOrigin& origin,
                          ParsedBatch& out);

    ReplayRequest request_;
    std::vector<const SourceDescriptor*> sources_;
    SourceHeads heads_;
    ReferencedRows referenced_{request_.archive, request_.wanted};
    std::vector<bool> hasHeader_;             // by source
    std::map<std::uint64_t, Bytes> headers_;  // by origin
    // By source and header.
    std::map<std::pair<std::size_t, Bytes>, std::unique_ptr<RecordParser>> parsers_;
    // By source, the columns that every file so far lacks.
    // By source: the first column that a file lacks, and that file.
    std::map<std::size_t, std::pair<std::string, std::string>> lackedColumns_;
    Offset nextExpected_;
    bool mixesPartitions_ = false;
};

}  // namespace foreshard
