#include "engine/common/env/sim/sim_broker.h"

#include <algorithm>
#include <utility>

namespace foreshard::sim {

struct SimBroker::State {
    struct Log {
        std::uint64_t first = 0;
        std::deque<Bytes> messages;
        std::vector<Instant> storedAt;                  // by position
        std::map<std::uint64_t, Bytes> late;            // by ticket
        std::map<std::uint64_t, Strand::Task> readers;  // that wait for a message

        std::uint64_t end() const { return first + messages.size(); }
    };

    Nanos upTo(Nanos most)
    {
        return Nanos(random.below(static_cast<std::uint64_t>(most.count()) + 1));
    }
    Nanos delay()
    {
        if (random.chance(faults.slowPerMille)) return faults.delayMin + upTo(faults.lateMax);
        return faults.delayMin + upTo(std::max(0ns, faults.delayMax - faults.delayMin));
    }
    std::uint64_t store(const std::string& name, Bytes message)
    {
        Log& log = logs.at(name);
        if (tap) tap(name, message);
        log.messages.push_back(std::move(message));
        log.storedAt.push_back(world.now());
        for (const auto& [ticket, wake] : std::exchange(log.readers, {}))
            wake();
        return log.end() - 1;
    }
    void storeLate(const std::string& name, std::uint64_t ticket)
    {
        if (!logs.contains(name) || !logs[name].late.contains(ticket)) return;
        ++counts.lateMessages;
        store(name, std::move(logs[name].late.extract(ticket).mapped()));
    }

    World& world;
    SplitMix64 random;
    BrokerFaults faults;
    std::map<std::string, Log> logs = {};
    std::map<std::uint64_t, std::map<std::string, Bytes>> repositories = {};
    std::map<std::uint64_t, std::map<std::string, Instant>> objectTimes = {};
    std::map<std::uint32_t, Instant> cutOffUntil = {};
    std::function<void(const std::string&, BytesView)> tap = {};
    BrokerCounts counts = {};
    std::uint64_t tickets = 0;
};

namespace {

constexpr Nanos kBrokerTimeout = 100ms;

struct BrokerClient {
    Status reach() const
    {
        if (broker->world.alive(process) && broker->cutOffUntil[machine] <= broker->world.now()
            && !broker->random.chance(broker->faults.failPerMille))
            return {};
        return Error{Errc::kUnavailable, "call the simulated broker: no reply: try again"};
    }

    std::shared_ptr<SimBroker::State> broker;
    ProcessId process;
    std::uint32_t machine = 0;
    Strand* thread = nullptr;  // of its logs; null: the caller's strand
};

class SimLog final : public BrokerLog {
public:
    SimLog(BrokerClient client, std::string name)
        : client_(std::move(client)), broker_(*client_.broker), name_(std::move(name))
    {
        FS_CHECK(name_.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == Bytes::npos);
    }

    Status create() override
    {
        FS_TRY_STATUS(client_.reach());
        broker_.logs.try_emplace(name_);
        return {};
    }

    Result<std::vector<std::uint64_t>> append(const std::vector<Bytes>& messages) override
    {
        const Result<Log*> found = find();
        if (!found.ok()) {
            if (broker_.logs.contains(name_) && broker_.world.alive(client_.process))
                scatter(messages);
            return found.error();
        }
        std::vector<std::uint64_t> positions;
        for (const Bytes& message : messages) {
            FS_CHECK(message.size() <= kMessageBytesMax);
            if (!(*found)->late.empty() && broker_.random.chance(100))
                broker_.storeLate(name_, (*found)->late.rbegin()->first);
            positions.push_back(broker_.store(name_, message));
        }
        return positions;
    }

    Result<std::vector<LogMessage>> read(std::uint64_t from, std::size_t bytesMax,
                                         Nanos wait) override
    {
        FS_TRY(const Log* const log, find());
        if (from < log->first)
            return Error{Errc::kGap, "read " + name_ + ": the position was trimmed"};
        std::uint64_t end = log->end();
        if (from >= end) waits_ += wait;
        if (broker_.random.chance(broker_.faults.shortReadPerMille))
            end = std::min(end, from + broker_.random.below(2));
        std::vector<LogMessage> messages;
        for (std::size_t bytes = 0; from < end && (messages.empty() || bytes < bytesMax); ++from) {
            messages.push_back({from, log->messages[from - log->first]});
            bytes += messages.back().bytes.size();
        }
        return messages;
    }

