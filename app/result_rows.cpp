#include "app/result_rows.h"

#include "engine/archive/results.h"
#include "engine/archive/verify.h"
#include "engine/env/real/posix_disk.h"
#include "engine/model/plain_text.h"

#include <algorithm>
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

std::vector<std::size_t> fitting(const ResultTable& table, const std::string& asked)
{
    std::istringstream stream(lowered(asked));
    const std::vector<std::string> words(std::istream_iterator<std::string>{stream}, {});
    std::vector<std::size_t> rows;
    for (std::size_t row = 0; row < table.size(); ++row) {
        const std::string key =
            words.empty() ? std::string() : lowered(std::string(table.key(row)));
        if (std::all_of(words.begin(), words.end(),
                        [&](const std::string& word) { return key.find(word) != key.npos; }))
            rows.push_back(row);
    }
    return rows;
}

std::vector<std::string> textsOf(const ResultTable& table, std::size_t row,
                                 std::vector<Cell>& cells)
{
    std::vector<std::string> texts = {printable(table.key(row))};
    table.cells(row, cells);
    for (const Cell& cell : cells) {
        const auto* text = std::get_if<BytesView>(&cell);
        texts.push_back(text == nullptr ? csvCell(cell) : printable(*text));
    }
    return texts;
}

}  // namespace

Result<ui::ResultRows> readResultRows(const std::string& data, const ui::ResultQuestion& question)
{
    PosixDisk disk;
    FS_TRY(const auto keyed, operatorOf(disk, data));
    ResultQuery query;
    query.asOf = question.asOf;
    // A running engine removes segments meanwhile that no longer count.
    Result<ResultTable> read = readResults(disk, data, *keyed, query);
    for (int again = 0; again < 3 && !read.ok() && read.error().code == Errc::kNotFound; ++again)
        read = readResults(disk, data, *keyed, query);
    if (!read.ok()) return read.error();
    ResultTable& table = *read;
    ui::ResultRows answer;
    answer.headers = {"key"};
    answer.headers.insert(answer.headers.end(), table.columns().begin(), table.columns().end());
    answer.allKeys = table.size();
    table.choose(fitting(table, question.words));
    answer.keys = table.size();
    const ResultOrder highestFirst{question.by ? *question.by + 1 : 0, true};
    const bool known = question.by && *question.by < table.columns().size();
    arrange(table, known ? highestFirst : ResultOrder{}, question.most);
    std::vector<Cell> cells;
    for (std::size_t row = 0; row < table.size(); ++row) {
        answer.rows.push_back(textsOf(table, row, cells));
        answer.keyOfRow.emplace_back(table.key(row));
    }
    return answer;
}

Result<std::string> checkStored(const std::string& data, const WorkWatch& watch)
{
    PosixDisk disk;
    FS_TRY(const VerifyReport report, verifyDataDirectory(disk, data, watch));
    if (!report.problems.empty()) {
        const VerifyProblem& first = report.problems.front();
        return Error{report.gap ? Errc::kGap : Errc::kCorrupt,
                     std::to_string(report.problems.size()) + " problems, the first in "
                         + printable(first.file) + " at " + std::to_string(first.position) + ": "
                         + printable(first.text) + ": `foreshard verify --data` lists them all"};
    }
    return "All sound: " + std::to_string(report.records) + " records in "
           + std::to_string(report.frames) + " frames, " + std::to_string(report.checkpoints)
           + " checkpoints, " + std::to_string(report.files) + " files";
}

}  // namespace foreshard
