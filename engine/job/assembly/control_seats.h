#pragma once
// ControlSeats is where control can be. With one member of the control log there is one seat. With
// several, each member has a seat on a strand of its own, and control sits with the one that leads:
// when another is elected, a fresh control starts there on the log alone, as after a crash. Members
// that are processes of their own have no seat: they keep the log, vote, and give the lead back.
// Called by the owner of the engine's parts, but for what the strands of the seats do.
#include "engine/control/control_driver.h"
#include "engine/storage/control_log/control_member.h"
#include "engine/common/env/env.h"

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class ControlSeats {
public:
    using Run = std::function<Status(Env& env, const std::function<Status()>& work)>;
    using Failed = std::function<void(const Error&)>;

    // One seat for each of `envs`, which outlive it; see ControlOptions::membersElsewhere.
    // `failed`: control cannot go on anywhere.
    ControlSeats(std::vector<Env*> envs, NodeSupervisor& supervisor, ControlOptions options,
                 Failed failed);

    // With one seat control runs when it returns, with several soon after.
    Status start(const Run& run);
    // Without it nothing is decided, and nothing ends.
    bool hasControl() const { return taken_ >= 0; }
    // Does `work` on control's strand; nothing when there is no control at the moment.
    void post(std::function<void(ControlDriver&)> work);
    // The same, and waits for it.
    void call(const Run& run, const std::function<void(ControlDriver&)>& work);
    // See DrillKind. On any strand; it happens a moment later.
    void drill(DrillKind kind, std::uint32_t member);
    // Likewise. A member that has left comes back with the next start of the engine.
    void change(const MemberCommand& change);
    // See NodeSupervisor. On any strand.
    std::uint32_t leaving() const { return leaving_; }
    // See ControlDriver; a control that comes later stops as well.
    void stop();

    // The rest is for one strand, as in the simulation, or when no strand runs any more.
    ControlDriver* driver();
    // Ends control without any message, as a crash would.
    void drop() { seats_.front().driver.reset(); }
    // A fresh control on the same log, on the strand of `env`.
    Status startAgain(Env& env);
    void close();

private:
    struct Seat {
        Env* env = nullptr;
        std::unique_ptr<ControlMember> member;  // of several
        std::unique_ptr<ControlDriver> driver;
        bool leads = false;
        bool fresh = false;  // its copy was given up
        std::vector<std::pair<WallMillis, std::string>>
            elections;  // what happened here while no control could tell it
    };

    Status prepareFirst();
    Status openMember(std::uint32_t seat);
    void settleMembers(std::uint32_t seat);
    bool renewMembers(std::uint32_t seat);
    void renewMember(std::uint32_t seat, std::uint32_t leader);
    void killMember(std::uint32_t seat);
    void reviveMember(std::uint32_t seat);
    void takeSeat(std::uint32_t seat);
    void leaveSeat(std::uint32_t seat);
    Status startDriver(Seat& seat);
    void noteElection(Seat& seat, std::string text);

    NodeSupervisor& supervisor_;
    ControlOptions options_;
    Failed failed_;
    std::deque<Seat> seats_;  // each touched on its own strand
    std::uint32_t members_;   // with those elsewhere
    RaftBase first_;          // of a new log
    std::atomic<std::int32_t> taken_{-1};
    std::atomic<bool> stopping_{false};
    std::atomic<bool> began_{false};  // a control has started before
    std::atomic<bool> over_{false};   // the engine has ended: whoever is control stays it
    // By bit: members that are to leave, and those of them that get a new copy then.
    std::atomic<std::uint32_t> leaving_{0};
    std::atomic<std::uint32_t> renewing_{0};
};

}  // namespace foreshard
