#include "ui/deploy/line_diff.h"

#include <algorithm>

namespace foreshard::ui {
namespace {

// Longer texts are compared line by line, which may list unchanged lines as replaced.
constexpr qsizetype kDiffCellsMax = 1'000'000;

}  // namespace

QStringList diffLines(const QString& before, const QString& after)
{
    const QStringList old = before.trimmed().split(u'\n');
    const QStringList now = after.trimmed().split(u'\n');
    const auto isSame = [&](qsizetype i, qsizetype j) {
        return QStringView(old[i]).trimmed() == QStringView(now[j]).trimmed();
    };
    // The lengths of the longest common subsequences of all suffixes.
    const qsizetype width = now.size() + 1;
    const qsizetype cells = (old.size() + 1) * width;
    QList<int> common(cells <= kDiffCellsMax ? cells : 0);
    const auto at = [&](qsizetype i, qsizetype j) { return common.value(i * width + j); };
    for (qsizetype i = old.size() - 1; i >= 0 && !common.isEmpty(); --i) {
        for (qsizetype j = now.size() - 1; j >= 0; --j)
            common[i * width + j] =
                isSame(i, j) ? at(i + 1, j + 1) + 1 : std::max(at(i + 1, j), at(i, j + 1));
    }
    QStringList lines;
    for (qsizetype i = 0, j = 0; i < old.size() || j < now.size();) {
        if (i < old.size() && j < now.size() && isSame(i, j)) {
            lines << QStringLiteral("  ") + now[j++];
            ++i;
        } else if (i < old.size() && (j == now.size() || at(i + 1, j) >= at(i, j + 1))) {
            lines << QStringLiteral("- ") + old[i++];
        } else {
            lines << QStringLiteral("+ ") + now[j++];
        }
    }
    return lines;
}

}  // namespace foreshard::ui
