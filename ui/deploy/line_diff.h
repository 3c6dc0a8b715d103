#pragma once
// Compares two texts by their lines. Pure.
#include <QStringList>

namespace foreshard::ui {

// All lines of both texts, each after "  ", "- " or "+ " as in a unified diff.
QStringList diffLines(const QString& before, const QString& after);

}  // namespace foreshard::ui