    Result<LogExtent> extent() override
    {
        FS_TRY(const Log* const log, find());
        return LogExtent{log->first, log->end()};
    }

    Status trim(std::uint64_t before) override
    {
        FS_TRY(Log* const log, find());
        for (; log->first < before && !log->messages.empty(); ++log->first)
            log->messages.pop_front();
        return {};
    }

    void workLater(std::function<Disk::Then(BrokerLog&)> work, Strand& strand) override
    {
        queue_.emplace_back(std::move(work), &strand);
        if (queue_.size() == 1) scheduleWork();
    }

private:
    using Log = SimBroker::State::Log;

    Result<Log*> find()
    {
        if (const Status status = client_.reach(); !status.ok()) {
            waits_ += broker_.upTo(kBrokerTimeout);
            return status.error();
        }
        if (broker_.logs.contains(name_)) return &broker_.logs[name_];
        return Error{Errc::kNotFound, "open " + name_ + ": the log does not exist: create it"};
    }

    void scatter(const std::vector<Bytes>& messages)
    {
        ++broker_.counts.failedAppends;
        const Instant back = std::max(broker_.world.now(), broker_.cutOffUntil[client_.machine]);
        const bool connected = back == broker_.world.now();
        const std::uint64_t common = broker_.random.below(6);
        for (const Bytes& message : messages) {
            const std::uint64_t fate = common < 3 ? common : broker_.random.below(3);
            if (fate == 0 && connected) broker_.store(name_, message);
            if (fate != 1) continue;
            const std::uint64_t ticket = ++broker_.tickets;
            broker_.logs[name_].late[ticket] = message;
            broker_.world.at(back + broker_.upTo(broker_.faults.lateMax),
                             [broker = client_.broker, name = name_, ticket] {
                                 broker->storeLate(name, ticket);
                             });
        }
    }

    void scheduleWork()
    {
        Strand* const thread = client_.thread != nullptr ? client_.thread : queue_.front().second;
        thread->postAfter(broker_.delay(), lifetime_.guard([this] { runWork(); }));
    }

    void runWork()
    {
        waits_ = {};
        const auto [work, strand] = std::move(queue_.front());
        auto next = lifetime_.guard([this] {
            queue_.pop_front();
            if (!queue_.empty()) scheduleWork();
        });
        const auto finish = std::make_shared<Strand::Task>([then = work(*this), next]() mutable {
            next();
            if (then) then();
        });
        const std::uint64_t ticket = ++broker_.tickets;
        strand->postAfter(waits_ + broker_.delay(),
                          [finish, broker = client_.broker, name = name_, ticket] {
                              if (broker->logs.contains(name))
                                  broker->logs[name].readers.erase(ticket);
                              if (*finish) std::exchange(*finish, nullptr)();
                          });
        if (waits_ == 0ns || !broker_.logs.contains(name_)) return;
        broker_.logs[name_].readers[ticket] = [on = strand, weak = std::weak_ptr(finish)] {
            if (const auto task = weak.lock()) on->post(std::exchange(*task, nullptr));
        };
    }

    BrokerClient client_;
    SimBroker::State& broker_;
    std::string name_;
    std::deque<std::pair<std::function<Disk::Then(BrokerLog&)>, Strand*>> queue_;
    Nanos waits_{0};  // for how long the current work would have blocked
    Lifetime lifetime_;
};

class SimLogs final : public BrokerLogs {
public:
    explicit SimLogs(BrokerClient client) : client_(std::move(client)) {}
    std::unique_ptr<BrokerLog> open(const std::string& name) override
    {
        return std::make_unique<SimLog>(client_, name);
    }
    std::string describe() const override { return "the simulated broker"; }

private:
    BrokerClient client_;
};

class SimRepository final : public Repository {
public:
    SimRepository(BrokerClient client, std::uint64_t stream)
        : client_(std::move(client)),
          objects_(client_.broker->repositories[stream]),
          times_(client_.broker->objectTimes[stream])
    {
    }

