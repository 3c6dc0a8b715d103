#pragma once
// A member of a log in etcd as a test drives it from its own thread.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/cluster/etcd/etcd_member.h"
#include "tests/engine/storage/control_log/random_changes.h"

#include <QTemporaryDir>

#include <future>
#include <optional>

namespace foreshard::test {

template <class F>
bool soon(const F& holds)
{
    for (int i = 0; i < 6000; ++i) {
        if (holds()) return true;
        std::this_thread::sleep_for(5ms);
    }
    return false;
}

class NoNetwork final : public Network {
public:
    Status open(const std::string&, Strand&, Handler) override { return {}; }
    void close(const std::string&) override {}
    void send(const std::string&, const std::string&, SharedBytes) override {}
};

class Member {
public:
    using Outcome = Result<ControlLog::Applied>;

    // Its lease outlasts a busy machine; a test that waits for the end of one sets another.
    Member(std::string uri, std::uint64_t cluster, std::uint32_t id)
        : options{.dataDirectory = folder_.path().toStdString(),
                  .uri = std::move(uri),
                  .cluster = cluster,
                  .id = MemberId{id},
                  .onLead = [this](bool now) { (now ? elections : losses)++; },
                  .onFailure = [this](const Error& error) { failure_ = error; },
                  .log = [this](LogLevel, std::string_view line) { said_.append(line) += '\n'; },
                  .lease = 120s}
    {
    }
    ~Member()
    {
        kill();
        strand_.stop();
    }
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    template <class F>
    auto onStrand(F function)
    {
        const auto task = std::make_shared<std::packaged_task<decltype(function())()>>(function);
        strand_.post([task] { (*task)(); });
        return task->get_future().get();
    }
    Status open()
    {
        return onStrand([this]() -> Status {
            failure_.reset();
            elections = losses = 0;
            FS_TRY(member_, EtcdMember::open(env_, options));
            return {};
        });
    }
    void start() { FS_CHECK(open().ok()); }
    bool startsAndLeads()
    {
        start();
        return comesToLead();
    }
    // As when its process ends: etcd is told nothing.
    void kill()
    {
        onStrand([this] { member_.reset(); });
    }
    void resign()
    {
        onStrand([this] { member_->resign(); });
    }
    bool leads() const { return elections > losses; }
    bool comesToLead() const
    {
        return soon([this] { return leads(); });
    }
    std::future<Outcome> propose(const ControlChange& change)
    {
        const auto outcome = std::make_shared<std::promise<Outcome>>();
        onStrand([&] {
            member_->propose(change, 0, [outcome](const Outcome& is) { outcome->set_value(is); });
        });
        return outcome->get_future();
    }
    bool commits(const ControlChange& change) { return propose(change).get().ok(); }
    bool commitsRandomly(int changes)
    {
        for (int i = 0; i < changes; ++i)
            if (!commits(changes_.next(state()))) return false;
        return true;
    }
    ControlState state()
    {
        return onStrand([this] { return member_->state(); });
    }
    RaftSnapshot view()
    {
        return onStrand([this] { return member_->view(); });
    }
    bool comesLevelWith(Member& other)
    {
        return soon([&] { return summary(state()) == summary(other.state()); });
    }
    bool hasSaid(const char* words)
    {
        return onStrand([&] { return said_.find(words) != std::string::npos; });
    }
    std::optional<Error> failure()
    {
        return onStrand([this] { return failure_; });
    }
    bool failsWith(Errc code, const char* words)
    {
        if (!soon([this] { return failure().has_value(); })) return false;
        const Error error = *failure();
        if (error.code == code && error.message.find(words) != std::string::npos) return !leads();
        qWarning("%s", error.message.c_str());
        return false;
    }
    Disk& disk() { return disk_; }

private:
    QTemporaryDir folder_;
    StrandThread strand_{"member"};
    PosixDisk disk_;
    NoNetwork network_;
    SystemRandom random_;
    Env env_{strand_, disk_, network_, random_};
    RandomChanges changes_{1};
    std::optional<Error> failure_;
    std::string said_;
    std::unique_ptr<EtcdMember> member_;

public:
    std::atomic<int> elections{0};
    std::atomic<int> losses{0};
    EtcdMember::Options options;
};

}  // namespace foreshard::test
