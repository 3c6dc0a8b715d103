#pragma once
// The results of a data directory or a running engine as the console asks for them.
#include "engine/common/model/rows/cell.h"
#include "ui/bridge/insight.h"

#include <string>

namespace foreshard {

class ResultTable;
struct OperatorPlan;

// Of the question only words, order and number count. Takes rows out of the table.
ui::ResultRows resultRowsOf(ResultTable& table, const OperatorPlan& plan,
                            const ui::ResultQuestion& question);

// Reads the whole table: seconds for millions of keys.
Result<ui::ResultRows> readResultRows(const std::string& data, const ui::ResultQuestion& question);

// See ui::Insight::exportResults.
Result<std::size_t> exportResultRows(const std::string& data, const ui::ResultQuestion& question,
                                     const std::string& path);

// The same two over a connection, for all partitions. A reply has a limited size.
Result<ui::ResultRows> fetchResultRows(const ui::AskEngine& ask,
                                       const ui::ResultQuestion& question);
Result<std::size_t> exportFetchedRows(const ui::AskEngine& ask, const ui::ResultQuestion& question,
                                      const std::string& path);

// What `foreshard verify` finds: a sentence, or its first problem.
Result<std::string> checkStored(const std::string& data, const WorkWatch& watch = {});

// REQUIRES: `answer` has a kind for each cell.
void addResultRow(const std::vector<Cell>& cells, ui::ResultRows& answer);

}  // namespace foreshard
