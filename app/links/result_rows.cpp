#include "app/links/result_rows.h"

#include "engine/common/base/letter_case.h"
#include "engine/connectors/format/field_values.h"
#include "engine/job/archive/remote_results.h"
#include "engine/job/archive/results.h"
#include "engine/job/archive/verify.h"
#include "engine/job/archive/view_health.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/whole_file.h"
#include "engine/common/model/plain_text.h"
#include "ui/bridge/result_bars.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <sstream>
#include <utility>

namespace foreshard {
namespace {

std::string shownText(const Cell& cell)
{
    if (const auto* json = std::get_if<JsonText>(&cell)) return printable(json->text);
    const auto* text = std::get_if<BytesView>(&cell);
    return text == nullptr ? csvCell(cell) : printable(*text);
}

// The key, or the cells of a view between line feeds.
std::string searchedText(const ResultTable& table, std::size_t row)
{
    if (!table.isView()) return std::string(table.key(row));
    std::vector<Cell> cells;
    table.cells(row, cells);
    std::string text = "\n";
    for (const Cell& cell : cells)
        text.append(shownText(cell)) += '\n';
    return text;
}

bool hasValue(const ResultTable& table, std::size_t row, const std::string& value)
{
    if (!table.isView()) return table.key(row) == value;
    return searchedText(table, row).find('\n' + value + '\n') != std::string::npos;
}

std::vector<std::size_t> fitting(const ResultTable& table, const std::string& asked)
{
    std::istringstream stream(lowerCase(asked));
    const std::vector<std::string> words(std::istream_iterator<std::string>{stream}, {});
    std::vector<std::size_t> rows;
    for (std::size_t row = 0; row < table.size(); ++row) {
        if (asked.starts_with('=')) {
            if (hasValue(table, row, asked.substr(1))) rows.push_back(row);
            continue;
        }
        const std::string key = words.empty() ? std::string() : lowerCase(searchedText(table, row));
        if (std::all_of(words.begin(), words.end(),
                        [&](const std::string& word) { return key.find(word) != key.npos; }))
            rows.push_back(row);
    }
    return rows;
}

std::optional<double> figureIn(const Cell& cell)
{
    if (const auto* whole = std::get_if<std::uint64_t>(&cell)) return static_cast<double>(*whole);
    if (const auto* number = std::get_if<Number>(&cell)) return number->value;
    if (const auto* exact = std::get_if<ExactNumber>(&cell)) return exact->toDouble();
    if (const auto* number = std::get_if<LongNumber>(&cell)) return parseNumber(number->text);
    return std::nullopt;
}

void addRows(const ResultTable& table, std::size_t most, ui::ResultRows& answer)
{
    answer.kinds.resize(answer.headers.size());
    ResultTable::Line line;
    for (std::size_t row = 0; row < std::min(most, table.size()); ++row) {
        table.line(row, line);
        line.cells.resize(answer.headers.size());
        addResultRow(line.cells, answer);
        if (!table.isView()) answer.keyOfRow.emplace_back(table.key(row));
        Bytes& values = answer.cellsOfRow.emplace_back();
        for (const Cell& cell : line.cells)
            values.append(jsonCell(cell)) += '\0';
    }
}

ui::Fold foldOf(const std::string& column, const OperatorPlan& plan)
{
    for (const AggregateCall& call : plan.aggregates.calls) {
        if (call.name != column) continue;
        if (call.function == AggregateFunction::kMin) return ui::Fold::kLowest;
        if (call.function == AggregateFunction::kMax) return ui::Fold::kHighest;
        if (call.function == AggregateFunction::kCount || call.function == AggregateFunction::kSum)
            return ui::Fold::kSum;
    }
    return ui::Fold::kMean;
}

// Calls visit(ms, cells) for each row that begins with a time.
template <class Visit>
void forTimedRows(const ResultTable& table, Visit visit)
{
    std::vector<Cell> cells;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.cells(row, cells);
        const auto* time = std::get_if<EventTime>(&cells.front());
        if (time != nullptr && isEventTime(time->ms)) visit(time->ms, cells);
    }
}

ui::ResultBars barsOf(const ResultTable& table, const OperatorPlan& plan, std::int64_t watermarkMs)
{
    ui::ResultBars bars;
    if (plan.kind == OperatorKind::kAggregate) return bars;  // its first column may be a time too
    std::int64_t first = kNeverMs;
    std::int64_t last = kNoTime;
    const bool windows = plan.kind == OperatorKind::kWindow;
    forTimedRows(table, [&](std::int64_t ms, const std::vector<Cell>& cells) {
        first = std::min(first, ms);
        last = std::max(last, ms);
        if (!windows && plan.kind != OperatorKind::kSession) return;
        const auto* end = std::get_if<EventTime>(&cells[1]);
        if (end != nullptr && end->ms > watermarkMs)
            bars.openFromMs = std::min(bars.openFromMs, ms);
    });
    if (first > last) return bars;
    const std::int64_t months = plan.alignment.everyMonths;  // no bar may get two of them
    const std::int64_t everyMs = months > 0 ? months * 28 * kDayMs : plan.everyMs;
    bars.stepMs = ui::barStepFor(last - first, windows ? everyMs : 1000);
    bars.fromMs = floorTo(first, bars.stepMs);
    const auto barOf = [&bars](std::int64_t ms) {
        return static_cast<std::size_t>((ms - bars.fromMs) / bars.stepMs);
    };
    const std::vector<std::string>& columns = table.columns();
    // In the place of the time, the rows are counted.
    std::vector tallies(columns.size(), std::vector<ui::BarTally>(barOf(last) + 1));
    forTimedRows(table, [&](std::int64_t ms, const std::vector<Cell>& cells) {
        tallies.front()[barOf(ms)].add(1);
        for (std::size_t i = 1; i < columns.size(); ++i)
            if (const auto figure = figureIn(cells[i])) tallies[i][barOf(ms)].add(*figure);
    });
    for (std::size_t i = 1; i < columns.size(); ++i)
        addSeries(bars, {columns[i], foldOf(columns[i], plan)}, tallies[i]);
    addSeries(bars, {}, tallies.front());
    return bars;
}

// Of a view, only the name is set.
OperatorPlan operatorNamed(const CompiledJob& job, const std::string& name)
{
    const JobDescription& parts = job.description();
    for (const OperatorPlan& plan : parts.operators)
        if (plan.name == name) return plan;
    if (!parts.operators.empty()) return parts.operators.front();
    OperatorPlan view;
    if (std::ranges::count(parts.viewNames(), name) > 0) view.name = name;
    return view;
}

struct StoredResults {
    std::unique_ptr<CompiledJob> job;
    OperatorPlan plan;
    ResultTable table;
};

Result<StoredResults> readStored(const std::string& data, const ui::ResultQuestion& question)
{
    PosixDisk disk;
    FS_TRY_STATUS(attachRepository(disk, data));
    FS_TRY(auto job, storedJobOf(disk, data));
    const OperatorPlan plan = operatorNamed(*job, question.name);
    ResultQuery query;
    query.name = plan.name;
    query.asOf = question.asOf;
    query.rows.where = question.where;
    query.withOpenWindows = question.withOpenWindows;
    // A running engine removes segments meanwhile that no longer count.
    Result<ResultTable> read = readResults(disk, data, *job, query);
    for (int again = 0; again < 3 && !read.ok() && read.error().code == Errc::kNotFound; ++again)
        read = readResults(disk, data, *job, query);
    if (!read.ok()) return read.error();
    FS_TRY_STATUS(checkHealth(*read));
    return StoredResults{std::move(job), plan, std::move(*read)};
}

ui::ResultBars barsOfTexts(const ResultTable& table)
{
    constexpr std::size_t kChartedRowsMax = 500'000;
    ui::ResultRows texts;
    texts.headers = table.header();
    texts.kinds.resize(texts.headers.size());
    ResultTable::Line line;
    for (std::size_t row = 0; table.size() <= kChartedRowsMax && row < table.size(); ++row) {
        table.line(row, line);
        addResultRow(line.cells, texts);
    }
    return ui::barsOverTime(texts);
}

void addViewNames(const std::vector<std::string>& names, const std::string& shown,
                  ui::ResultRows& answer)
{
    for (const std::string& name : names) {
        if (name == shown) answer.member = answer.operators.size();
        OperatorSnapshot& view = answer.operators.emplace_back();
        view.name = view.text = name;
    }
}

Result<std::size_t> writeRows(ResultTable& table, const ui::ResultQuestion& question,
                              const std::string& path)
{
    table.choose(fitting(table, question.words));
    if (question.by && *question.by < table.header().size())
        arrange(table, {*question.by, true}, table.size());
    WholeFile file("results", path, "folder");
    FS_TRY_STATUS(file.write(formatCsv(table, For::kSpreadsheet)));
    FS_TRY_STATUS(file.finish());
    return table.size();
}

// Owns what its table borrows.
struct FetchedResults {
    Bytes parts;
    RemoteResults remote;

