#include "engine/query/pipeline/scalar/exact_number.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/value_order.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// The outcomes for which a comparison is true.
constexpr unsigned kIfLess = 1;
constexpr unsigned kIfEqual = 2;
constexpr unsigned kIfGreater = 4;

template <class T>
std::int64_t holdsFor(unsigned outcomes, T a, T b)
{
    return outcomes >> (static_cast<unsigned>(a >= b) + static_cast<unsigned>(a > b)) & 1U;
}

// Nothing unless the operand is a constant that this scale can hold.
std::optional<std::int64_t> constantAtScale(const Operand& operand, std::uint8_t scale)
{
    std::int64_t scaled = 0;
    const bool fits = operand.isConstant() && operand.type.scale < scale
                      && !__builtin_mul_overflow(operand.cell(0),
                                                 exact::tenTo(scale - operand.type.scale), &scaled);
    return fits ? std::optional(scaled) : std::nullopt;
}

void compareColumns(KernelCall& c, unsigned outcomes)
{
    const DataType left = c.in[0].type;
    const DataType right = c.in[1].type;
    if (left.isText() && (outcomes == kIfEqual || outcomes == (kIfLess | kIfGreater))) {
        c.forEachRow([&] { return (c.text(0) == c.text(1)) == (outcomes == kIfEqual); });
    } else if (left.isText()) {
        c.forEachRow(
            [&] { return holdsFor(outcomes, compareTexts(c.text(0), c.text(1), left), 0); });
    } else if (left.kind == TypeKind::kDouble) {
        c.forEachPair(
            [=](auto a, auto b) { return holdsFor(outcomes, doubleOfCell(a), doubleOfCell(b)); });
    } else if (left.scale == right.scale) {
        c.forEachPair([=](auto a, auto b) { return holdsFor(outcomes, a, b); });
    } else if (const std::optional<std::int64_t> limit = constantAtScale(c.in[1], left.scale)) {
        c.forEachPair([=, b = *limit](auto a, auto /*b*/) { return holdsFor(outcomes, a, b); });
    } else {
        const std::int64_t leftUnit = exact::tenTo(left.scale);
        const std::int64_t rightUnit = exact::tenTo(right.scale);
        c.forEachPair([=](auto a, auto b) {
            return holdsFor(outcomes, exact::Wide{a} * rightUnit, exact::Wide{b} * leftUnit);
        });
    }
}

// NULL equals NULL here.
bool sameAt(const Operand& a, const Operand& b, std::size_t row)
{
    if (!a.type.isText()) return a.cell(row) == b.cell(row);
    return a.text(row) == b.text(row) && a.isNullAt(row) == b.isNullAt(row);
}

bool lessAt(const Operand& a, const Operand& b, std::size_t row)
{
    if (a.type.isText()) return compareTexts(a.text(row), b.text(row), a.type) < 0;
    if (a.type.kind != TypeKind::kDouble) return a.cell(row) < b.cell(row);
    return doubleOfCell(a.cell(row)) < doubleOfCell(b.cell(row));
}

// Stores NULL if there is no operand.
void storeChosen(KernelCall& c, std::size_t row, const Operand* chosen)
{
    if (c.out.type.isText())
        c.out.texts[row] = chosen == nullptr ? kNullText : chosen->text(row);
    else
        c.out.cells[row] = chosen == nullptr ? kNullCell : chosen->cell(row);
}

void chooseExtreme(KernelCall& c, bool greatest)
{
    for (std::size_t row = 0; row < c.rows; ++row) {
        const Operand* best = nullptr;
        for (const Operand& one : c.in) {
            if (one.isNullAt(row)) continue;
            if (best == nullptr || lessAt(*best, one, row) == greatest) best = &one;
        }
        storeChosen(c, row, best);
    }
}

void searchEachItem(KernelCall& c)
{
    for (std::size_t row = 0; row < c.rows; ++row) {
        std::int64_t found = 0;
        for (std::size_t i = 1; i < c.in.size() && found != 1; ++i) {
            if (c.in[0].isNullAt(row) || c.in[i].isNullAt(row))
                found = kNullCell;
            else if (sameAt(c.in[0], c.in[i], row))
                found = 1;
        }
        c.out.cells[row] = found;
    }
}

