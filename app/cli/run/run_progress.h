#pragma once
// How far `run --until-end` has come: what the shards have applied of the source, not what was read
// of it, because reading goes ahead. Only files and made-up streams with a count have a known end.
#include "app/cli/progress_line.h"
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard {

class RunProgress {
public:
    // `source` as of `run --source`; looks how long its file is.
    RunProgress(const std::string& source, ProgressLine::Screen screen);

    ProgressLine& line() { return line_; }
    void look(const ClusterSnapshot& now);

private:
    struct Goal {
        bool bytes = false;
        std::uint64_t total = 0;  // 0: nobody knows
    };
    static Goal goalOf(const std::string& source);

    const Goal goal_;
    ProgressLine line_;
    std::optional<std::uint64_t> appliedBefore_;  // by earlier starts
};

}  // namespace foreshard
