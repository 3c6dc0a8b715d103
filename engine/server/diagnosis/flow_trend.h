#pragma once
// FlowTrend remembers the counters of the last statuses, for the rules that need a rate. Pure.
#include "engine/common/model/status/snapshot.h"

#include <deque>
#include <map>
#include <optional>

namespace foreshard {

class FlowTrend {
public:
    struct Counts {
        WallMillis wallMs = 0;
        double lagMs = 0;
        double read = 0;
        double offered = 0;  // read, or waiting at the source
        double done = 0;
        double rejected = 0;
        double lost = 0;
        double late = 0;
        double deadLetters = 0;
        double valueErrors = 0;
        std::vector<std::pair<double, double>> stages = {};  // rows in and out
    };
    // In records per second.
    struct Speeds {
        double arriving = 0;
        double done = 0;
    };

    // `isBlocked`: a fault stops the job, so its speed says nothing about the time after it.
    void add(const ClusterSnapshot& status, bool isBlocked);

    // REQUIRES, for all below: add() has been called.
    const Counts& newest() const { return counts_.back(); }
    // The counts of about that long ago, or the oldest ones.
    const Counts& ago(WallMillis ms) const;
    double growth(double Counts::*count, WallMillis ms) const
    {
        return newest().*count - ago(ms).*count;
    }
    // The lag has grown in both halves of that period.
    bool lagGrows(WallMillis ms) const;
    double backlog() const { return newest().offered - newest().done; }
    // Of the time in which the job has had a backlog. Nothing: that time is too short.
    std::optional<Speeds> speeds() const;
    // A key with most of its stage's rows within the last half minute. Null: there is none.
    const HotKey* hotKeyOf(std::uint32_t stage) const;
    double hotShareOf(std::uint32_t stage) const;

private:
    struct KeyShare {
        HotKey key;
        double keyRecords = 0;  // sums in which older ones weigh less
        double stageRecords = 0;
        WallMillis seenMs = 0;
    };

    void addHotKeys(const ClusterSnapshot& status);

    std::deque<Counts> counts_;
    WallMillis busySinceMs_ = 0;
    std::map<std::uint32_t, KeyShare> keys_;  // by stage
};

}  // namespace foreshard