// A list of literals is sorted once.
Result<Kernel> prepareInList(const Scalar& call)
{
    static constexpr auto kShorterFirst = [](BytesView a, BytesView b) {
        return a.size() != b.size() ? a.size() < b.size() : a < b;
    };
    std::vector<std::int64_t> cells;
    std::vector<std::string> texts;
    for (const Scalar& item : std::span(call.arguments).subspan(1)) {
        if (item.kind != Scalar::Kind::kLiteral || item.cell == kNullCell)
            return Kernel(searchEachItem);
        item.type.isText() ? texts.push_back(item.text) : cells.push_back(item.cell);
    }
    std::sort(cells.begin(), cells.end());
    std::sort(texts.begin(), texts.end(), kShorterFirst);
    return Kernel([cells, texts](KernelCall& c) {
        c.forEachRow([&] {
            return texts.empty()
                       ? std::binary_search(cells.begin(), cells.end(), c.cell(0))
                       : std::binary_search(texts.begin(), texts.end(), c.text(0), kShorterFirst);
        });
    });
}

}  // namespace

void addComparisons(FunctionTable& table)
{
    table.add("=(ANY, ANY) BOOLEAN", [](KernelCall& c) { compareColumns(c, kIfEqual); });
    table.add("<>(ANY, ANY) BOOLEAN",
              [](KernelCall& c) { compareColumns(c, kIfLess | kIfGreater); });
    table.add("<(ANY, ANY) BOOLEAN", [](KernelCall& c) { compareColumns(c, kIfLess); });
    table.add("<=(ANY, ANY) BOOLEAN", [](KernelCall& c) { compareColumns(c, kIfLess | kIfEqual); });
    table.add(">(ANY, ANY) BOOLEAN", [](KernelCall& c) { compareColumns(c, kIfGreater); });
    table.add(">=(ANY, ANY) BOOLEAN",
              [](KernelCall& c) { compareColumns(c, kIfGreater | kIfEqual); });
    table.add("in(ANY, ANY, ANY*) BOOLEAN", prepareInList);
    table.add("greatest(ANY, ANY*) ANY", [](KernelCall& c) { chooseExtreme(c, true); });
    table.add("least(ANY, ANY*) ANY", [](KernelCall& c) { chooseExtreme(c, false); });
    table.add("not(BOOLEAN) BOOLEAN",
              [](KernelCall& c) { c.forEachRow([&] { return 1 - c.cell(0); }); });
    table.add("is_null(ANY) BOOLEAN", [](KernelCall& c) {
        for (std::size_t row = 0; row < c.rows; ++row)
            c.out.cells[row] = c.in[0].isNullAt(row) ? 1 : 0;
    });
    table.add("is_true(BOOLEAN) BOOLEAN", [](KernelCall& c) {
        for (std::size_t row = 0; row < c.rows; ++row)
            c.out.cells[row] = c.in[0].cell(row) == 1 ? 1 : 0;
    });
    table.add("is_distinct(ANY, ANY) BOOLEAN", [](KernelCall& c) {
        for (std::size_t row = 0; row < c.rows; ++row)
            c.out.cells[row] = sameAt(c.in[0], c.in[1], row) ? 0 : 1;
    });
    // The value of a subquery, given its number of rows.
    table.add("$single(ANY, BIGINT) ANY", [](KernelCall& c) {
        for (std::size_t row = 0; row < c.rows; ++row) {
            const bool isAmbiguous = c.in[1].cell(row) > 1;
            if (isAmbiguous) c.context.errors.add("a subquery used as a value has several rows");
            storeChosen(c, row, isAmbiguous ? nullptr : c.in.data());
        }
    });
    table.add("nullif(ANY, ANY) ANY", [](KernelCall& c) {
        for (std::size_t row = 0; row < c.rows; ++row)
            storeChosen(c, row, sameAt(c.in[0], c.in[1], row) ? nullptr : c.in.data());
    });
}

}  // namespace foreshard::sql
