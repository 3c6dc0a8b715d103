#pragma once
// JobLoads tells the coordinator of each job what the other jobs have placed on the machines. Pure.
#include "engine/common/model/scaling/partition_table.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace foreshard {

struct MachineShare {
    double load = 0;
    std::size_t partitions = 0;
};
using MachineShares = std::map<std::string, MachineShare>;

struct OtherJobs {
    MachineShares shares = {};
    std::set<std::string> used = {};  // as an owner, a target or a guest
    // The deployed job's table has these two for the whole cluster.
    std::vector<std::string> cordoned = {};
    BalanceMode balance = BalanceMode::kOff;
};

class JobLoads {
public:
    static constexpr std::uint64_t kDeployedJob = 0;

    void publish(std::uint64_t job, OtherJobs own) { jobs_[job] = std::move(own); }
    void remove(std::uint64_t job) { jobs_.erase(job); }

    OtherJobs besides(std::uint64_t job) const
    {
        OtherJobs sum;
        for (const auto& [id, one] : jobs_) {
            if (id == job) continue;
            if (id == kDeployedJob) sum.cordoned = one.cordoned;
            if (id == kDeployedJob) sum.balance = one.balance;
            sum.used.insert(one.used.begin(), one.used.end());
            for (const auto& [machine, share] : one.shares) {
                sum.shares[machine].load += share.load;
                sum.shares[machine].partitions += share.partitions;
            }
        }
        return sum;
    }

private:
    std::map<std::uint64_t, OtherJobs> jobs_;
};

}  // namespace foreshard
