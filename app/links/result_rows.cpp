#include "app/links/result_rows.h"

#include "engine/connectors/format/field_values.h"
#include "engine/job/archive/results.h"
#include "engine/job/archive/verify.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/common/env/real/posix_disk.h"
#include "engine/common/env/real/whole_file.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <sstream>
#include <utility>

namespace foreshard {
namespace {

std::string lowered(std::string text)
{
    std::transform(text.begin(), text.end(), text.begin(), [](char letter) {
        return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
    });
    return text;
}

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
    std::istringstream stream(lowered(asked));
    const std::vector<std::string> words(std::istream_iterator<std::string>{stream}, {});
    std::vector<std::size_t> rows;
    for (std::size_t row = 0; row < table.size(); ++row) {
        if (asked.starts_with('=')) {
            if (hasValue(table, row, asked.substr(1))) rows.push_back(row);
            continue;
        }
        const std::string key = words.empty() ? std::string() : lowered(searchedText(table, row));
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

// The figures of one column in one bar.
struct Tally {
    double rows = 0;
    double sum = 0;
    double lowest = HUGE_VAL;
    double highest = -HUGE_VAL;

    void add(double figure)
    {
        *this = {rows + 1, sum + figure, std::min(lowest, figure), std::max(highest, figure)};
    }
    double folded(ui::Fold fold) const
    {
        switch (fold) {
            case ui::Fold::kRows:
                return rows;
            case ui::Fold::kSum:
                return sum;
            case ui::Fold::kLowest:
                return lowest;
            case ui::Fold::kHighest:
                return highest;
            case ui::Fold::kMean:
                return sum / rows;
        }
        return sum;
    }
};

// Nothing of a column without numbers.
void addSeries(ui::ResultBars& bars, ui::ResultSeries series, const std::vector<Tally>& tallies)
{
    bool any = false;
    for (const Tally& tally : tallies) {
        std::optional<double>& bar = series.bars.emplace_back();
        if (tally.rows == 0 || !std::isfinite(tally.folded(series.fold))) continue;
        bar = tally.folded(series.fold);
        any = true;
    }
    if (any) bars.series.push_back(std::move(series));
}

// A multiple of `grainMs`, so that each bar has as many windows; a round one if there is such.
std::int64_t stepFor(std::int64_t spanMs, std::int64_t grainMs)
{
    const std::int64_t least = spanMs / (ui::ResultBars::kBarsMax - 2) + 1;
    if (grainMs >= least) return grainMs;
    for (const std::int64_t seconds : {1, 5, 10, 30, 60, 300, 600, 1800, 3600, 10'800, 21'600,
                                       86'400, 604'800, 1'209'600, 2'419'200}) {
        const std::int64_t step = seconds * 1000;
        if (step >= least && step <= 8 * least && step % grainMs == 0) return step;
    }
    return floorTo(least + grainMs - 1, grainMs);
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
    bars.stepMs = stepFor(last - first, windows ? everyMs : 1000);
    bars.fromMs = floorTo(first, bars.stepMs);
    const auto barOf = [&bars](std::int64_t ms) {
        return static_cast<std::size_t>((ms - bars.fromMs) / bars.stepMs);
    };
    const std::vector<std::string>& columns = table.columns();
    // In the place of the time, the rows are counted.
    std::vector tallies(columns.size(), std::vector<Tally>(barOf(last) + 1));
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
    // A running engine removes segments meanwhile that no longer count.
    Result<ResultTable> read = readResults(disk, data, *job, query);
    for (int again = 0; again < 3 && !read.ok() && read.error().code == Errc::kNotFound; ++again)
        read = readResults(disk, data, *job, query);
    if (!read.ok()) return read.error();
    return StoredResults{std::move(job), plan, std::move(*read)};
}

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
    answer.all = table.size();
    table.choose(fitting(table, question.words));
    answer.fitting = table.size();
    if (plan.timed())
        answer.overTime = barsOf(table, plan, answer.operators[answer.member].watermarkMs);
    if (question.by && *question.by < answer.headers.size())
        arrange(table, {*question.by, true}, question.most);
    addRows(table, question.most, answer);
    return answer;
}

Result<ui::ResultRows> readResultRows(const std::string& data, const ui::ResultQuestion& question)
{
    FS_TRY(StoredResults stored, readStored(data, question));
    ui::ResultRows answer = resultRowsOf(stored.table, stored.plan, question);
    for (const std::string& name : stored.job->description().viewNames()) {
        if (name == stored.plan.name) answer.member = answer.operators.size();
        OperatorSnapshot& view = answer.operators.emplace_back();
        view.name = view.text = name;
    }
    return answer;
}

Result<std::size_t> exportResultRows(const std::string& data, const ui::ResultQuestion& question,
                                     const std::string& path)
{
    FS_TRY(StoredResults stored, readStored(data, question));
    ResultTable& table = stored.table;
    table.choose(fitting(table, question.words));
    if (question.by && *question.by < table.header().size())
        arrange(table, {*question.by, true}, table.size());
    WholeFile file("results", path, "folder");
    FS_TRY_STATUS(file.write(formatCsv(table, For::kSpreadsheet)));
    FS_TRY_STATUS(file.finish());
    return table.size();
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
