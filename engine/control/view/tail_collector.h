#pragma once
// TailCollector answers TailCommand: it asks the nodes for their newest rows and merges the
// answers. All clients share one round at a time, which bounds the nodes' work. Pure.
#include "engine/control/view/effects.h"
#include "engine/control/view/node_table.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace foreshard {

class TailCollector {
public:
    static constexpr std::size_t kClientsMax = 64;
    // A round's answer is reused for this long.
    static constexpr Nanos kFreshFor = 250ms;
    // After this time, a round ends without the nodes that have not answered.
    static constexpr Nanos kPatience = 1s;

    explicit TailCollector(std::uint64_t firstId) : round_(firstId) {}

    void take(Instant now, const std::string& from, std::uint64_t id, const NodeTable& nodes,
              Effects& effects);
    void heard(Instant now, const std::string& node, const LocateReply& answer, Effects& effects);
    void tick(Instant now, Effects& effects);

private:
    struct Client {
        std::string peer;
        std::uint64_t id = 0;
    };

    std::uint64_t round_;
    std::optional<Instant> began_;
    std::set<std::string> awaited_;  // addresses of nodes
    std::vector<Client> clients_;
    Tail tail_;
};

}  // namespace foreshard