    void put(const std::string& name, Pieces data, Strand& strand, File::Done done) override
    {
        const bool reached = client_.reach().ok();
        auto arrive = [this, name, data = std::move(data), &strand, done, reached] {
            if (!reached) return put(name, data, strand, done);
            Bytes bytes = joined(data);
            if (objects_.contains(name) && objects_[name] != bytes)
                client_.broker->counts.overwritten = name;
            objects_[name] = std::move(bytes);
            times_[name] = client_.broker->world.now();
            strand.postAfter(client_.broker->delay(), [done] { done({}); });
        };
        strand.postAfter(reached ? client_.broker->delay() : kBrokerTimeout,
                         lifetime_.guard(std::move(arrive)));
    }
    Result<Bytes> get(const std::string& name) override
    {
        FS_TRY_STATUS(client_.reach());
        if (objects_.contains(name)) return objects_[name];
        return Error{Errc::kNotFound, "read " + name + ": the repository has no such object"};
    }
    Result<std::vector<std::string>> list() override
    {
        FS_TRY_STATUS(client_.reach());
        std::vector<std::string> names;
        names.reserve(objects_.size());
        for (const auto& [name, bytes] : objects_)
            names.push_back(name);
        return names;
    }
    Status remove(const std::string& name) override
    {
        FS_TRY_STATUS(client_.reach());
        objects_.erase(name);
        return {};
    }
    void workLater(std::function<Disk::Then(Repository&)> work, Strand& strand) override
    {
        strand.postAfter(client_.broker->delay(), lifetime_.guard([this, work, &strand] {
            strand.postAfter(client_.broker->delay(), [then = work(*this)] {
                if (then) then();
            });
        }));
    }
    std::string trouble() const override { return {}; }

private:
    BrokerClient client_;
    std::map<std::string, Bytes>& objects_;
    std::map<std::string, Instant>& times_;
    Lifetime lifetime_;
};

}  // namespace

SimBroker::SimBroker(World& world, std::uint64_t seed, const BrokerFaults& faults)
    : state_(std::make_shared<State>(State{world, SplitMix64(seed), faults}))
{
}

std::shared_ptr<BrokerLogs> SimBroker::logs(ProcessId process, std::uint32_t machine)
{
    BrokerClient client{state_, process, machine};
    if (process != World::kOwnProcess) client.thread = &state_->world.strand(process, "log");
    return std::make_shared<SimLogs>(client);
}

std::shared_ptr<Repository> SimBroker::repository(std::uint64_t stream, ProcessId process,
                                                  std::uint32_t machine)
{
    return std::make_shared<SimRepository>(BrokerClient{state_, process, machine}, stream);
}

void SimBroker::setFaults(const BrokerFaults& faults) { state_->faults = faults; }

void SimBroker::cutOff(std::uint32_t machine, Nanos span)
{
    state_->cutOffUntil[machine] = state_->world.now() + span;
}

bool SimBroker::isReachable(std::uint32_t machine) const
{
    return state_->cutOffUntil[machine] <= state_->world.now();
}

void SimBroker::removeLog(const std::string& name) { state_->logs.erase(name); }

void SimBroker::loseTails(std::uint32_t perMille, Nanos span)
{
    State& state = *state_;
    const auto drawSync = [&] {
        return state.random.chance(perMille) ? state.world.now() - state.upTo(span)
                                             : Instant{INT64_MAX};
    };
    for (auto& [name, log] : state.logs) {
        log.late.clear();
        for (const Instant synced = drawSync();
             !log.messages.empty() && log.storedAt.back() >= synced; ++state.counts.lostMessages) {
            log.messages.pop_back();
            log.storedAt.pop_back();
        }
    }
    for (auto& [stream, objects] : state.repositories) {
        const Instant synced = drawSync();
        for (const auto& [name, at] : state.objectTimes[stream])
            if (at >= synced) state.counts.lostObjects += objects.erase(name);
    }
}

void SimBroker::setTap(std::function<void(const std::string&, BytesView)> tap)
{
    state_->tap = std::move(tap);
}

const BrokerCounts& SimBroker::counts() const { return state_->counts; }

}  // namespace foreshard::sim