    Result<ResultTable> fetch(const ui::AskEngine& ask, const ui::ResultQuestion& question,
                              std::uint64_t limit, const std::string& orderBy = {})
    {
        ResultsCommand asked{.name = question.name, .where = question.where, .limit = limit};
        asked.orderBy = orderBy;
        asked.asOf = question.asOf.value_or(ResultsCommand::kAll);
        asked.withOpenWindows = question.withOpenWindows;
        FS_TRY(CommandReply reply, ask({.body = asked}, 2min));
        parts = std::move(reply.results);
        FS_TRY(ResultTable table, remote.merge(parts, asked));
        FS_TRY_STATUS(selectRows(table, {asked.where, asked.orderBy, limit}));
        return table;
    }
};

}  // namespace

void addResultRow(const std::vector<Cell>& cells, ui::ResultRows& answer)
{
    std::vector<std::string>& texts = answer.rows.emplace_back();
    for (const Cell& cell : cells) {
        ui::ColumnKind& kind = answer.kinds[texts.size()];
        if (figureIn(cell)) kind = ui::ColumnKind::kNumber;
        if (std::holds_alternative<EventTime>(cell)) kind = ui::ColumnKind::kTime;
        texts.push_back(shownText(cell));
    }
}

ui::ResultRows resultRowsOf(ResultTable& table, const OperatorPlan& plan,
                            const ui::ResultQuestion& question)
{
    ui::ResultRows answer;
    answer.headers = table.header();
    answer.operators = table.operators();
    for (std::size_t i = 0; i < answer.operators.size(); ++i)
        if (answer.operators[i].name == plan.name) answer.member = i;
    for (std::size_t i = 0; plan.top > 0 && i < answer.headers.size(); ++i)
        if (answer.headers[i] == plan.by) answer.rankedBy = i;
    answer.isView = table.isView();
    answer.all = table.size();
    table.choose(fitting(table, question.words));
    answer.fitting = table.size();
    if (plan.timed())
        answer.overTime = barsOf(table, plan, answer.operators[answer.member].watermarkMs);
    else if (table.isView() || std::ranges::count(answer.headers, "window_start") > 0)
        answer.overTime = barsOfTexts(table);
    if (question.by && *question.by < answer.headers.size())
        arrange(table, {*question.by, true}, question.most);
    addRows(table, question.most, answer);
    return answer;
}

