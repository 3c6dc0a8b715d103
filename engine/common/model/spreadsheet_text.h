#pragma once
// Finds and escapes CSV cells that a spreadsheet would run as formulas (OWASP, "CSV Injection").
// Pure.
#include <charconv>
#include <string>
#include <string_view>

namespace foreshard {

// Such as "1 days +02:00:00" or "1h30m", after a minus sign. It can name no cell and call nothing.
inline bool looksLikeInterval(std::string_view text)
{
    char before = '-';
    for (const char c : text) {
        const bool isSign = (c == '+' || c == '-') && before == ' ';
        if (!isSign && !std::string_view("0123456789:. adehmnorsuy").contains(c)) return false;
        before = c;
    }
    return true;
}

// A signed number such as -5 or +1.5e3, a negative interval and a lone sign are not formulas.
inline bool startsFormula(std::string_view cell)
{
    // An import may trim the cell.
    while (cell.starts_with(' '))
        cell.remove_prefix(1);
    if (cell.empty()) return false;
    const char first = cell.front();
    if (first == '=' || first == '@' || first == '\t' || first == '\r' || first == '\n')
        return true;
    // East Asian spreadsheets also accept the full-width forms of = + - and @.
    if (first == '\xEF')
        return cell.starts_with("\uFF1D") || cell.starts_with("\uFF0B")
               || cell.starts_with("\uFF0D") || cell.starts_with("\uFF20");
    if (first != '+' && first != '-') return false;
    cell.remove_prefix(1);
    if (cell.empty() || cell == "infinity" || cell == "Infinity") return false;
    // from_chars also accepts a second sign, "inf" and "nan".
    if (cell.substr(0, 1).find_first_of("0123456789.") != 0) return true;
    if (first == '-' && looksLikeInterval(cell)) return false;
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
