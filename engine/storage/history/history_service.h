#pragma once
// HistoryService answers the history commands that control forwards to "history". It needs a
// strand of its own, so that a long read delays neither control nor the writing of the history.
#include "engine/common/env/env.h"

#include <string>

namespace foreshard {

class HistoryService {
public:
    // Borrows the network.
    HistoryService(Network& network, std::string path) : network_(network), path_(std::move(path))
    {
    }
    ~HistoryService() { network_.close(kName); }
    HistoryService(const HistoryService&) = delete;
    HistoryService& operator=(const HistoryService&) = delete;

    Status start(Strand& strand);

private:
    static constexpr const char* kName = "history";

    void answer(const std::string& from, const Bytes& message);

    Network& network_;
    std::string path_;
};

}  // namespace foreshard
