#pragma once
// Finds and escapes CSV cells that a spreadsheet would run as formulas (OWASP, "CSV Injection").
// Pure.
#include <charconv>
#include <string>
#include <string_view>

namespace foreshard {

// A signed decimal number, such as -5 or +1.5e3, is not a formula.
inline bool startsFormula(std::string_view cell)
{
    if (cell.empty()) return false;
    const char first = cell.front();
    if (first == '=' || first == '@' || first == '\t' || first == '\r') return true;
    if (first != '+' && first != '-') return false;
    cell.remove_prefix(1);
    // from_chars also accepts a second sign, "inf" and "nan".
    if (cell.substr(0, 1).find_first_of("0123456789.") != 0) return true;
    double number = 0;
    const char* const last = cell.data() + cell.size();
    return std::from_chars(cell.data(), last, number).ptr != last;
}

// Prefixes a formula with an apostrophe. Apply CSV quoting to the result.
inline std::string escapeFormula(std::string_view cell)
{
    std::string escaped(startsFormula(cell) ? 1 : 0, '\'');
    escaped.append(cell);
    return escaped;
}

}  // namespace foreshard
