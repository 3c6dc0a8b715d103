#pragma once
// A number of rows, or a share of all rows.
#include <cstdint>
#include <string>

namespace foreshard {

struct RowLimit {
    std::string text = {};  // "100" or "2.5%"; empty: not given
    double most = 0;

    bool given() const { return !text.empty(); }
    bool isShare() const { return text.ends_with('%'); }
    bool isPassed(std::uint64_t rows, std::uint64_t of) const
    {
        const double allowed = isShare() ? most * static_cast<double>(of) / 100 : most;
        return given() && static_cast<double>(rows) > allowed;
    }
    // The same while more rows may come: a share of a few rows says nothing.
    bool isPassedSoFar(std::uint64_t rows, std::uint64_t of) const
    {
        constexpr std::uint64_t kTellingRows = 1000;
        return isPassed(rows, of) && (!isShare() || of >= kTellingRows);
    }
};

}  // namespace foreshard
