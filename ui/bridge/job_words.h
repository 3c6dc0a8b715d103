#pragma once
// The processing of a job that flags define.
#include <string>
#include <vector>

namespace foreshard::ui {

// What is done with a stream, as `foreshard run` takes it. What is empty is not given.
struct JobWords {
    std::vector<std::string> lets = {};
    std::string where = {};
    std::string key = {};
    std::string time = {};
    std::string aggregates = {};
    std::string operation = {};  // --operator
    friend bool operator==(const JobWords&, const JobWords&) = default;
};

}  // namespace foreshard::ui
