#include "engine/job/archive/remote_results.h"

#include "engine/common/wire/output_codec.h"
#include "engine/common/wire/varint.h"
#include "engine/job/archive/view_health.h"
#include "engine/query/pipeline/plan_codec.h"

namespace foreshard {
namespace {

// A column of a view has its kind and scale. In the dialect postgresql, which release 0.4.0 cannot
// run, it has its whole type instead.
enum LayoutForm : std::uint8_t {
    kOperatorLayout,
    kViewLayout,
    kPostgresViewLayout
};
// Added to the form if the number of skipped rows follows it.
constexpr std::uint64_t kHasSkippedRows = 16;
// Added if the job's time zone follows. The columns then have their whole types in both dialects.
constexpr std::uint64_t kHasTimeZone = 32;

LayoutForm layoutFormOf(const JobResult& result)
{
    if (result.view == nullptr) return kOperatorLayout;
    return result.dialect == sql::SqlDialect::kPostgres ? kPostgresViewLayout : kViewLayout;
}

void appendPiece(Bytes& out, BytesView piece)
{
    appendVarint(out, piece.size());
    out += piece;
}

BytesView takePiece(NumberReader& reader) { return reader.takeBytes(takeVarint(reader)); }

void appendNames(Bytes& out, const std::vector<std::string>& names)
{
    appendVarint(out, names.size());
    for (const std::string& name : names)
        appendPiece(out, name);
}

std::vector<std::string> takeNames(NumberReader& reader)
{
    std::vector<std::string> names;
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left)
        names.emplace_back(takePiece(reader));
    return names;
}

// A list of the top records of each key needs no ranking across keys.
const OperatorPlan* rankingOf(const JobResult& result)
{
    const bool ranks = result.top != nullptr && result.top->kind != OperatorKind::kTopRecords;
    return ranks ? result.top : nullptr;
}

void appendLayout(Bytes& out, const CompiledJob& job, const JobResult& result,
                  std::uint64_t skippedRows, bool hasCondition)
{
    appendNames(out, job.description().viewNames());
    appendNames(out, result.keyColumns);
    appendNames(out, result.columns);
    appendVarint(out, result.timed ? 1 : 0);
    const LayoutForm form = layoutFormOf(result);
    // Only a condition needs the zone, and the previous release cannot read a reply that has it.
    const bool hasZone = hasCondition && !result.timeZone.empty() && result.timeZone != "UTC";
    appendVarint(out,
                 form + (skippedRows > 0 ? kHasSkippedRows : 0) + (hasZone ? kHasTimeZone : 0));
    if (skippedRows > 0) appendVarint(out, skippedRows);
    if (hasZone) appendPiece(out, result.timeZone);
    for (std::size_t i = 0; result.view != nullptr && i < result.columns.size(); ++i) {
        if (form == kPostgresViewLayout || hasZone) {
            appendPiece(out, sql::encodeType(result.view->columns.at(i).type));
            continue;
        }
        appendNumber(out, static_cast<std::uint8_t>(result.view->columns.at(i).type.kind));
        appendNumber(out, result.view->columns[i].type.scale);
    }
    const OperatorPlan* const top = rankingOf(result);
    appendVarint(out, top != nullptr ? top->top : 0);
    if (top == nullptr) return;
    appendVarint(out, static_cast<std::uint64_t>(top->spanMs));
    appendPiece(out, top->by);
}

ResultQuery queryOf(const ResultsCommand& command, const JobResult& result)
{
    ResultQuery query;
    query.name = command.name;
    query.withOpenWindows = command.withOpenWindows;
    query.streamTimeMs = std::max(query.streamTimeMs, command.streamTimeMs);
    if (command.asOf != ResultsCommand::kAll) query.asOf = command.asOf;
    if (query.asOf) query.streamTimeMs = kNoTime;
    // A top list is ranked before rows are selected from it.
    if (rankingOf(result) != nullptr) return query;
    if (command.byKey) {
        query.key = command.key;
        return query;
    }
    query.rows = {command.where, command.orderBy, {}};
    if (command.limit != ResultsCommand::kAll) query.rows.limit = command.limit;
    return query;
}

void takeOperators(NumberReader& reader, std::vector<OperatorSnapshot>& operators)
{
    const std::uint64_t count = takeVarint(reader);
    for (std::size_t i = 0; i < count && reader.ok(); ++i) {
        OperatorSnapshot& one = i < operators.size() ? operators[i] : operators.emplace_back();
        one.name = takePiece(reader);
        one.text = takePiece(reader);
        one.figures.late += takeVarint(reader);
    }
}

}  // namespace

