// Which rows of a table are wanted, and which come first.
#include "engine/common/base/letter_case.h"
#include "engine/job/archive/results.h"
#include "engine/job/archive/view_query.h"
#include "engine/connectors/expression/expression.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/nearest_name.h"

#include <algorithm>
#include <numeric>
#include <re2/re2.h>
#include <string_view>
#include <utility>

namespace foreshard {
namespace {

constexpr std::string_view kDescending = " desc";
constexpr std::string_view kAscending = " asc";

// Numbers before texts, and both before nothing.
struct Rank {
    int kind = 2;
    double number = 0;
    Bytes text = {};
};

// A key is ordered by its bytes; another text that is a number, as one.
Rank rankOf(const Cell& cell, bool ofKey)
{
    if (const auto* whole = std::get_if<std::uint64_t>(&cell))
        return {0, static_cast<double>(*whole)};
    if (const auto* number = std::get_if<Number>(&cell)) return {0, number->value};
    if (const auto* time = std::get_if<EventTime>(&cell)) return {0, static_cast<double>(time->ms)};
    const auto* const text = std::get_if<BytesView>(&cell);
    if (text == nullptr) return {};
    const std::optional<double> number = ofKey ? std::nullopt : parseNumber(*text);
    return number ? Rank{0, *number} : Rank{1, 0, Bytes(*text)};
}

std::vector<Rank> ranksOf(const ResultTable& table, const ResultOrder& order)
{
    std::vector<Rank> ranks;
    if (table.isView()) {
        for (Bytes& key : viewSortKeys(table, order.column))
            ranks.push_back(key.empty() ? Rank{} : Rank{1, 0, std::move(key)});
        return ranks;
    }
    ResultTable::Line line;
    const bool ofKey = order.column < table.header().size() - table.columns().size();
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        ranks.push_back(rankOf(line.cells[order.column], ofKey));
    }
    return ranks;
}

bool comesFirst(const Rank& a, const Rank& b, bool descending)
{
    if (a.kind != b.kind) return a.kind < b.kind;
    const auto& [low, high] = descending ? std::tie(b, a) : std::tie(a, b);
    return a.kind == 0 ? low.number < high.number : low.text < high.text;
}

// So that sum(total) may be written as the header has it.
std::string withQuotedColumns(std::string_view text, const std::vector<std::string>& header)
{
    std::string out;
    char quote = 0;
    while (!text.empty()) {
        const auto column =
            std::find_if(header.begin(), header.end(), [&](const std::string& name) {
                return quote == 0 && name.ends_with(')') && text.starts_with(name);
            });
        if (column != header.end()) {
            out += '`' + *column + '`';
            text.remove_prefix(column->size());
            continue;
        }
        const char c = text.front();
        if (quote == 0 ? c == '\'' || c == '"' || c == '`' : c == quote)
            quote = quote == 0 ? c : '\0';
        out += c;
        text.remove_prefix(1);
    }
    return out;
}

// Times are compared as texts: one that a column of times is compared with is written as they are.
std::string withWholeTimes(std::string text)
{
    const RE2 compared(R"((?i)((?:window_start|window_end|event_time)\x22?\s*)"
                       R"((?:[<>=!]+|(?:not\s+)?between)\s*')([^']*)(?:('\s+and\s+')([^']*))?)");
    re2::StringPiece parts[5];
    for (std::size_t at = 0; compared.Match(text, at, text.size(), RE2::UNANCHORED, parts, 5);) {
        at = static_cast<std::size_t>(parts[0].data() - text.data());
        std::string whole;
        for (int i = 1; i < 5; ++i) {
            const BytesView part(parts[i].data(), parts[i].size());
            const auto ms = i % 2 == 0 && !parseNumber(part) ? parseEventTime(part) : std::nullopt;
            whole += ms ? isoMoment(*ms) : std::string(part);
        }
        text.replace(at, parts[0].size(), whole);
        at += whole.size();
    }
    return text;
}

FieldText fieldOf(const Cell& cell, std::string& room)
{
    if (const auto* text = std::get_if<BytesView>(&cell)) return *text;
    if (const auto* number = std::get_if<Number>(&cell)) return room = realText(number->value);
    room = csvCell(cell);
    return room.empty() ? FieldText{} : room;
}

}  // namespace

