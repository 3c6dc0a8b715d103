#include "engine/connectors/source/files/joined_files.h"

#include "engine/common/base/check.h"
#include "engine/common/model/rows/record_gather.h"

namespace foreshard {
namespace {

void addCounts(const ParsedBatch& part, ParsedBatch& out)
{
    for (const auto count :
         {&ParsedBatch::rejected, &ParsedBatch::invalidUtf8, &ParsedBatch::rejectedLines,
          &ParsedBatch::blankLines, &ParsedBatch::filtered, &ParsedBatch::timesUnreadable,
          &ParsedBatch::slowRows, &ParsedBatch::letBytes})
        out.*count += part.*count;
    for (std::size_t reason = 0; reason < out.byReason.size(); ++reason)
        out.byReason[reason] += part.byReason[reason];
}

}  // namespace

void JoinedFiles::add(std::uint64_t number, ParsedBatch rows)
{
    FS_CHECK(!rows.lines.empty());
    origins_.origins.push_back({number, rows.origin, rows.lines.front() - 1});
    records_ += rows.records.size();
    bytes_ += rows.letBytes;
    for (const BytesView piece : rows.pieces)
        bytes_ += piece.size();
    parts_.push_back(std::move(rows));
}

bool JoinedFiles::isFull(std::size_t bytesMax) const
{
    return bytes_ >= bytesMax || (!parts_.empty() && !parts_.back().deferred.empty());
}

Result<ParsedBatch> JoinedFiles::join(FileLedger& ledger, SourcePosition& position)
{
    ParsedBatch parsed = joinParts();
    FS_TRY(position.cursor, ledger.cursor(origins_.origins.back().number));
    if (!origins_.ofRow.empty())
        position.cursor = withRowOrigins(position.cursor, origins_, position.nextOffset);
    return parsed;
}

ParsedBatch JoinedFiles::joinParts()
{
    FS_CHECK(!parts_.empty());
    if (parts_.size() == 1) return std::move(parts_.front());
    ParsedBatch out;
    std::vector<const RecordColumns*> columns;
    std::vector<PickedRow> picks;
    for (ParsedBatch& part : parts_) {
        part.readFields();
        addCounts(part, out);
        out.absentField = part.absentField;
        out.rejects.origins[picks.size()] = part.origin;
        for (const auto& [row, ms] : part.repeated.times)
            out.repeated.times[picks.size() + row] = ms;
        const auto index = static_cast<std::uint32_t>(columns.size());
        for (std::size_t row = 0; row < part.records.size(); ++row) {
            picks.push_back({index, static_cast<std::uint32_t>(row)});
            out.records.raw.push_back(part.records.raw[row]);
        }
        origins_.ofRow.resize(picks.size(), index);
        out.lines.insert(out.lines.end(), part.lines.begin(), part.lines.end());
        out.pieces.insert(out.pieces.end(), part.pieces.begin(), part.pieces.end());
        out.borrowed.insert(out.borrowed.end(), part.borrowed.begin(), part.borrowed.end());
        out.arena.join(std::move(part.arena));
        columns.push_back(&part.records);
    }
    gatherFields(columns, picks, out.records);
    return out;
}

}  // namespace foreshard
