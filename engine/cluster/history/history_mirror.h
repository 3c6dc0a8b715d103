#pragma once
// HistoryMirror keeps a control machine's history file complete. A follower pulls the leader's new
// rows, and a new leader pulls what it has missed from the others. For one strand, which may block.
#include "engine/cluster/history/history_messages.h"
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/storage/history/history_store.h"

#include <set>

namespace foreshard {

class HistoryMirror {
public:
    struct Options {
        std::string path;
        std::uint64_t bytesMax = 0;
        std::function<void(const std::string&)> trouble;
    };

    // Call before this machine can lead. Borrows both.
    HistoryMirror(Strand& strand, ServiceNetwork& network, Options options);

    // Call once a second, with the other control machines that may be reachable.
    void tick(bool leads, std::set<std::string> peers);

private:
    struct Pull {
        HistoryIds ids;  // still wanted
        bool isDone = false;
    };

    bool open();
    bool check(const Status& status);
    void changeRole();
    void ask(const std::string& machine, HistoryIds ids);
    void take(const ServicePeer& from, const SharedBytes& bytes);
    void takePage(const std::string& machine, const HistoryPage& page);

    Strand& strand_;
    ServiceNetwork& network_;
    Options options_;
    std::unique_ptr<HistoryStore> store_;
    Instant opensAt_;
    std::string lastTrouble_;
    bool leads_ = false;
    std::set<std::string> peers_;
    std::optional<Pull> pull_;               // from the leader; empty until the file is open
    std::string leader_;                     // that answered last
    std::map<std::string, Pull> backfills_;  // of a leader
    std::shared_ptr<void> listener_;
    Lifetime lifetime_;
};

}  // namespace foreshard