Status keepWhere(ResultTable& table, const std::string& text)
{
    const std::string task = "--where " + printable(text);
    if (table.isView()) return filterView(table, text).during(task);
    const std::vector<std::string>& header = table.header();
    FS_TRY(Expression expression,
           Expression::compile(withQuotedColumns(withWholeTimes(text), header)).during(task));
    std::vector<std::size_t> places;
    for (const std::string& name : expression.fields()) {
        const auto found = std::find(header.begin(), header.end(), name);
        if (found == header.end())
            return Error{Errc::kInvalid, task + ": there is no column '" + printable(name)
                                             + "': the table " + nameAdvice(name, header)};
        places.push_back(static_cast<std::size_t>(found - header.begin()));
    }
    std::vector<std::size_t> kept;
    std::vector<std::string> written(header.size());
    std::vector<FieldText> fields(header.size());
    ResultTable::Line line;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        for (const std::size_t place : places)
            fields[place] = fieldOf(line.cells[place], written[place]);
        const RejectReason reason = expression.evaluate(fields, places);
        if (reason != RejectReason::kNone)
            return Error{Errc::kInvalid, task + ": at the key " + printable(table.key(row)) + ", "
                                             + rejectReasonText(reason)
                                             + ": exclude such rows with nullif() or CAST"};
        if (expression.holds()) kept.push_back(row);
    }
    table.choose(kept);
    return {};
}

Result<ResultOrder> parseOrder(const std::string& text, const std::vector<std::string>& header)
{
    ResultOrder order;
    std::string_view name = text;
    for (const std::string_view direction : {kDescending, kAscending, {" DESC"}, {" ASC"}}) {
        if (!name.ends_with(direction)) continue;
        name.remove_suffix(direction.size());
        order.descending = direction.size() == kDescending.size();
        break;
    }
    auto found = std::find(header.begin(), header.end(), name);
    if (found == header.end())
        found = std::ranges::find_if(
            header, [name](const std::string& column) { return sameName(column, name); });
    order.column = static_cast<std::size_t>(found - header.begin());
    if (found != header.end()) return order;
    std::string known;
    for (const std::string& column : header)
        known += (known.empty() ? "" : ", ") + column;
    return Error{Errc::kInvalid, "order by " + printable(text) + ": unknown column: use " + known
                                     + ", followed by desc for descending order"};
}

void arrange(ResultTable& table, const ResultOrder& order, std::size_t most)
{
    std::vector<std::size_t> rows(table.size());
    std::iota(rows.begin(), rows.end(), std::size_t{0});
    most = std::min(most, rows.size());
    const std::vector<Rank> ranks = ranksOf(table, order);
    std::partial_sort(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(most), rows.end(),
                      [&](std::size_t a, std::size_t b) {
                          if (comesFirst(ranks[a], ranks[b], order.descending)) return true;
                          return !comesFirst(ranks[b], ranks[a], order.descending) && a < b;
                      });
    rows.resize(most);
    table.choose(rows);
}

Status selectRows(ResultTable& table, const RowSelection& selection)
{
    if (!selection.where.empty()) FS_TRY_STATUS(keepWhere(table, selection.where));
    const std::size_t most = std::min(table.size(), selection.limit.value_or(table.size()));
    if (!selection.orderBy.empty()) {
        FS_TRY(const ResultOrder order, parseOrder(selection.orderBy, table.header()));
        arrange(table, order, most);
    } else if (selection.limit) {
        std::vector<std::size_t> first(most);
        std::iota(first.begin(), first.end(), std::size_t{0});
        table.choose(first);
    }
    return {};
}

}  // namespace foreshard
