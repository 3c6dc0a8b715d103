#pragma once
// The rows of a Tail as table cells, newest first. Pure.
#include "engine/common/model/command.h"

#include <QStringList>

#include <vector>

namespace foreshard::ui {

struct TailTable {
    QStringList headers;
    std::vector<QStringList> rows;
};

TailTable inputTable(const std::vector<TailRow>& rows, bool withPartitions = false);
// Has a column for each cell name that occurs. Long fractions are rounded.
TailTable outputTable(const std::vector<TailRow>& rows);

}  // namespace foreshard::ui
