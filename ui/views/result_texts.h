#pragma once
// Results as a table shows them. Pure.
#include "ui/bridge/result_rows.h"

#include <QStringList>

#include <vector>

namespace foreshard::ui {

struct ResultTexts {
    QStringList headers;
    std::vector<QStringList> rows;
    QList<int> numbers;  // the columns that hold such
};
ResultTexts textsOf(const ResultRows& results);

// "daily: window:tumbling?size=1d"; a name that says nothing more is left out.
QString operatorTitle(const OperatorSnapshot& one);

}  // namespace foreshard::ui
