#include "app/bench/raft_bench.h"

#include "engine/storage/consensus/raft_member.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cmath>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr std::uint32_t kMembers = 3;
constexpr std::size_t kCommandBytes = 200;  // as long as a change of the shard map, about
constexpr std::uint64_t kInFlight = 64;
constexpr int kKills = 10;
constexpr Nanos kPatience = 10s;
constexpr std::chrono::milliseconds kBetweenKills{700};  // until the last one has caught up

// Counts what is committed, and keeps so many commands of the bench's under way while it leads.
class Counter final : public RaftMachine {
public:
    void apply(const SharedBytes&, File::Done done) override
    {
        applied.fetch_add(1, std::memory_order_relaxed);
        done({});
        if (wanted > 0) proposeAnother();
    }
    Result<Bytes> snapshot() override { return Bytes(); }
    void install(Bytes, File::Done done) override { done({}); }
    void lead(bool leads) override { leading = leads; }

    void proposeAnother()
    {
        // Not from within the call that applies: the core is still at work.
        member->env.strand.post([this] {
            if (wanted > 0 && raft != nullptr)
                static_cast<void>(raft->propose(Bytes(kCommandBytes, 'c')));
        });
    }

    struct Place {
        explicit Place(const std::string& name, Disk& disk, Network& network, Random& random)
            : strand(name), env{strand, disk, network, random}
        {
        }
        StrandThread strand;
        Env env;
    };
    Place* member = nullptr;
    RaftMember* raft = nullptr;  // the rest is for the strand
    std::uint64_t wanted = 0;
    std::atomic<std::uint64_t> applied{0};
    std::atomic<bool> leading{false};
};

class Members {
public:
    explicit Members(std::string folder) : folder_(std::move(folder))
    {
        for (std::uint32_t i = 0; i < kMembers; ++i) {
            places_[i] = std::make_unique<Counter::Place>("fs-member-" + std::to_string(i), disk_,
                                                          network_, random_);
            counters_[i].member = places_[i].get();
        }
    }
    ~Members()
    {
        for (std::uint32_t i = 0; i < kMembers; ++i)
            end(i);
        for (const auto& place : places_)
            place->strand.stop();
    }
    Members(const Members&) = delete;
    Members& operator=(const Members&) = delete;

    Status start(std::uint32_t i)
    {
        return on(i, [this, i]() -> Status {
            RaftMember::Options options;
            options.core.id = MemberId{i};
            options.core.seed = random_.next();
            options.first.members.voters = {MemberId{0}, MemberId{1}, MemberId{2}};
            options.directory = folder_ + "/" + std::to_string(i);
            FS_TRY_STATUS(disk_.createDirectories(options.directory));
            rafts_[i] = std::make_unique<RaftMember>(places_[i]->env, counters_[i], options);
            counters_[i].raft = rafts_[i].get();
            return rafts_[i]->start();
        });
    }
    // Without a farewell.
    void end(std::uint32_t i)
    {
        static_cast<void>(on(i, [this, i]() -> Status {
            counters_[i].raft = nullptr;
            counters_[i].leading = false;
            rafts_[i].reset();
            return {};
        }));
    }
    // Waits until one leads.
    Result<std::uint32_t> leader() const
    {
        const auto began = std::chrono::steady_clock::now();
        while (std::chrono::steady_clock::now() - began < kPatience) {
            for (std::uint32_t i = 0; i < kMembers; ++i)
                if (counters_[i].leading) return i;
            std::this_thread::sleep_for(std::chrono::microseconds(200));
        }
        return Error{Errc::kTimeout,
                     "no leader was elected in ten seconds: the machine is overloaded: run the "
                     "benchmark alone"};
    }
    // Commits on the leader for `seconds`, with so many under way all the time.
    Result<Round> commit(std::uint64_t inFlight, double seconds)
    {
        FS_TRY(const std::uint32_t leads, leader());
        Counter& counter = counters_[leads];
        const std::uint64_t before = counter.applied;
        const Meter meter;
        FS_TRY_STATUS(on(leads, [&]() -> Status {
            counter.wanted = inFlight;
            for (std::uint64_t i = 0; i < inFlight; ++i)
                counter.proposeAnother();
            return {};
        }));
        std::this_thread::sleep_for(std::chrono::duration<double>(seconds));
        const std::uint64_t done = counter.applied - before;
        const Round round = meter.lap(done, done * kCommandBytes);
        FS_TRY_STATUS(on(leads, [&]() -> Status {
            counter.wanted = 0;
            return {};
        }));
        return round;
    }

private:
    Status on(std::uint32_t i, const std::function<Status()>& work)
    {
        std::promise<Status> promise;
        places_[i]->strand.post([&] { promise.set_value(work()); });
        return promise.get_future().get();
    }

    std::string folder_;
    PosixDisk disk_;
    ZmqNetwork network_;
    SystemRandom random_;
    std::array<std::unique_ptr<Counter::Place>, kMembers> places_;
    std::array<Counter, kMembers> counters_;
    std::array<std::unique_ptr<RaftMember>, kMembers> rafts_;
};

// How long nobody leads, for each of the kills.
Status killLeaders(Members& members, std::vector<double>& micros)
{
    for (int i = 0; i < kKills; ++i) {
        std::this_thread::sleep_for(kBetweenKills);
        FS_TRY(const std::uint32_t killed, members.leader());
        const auto began = std::chrono::steady_clock::now();
        members.end(killed);
        FS_TRY(const std::uint32_t next, members.leader());
        static_cast<void>(next);
        micros.push_back(
            std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - began)
                .count());
        FS_TRY_STATUS(members.start(killed));
    }
    return {};
}

}  // namespace

Status runRaft(Bench& bench)
{
    std::vector<double> leaderless;
    for (std::uint32_t round = 0; round < bench.options.rounds; ++round) {
        Members members(bench.path("raft" + std::to_string(round)));
        for (std::uint32_t i = 0; i < kMembers; ++i)
            FS_TRY_STATUS(members.start(i));
        FS_TRY(const Round one, members.commit(1, bench.options.seconds / 2));
        bench.add("one_at_a_time", "commits", one);
        FS_TRY(const Round many, members.commit(kInFlight, bench.options.seconds / 2));
        bench.add("64_in_flight", "commits", many);
        FS_TRY_STATUS(killLeaders(members, leaderless));
    }
    const double longest = *std::ranges::max_element(leaderless);
    bench.report.addLatency("without_a_leader", std::move(leaderless));
    bench.report.note("the longest time without a leader: "
                      + std::to_string(std::lround(longest / 1000)) + " ms");
    bench.report.note(
        "raft: three members in one process, each with a thread and a journal, durable on two of "
        "them; without_a_leader: from the leader's unannounced failure until the next election");
    return {};
}

}  // namespace foreshard