Result<Bytes> readResultPart(Disk& disk, const DataDirectory& data, const ResultsCommand& command)
{
    const auto stored = storedJobOf(disk, data);
    if (!stored.ok() && stored.error().code == Errc::kNotFound) return Bytes();
    if (!stored.ok()) return stored.error();
    const CompiledJob& job = **stored;
    if (command.isView)
        FS_TRY_STATUS(job.description().traits.check(JobCommand::kResultsOfView, command.name));
    FS_TRY(const std::size_t index, job.findResult(command.name));
    const JobResult& result = job.results()[index];
    FS_TRY(const ResultTable table, readResults(disk, data, job, queryOf(command, result)));
    FS_TRY_STATUS(checkHealth(table));
    Bytes part;
    appendLayout(part, job, result, table.health().skippedRows, !command.where.empty());
    appendVarint(part, table.operators().size());
    for (const OperatorSnapshot& one : table.operators()) {
        appendPiece(part, one.name);
        appendPiece(part, one.text);
        appendVarint(part, one.figures.late);
    }
    appendVarint(part, table.size());
    std::vector<Cell> cells;
    Bytes packed;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.cells(row, cells);
        packed.clear();
        packCells(packed, cells);
        appendPiece(part, table.key(row));
        appendPiece(part, packed);
        if (part.size() > std::min(command.bytesMax, ResultsCommand::kBytesMax))
            return Error{Errc::kInvalid,
                         "results: there are too many rows for one reply: select fewer with "
                         "--where or --limit, or use --data"};
    }
    return part;
}

void RemoteResults::takeLayout(NumberReader& reader, sql::OutputHealth& health)
{
    viewNames_ = takeNames(reader);
    result_.keyColumns = takeNames(reader);
    result_.columns = takeNames(reader);
    result_.timed = takeVarint(reader) != 0;
    const std::uint64_t marks = takeVarint(reader);
    if ((marks & kHasSkippedRows) != 0) health.skippedRows += takeVarint(reader);
    const bool hasZone = (marks & kHasTimeZone) != 0;
    if (hasZone) result_.timeZone = takePiece(reader);
    const std::uint64_t form = marks % kHasSkippedRows;
    if (form == kPostgresViewLayout) result_.dialect = sql::SqlDialect::kPostgres;
    result_.view = form != kOperatorLayout ? &view_ : nullptr;
    view_.columns.clear();
    for (std::size_t i = 0; result_.view != nullptr && i < result_.columns.size(); ++i) {
        if (form == kPostgresViewLayout || hasZone) {
            const auto type = sql::decodeType(takePiece(reader));
            view_.columns.push_back(
                {result_.columns[i], type.value_or(sql::DataType{sql::TypeKind::kText})});
            continue;
        }
        const auto kind = static_cast<sql::TypeKind>(reader.take<std::uint8_t>());
        view_.columns.push_back({result_.columns[i], {kind, reader.take<std::uint8_t>()}});
    }
    top_.top = takeVarint(reader);
    result_.top = top_.top > 0 ? &top_ : nullptr;
    if (top_.top == 0) return;
    top_.spanMs = static_cast<std::int64_t>(takeVarint(reader));
    top_.by = takePiece(reader);
}

Result<ResultTable> RemoteResults::merge(BytesView parts, const ResultsCommand& command)
{
    if (parts.empty())
        return Error{Errc::kNotFound,
                     "results: the job has not ingested a record yet: see `foreshard ctl status`"};
    ResultContent content;
    NumberReader reader(parts);
    std::size_t count = 0;
    for (; reader.ok() && !reader.rest().empty(); ++count) {
        takeLayout(reader, content.health);
        takeOperators(reader, content.operators);
        for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left) {
            const BytesView key = takePiece(reader);
            content.rows.push_back({key, {nullptr, takePiece(reader)}});
        }
    }
    const bool hasRank = result_.top == nullptr || std::ranges::count(result_.columns, top_.by) > 0
                         || std::ranges::count(result_.keyColumns, top_.by) > 0;
    if (!reader.ok() || !hasRank || result_.columns.size() + result_.keyColumns.size() == 0)
        return Error{Errc::kCorrupt, "results: the reply is unreadable: use the engine's version"};
    content.sorted = count == 1;
    ResultTable table(result_, std::move(content));
    if (command.byKey) table.keepKey(command.key);
    return table;
}

}  // namespace foreshard
