#pragma once
// What a job's SQL makes of the first rows of its tables.
#include "ui/bridge/result_rows.h"

namespace foreshard::ui {

struct SqlError {
    std::string message;
    std::size_t line = 0;    // from 1; 0: no position
    std::size_t column = 0;  // in characters, from 1
};

struct SqlTrial {
    struct Output {
        std::string name;
        ResultRows rows;
    };

    std::optional<SqlError> error;  // then there is nothing else
    std::string plan;
    bool usesServers = false;  // then rows are read only on request
    std::string problem;       // why the rows could not be read
    std::vector<Output> outputs;
    std::uint64_t rowsRead = 0;
    std::uint64_t rejected = 0;
    std::uint64_t late = 0;
    std::uint64_t valueErrors = 0;
    std::string firstReject;
    std::string firstValueError;
};

}  // namespace foreshard::ui
