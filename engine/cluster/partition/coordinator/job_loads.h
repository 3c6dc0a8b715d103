#pragma once
// JobLoads tells the coordinator of each job what the other jobs have placed on the machines. Pure.
#include <cstdint>
#include <map>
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
    std::vector<std::string> cordoned = {};  // by the deployed job, for the whole cluster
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