Result<ui::ResultRows> readResultRows(const std::string& data, const ui::ResultQuestion& question)
{
    FS_TRY(StoredResults stored, readStored(data, question));
    ui::ResultRows answer = resultRowsOf(stored.table, stored.plan, question);
    addViewNames(stored.job->description().viewNames(), stored.plan.name, answer);
    return answer;
}

Result<ui::ResultRows> fetchResultRows(const ui::AskEngine& ask, const ui::ResultQuestion& question)
{
    constexpr std::uint64_t kFetchedRowsMax = 20'000;
    FetchedResults fetched;
    // The engine cannot search for words.
    std::uint64_t limit = question.words.empty() ? kFetchedRowsMax + 1 : ResultsCommand::kAll;
    Result<ResultTable> table = fetched.fetch(ask, question, limit);
    // Wide rows or many partitions may exceed the size of a reply.
    if (!table.ok() && table.error().code == Errc::kInvalid && question.words.empty())
        table = fetched.fetch(ask, question, limit = question.most + 1);
    if (!table.ok()) return table.error();
    const bool hasMore = table->size() == limit;
    if (hasMore && question.by && *question.by < table->header().size())
        table = fetched.fetch(ask, question, limit, table->header()[*question.by] + " desc");
    if (!table.ok()) return table.error();
    FS_TRY_STATUS(selectRows(*table, {{}, {}, limit - 1}));
    OperatorPlan plan;
    plan.name = question.name;
    ui::ResultRows answer = resultRowsOf(*table, plan, question);
    answer.hasMore = hasMore;
    addViewNames(fetched.remote.viewNames(), question.name, answer);
    return answer;
}

Result<std::size_t> exportFetchedRows(const ui::AskEngine& ask, const ui::ResultQuestion& question,
                                      const std::string& path)
{
    FetchedResults fetched;
    FS_TRY(ResultTable table, fetched.fetch(ask, question, ResultsCommand::kAll));
    return writeRows(table, question, path);
}

Result<std::size_t> exportResultRows(const std::string& data, const ui::ResultQuestion& question,
                                     const std::string& path)
{
    FS_TRY(StoredResults stored, readStored(data, question));
    return writeRows(stored.table, question, path);
}

Result<std::string> checkStored(const std::string& data, const WorkWatch& watch)
{
    PosixDisk disk;
    FS_TRY_STATUS(attachRepository(disk, data));
    FS_TRY(const VerifyReport report, verifyDataDirectory(disk, data, watch));
    if (!report.problems.empty()) {
        const VerifyProblem& first = report.problems.front();
        return Error{report.gap ? Errc::kGap : Errc::kCorrupt,
                     std::to_string(report.problems.size()) + " problems, the first in "
                         + printable(first.file) + " at " + std::to_string(first.position) + ": "
                         + printable(first.text) + ": `foreshard verify --data` lists them all"};
    }
    return "No problems found: " + std::to_string(report.records) + " records in "
           + std::to_string(report.frames) + " frames, " + std::to_string(report.checkpoints)
           + " checkpoints, " + std::to_string(report.files) + " files";
}

}  // namespace foreshard
