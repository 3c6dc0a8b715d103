// Which rows of a table come first.
#include "engine/archive/results.h"

#include <algorithm>
#include <numeric>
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

Rank rankOf(const Cell& cell)
{
    if (const auto* whole = std::get_if<std::uint64_t>(&cell))
        return {0, static_cast<double>(*whole)};
    if (const auto* number = std::get_if<Number>(&cell)) return {0, number->value};
    if (const auto* text = std::get_if<BytesView>(&cell)) return {1, 0, Bytes(*text)};
    return {};
}

bool comesFirst(const Rank& a, const Rank& b, bool descending)
{
    if (a.kind != b.kind) return a.kind < b.kind;
    const auto& [low, high] = descending ? std::tie(b, a) : std::tie(a, b);
    return a.kind == 0 ? low.number < high.number : low.text < high.text;
}

}  // namespace

void ResultTable::choose(const std::vector<std::size_t>& rows)
{
    std::vector<std::size_t> places;
    places.reserve(rows.size());
    for (const std::size_t row : rows)
        places.push_back(placeOf(row));
    chosen_ = std::move(places);
}

Result<ResultOrder> parseOrder(const std::string& text, const std::vector<std::string>& columns)
{
    ResultOrder order;
    std::string_view name = text;
    for (const std::string_view direction : {kDescending, kAscending}) {
        if (!name.ends_with(direction)) continue;
        name.remove_suffix(direction.size());
        order.descending = direction == kDescending;
        break;
    }
    if (name == "key") return order;
    const auto found = std::find(columns.begin(), columns.end(), name);
    if (found != columns.end()) {
        order.column = static_cast<std::size_t>(found - columns.begin()) + 1;
        return order;
    }
    std::string known = "key";
    for (const std::string& column : columns)
        known += ", " + column;
    return Error{Errc::kInvalid, "order by " + printable(text) + ": there is no such column: give "
                                     + known + ", with desc behind it for the highest first"};
}

void arrange(ResultTable& table, const ResultOrder& order, std::size_t most)
{
    std::vector<std::size_t> rows(table.size());
    std::iota(rows.begin(), rows.end(), std::size_t{0});
    most = std::min(most, rows.size());
    if (order.column == 0) {
        if (order.descending) std::reverse(rows.begin(), rows.end());
    } else {
        std::vector<Rank> ranks;
        std::vector<Cell> cells;
        for (const std::size_t row : rows) {
            table.cells(row, cells);
            ranks.push_back(rankOf(cells[order.column - 1]));
        }
        std::partial_sort(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(most),
                          rows.end(), [&](std::size_t a, std::size_t b) {
                              if (comesFirst(ranks[a], ranks[b], order.descending)) return true;
                              return !comesFirst(ranks[b], ranks[a], order.descending) && a < b;
                          });
    }
    rows.resize(most);
    table.choose(rows);
}

}  // namespace foreshard
