#include "engine/job/assembly/control_seats.h"

#include "engine/storage/consensus/role_text.h"

#include <string>
#include <utility>

namespace foreshard {
namespace {

// Until the control of before has noticed that it leads no more.
constexpr Nanos kTryAgain = 20ms;
// Until a member elsewhere is there.
constexpr Nanos kLookAgain = 200ms;
constexpr Nanos kElectionsTake = 3s;
// Of drills.
constexpr Nanos kAnswerLeaves = 20ms;
constexpr Nanos kDownFor = 1s;
constexpr Nanos kIsolated = 2s;
constexpr Nanos kSlowFor = 10s;

std::uint32_t bitOf(std::uint32_t member) { return 1U << member; }

}  // namespace

ControlSeats::ControlSeats(std::vector<Env*> envs, NodeSupervisor& supervisor,
                           ControlOptions options, Failed failed)
    : supervisor_(supervisor), options_(std::move(options)), failed_(std::move(failed))
{
    options_.onState = [this, onState = std::move(options_.onState)](EngineState state,
                                                                     const Error* error) {
        if (state == EngineState::kDone || state == EngineState::kFailed) over_ = true;
        if (onState) onState(state, error);
    };
    options_.past = std::make_shared<PastOfRun>();
    for (Env* env : envs)
        seats_.push_back({env, nullptr, nullptr, false, false, {}});
    members_ =
        options_.membersElsewhere ? options_.members : static_cast<std::uint32_t>(seats_.size());
}

Status ControlSeats::start(const Run& run)
{
    if (members_ == 1) {
        return run(*seats_.front().env, [this] {
            const Status started = startDriver(seats_.front());
            if (started.ok()) taken_ = 0;
            return started;
        });
    }
    FS_TRY_STATUS(prepareFirst());
    for (std::uint32_t i = 0; i < seats_.size(); ++i)
        FS_TRY_STATUS(run(*seats_[i].env, [this, i] { return openMember(i); }));
    return {};
}

// A new log belongs to all members from the beginning. One that had a single member so far, with
// what it knows, gets the others one after the other.
Status ControlSeats::prepareFirst()
{
    FS_TRY(const ControlState known,
           SingleControlLog::read(seats_.front().env->disk, DataDirectory(options_.dataDirectory)));
    if (known.index > 0) {
        first_ = {{1, 1}, {{MemberId{0}}, {}}};
        return {};
    }
    for (std::uint32_t i = 0; i < seats_.size(); ++i)  // those elsewhere come when they are there
        first_.members.voters.push_back(MemberId{i});
    return {};
}

// Where control sits: makes a voter of every member that is to be one, which is a learner first,
// and lets the others go. One after the other.
void ControlSeats::settleMembers(std::uint32_t number)
{
    Seat& seat = seats_[number];
    if (!seat.leads || !seat.member || over_) return;
    const auto again = [this, number] { settleMembers(number); };
    RaftMember& raft = seat.member->raft();
    bool changes = false;
    for (std::uint32_t i = 0; i < members_; ++i) {
        RaftMembers members = raft.core().self().log.members();
        const MemberId id{i};
        const bool leaves = (leaving_ & bitOf(i)) != 0;
        const bool learns = std::erase(members.learners, id) > 0;
        if (leaves ? !learns && !members.isVoter(id) : members.isVoter(id)) continue;
        if (leaves)
            std::erase(members.voters, id);
        else
            (learns ? members.voters : members.learners).push_back(id);
        changes = true;
        // Refused while it has not the whole log, or the change before is not committed.
        if (raft.changeMembers(std::move(members)).ok()) break;
    }
    if (changes) {
        const Nanos wait = options_.membersElsewhere ? kLookAgain : kTryAgain;
        return seat.env->strand.postAfter(wait, again);
    }
    const bool committed = raft.core().self().log.membersSince() <= raft.core().self().commit;
    if (renewing_ != 0 && (!committed || !renewMembers(number)))
        seat.env->strand.postAfter(kTryAgain, again);
}

// Those that have left and are to come back with a new copy.
bool ControlSeats::renewMembers(std::uint32_t leader)
{
    for (std::uint32_t i = 0; i < seats_.size(); ++i) {
        if ((renewing_ & leaving_ & bitOf(i)) == 0 || i == leader) continue;
        renewing_ &= ~bitOf(i);
        seats_[i].env->strand.post([this, i, leader] { renewMember(i, leader); });
    }
    return renewing_ == 0;
}

void ControlSeats::renewMember(std::uint32_t number, std::uint32_t leader)
{
    Seat& seat = seats_[number];
    if (over_) return;
    seat.member.reset();
    const DataDirectory own = number == 0 ? DataDirectory(options_.dataDirectory)
                                          : DataDirectory(options_.dataDirectory).member(number);
    for (const std::string& folder : {own.controlLog(), own.replication()}) {
        const auto files = seat.env->disk.list(folder);
        for (const std::string& file : files.ok() ? *files : std::vector<std::string>{})
            static_cast<void>(seat.env->disk.remove(folder + "/" + file));
    }
    // It knows nobody until the leader speaks to it: a copy that has forgotten its vote must not
    // vote again.
    seat.fresh = true;
    if (const Status opened = openMember(number); !opened.ok() && options_.log)
        return options_.log(LogLevel::kError, opened.error().message);
    leaving_ &= ~bitOf(number);
    seats_[leader].env->strand.post([this, leader] { settleMembers(leader); });
}

void ControlSeats::change(const MemberCommand& change)
{
    const std::int32_t taken = taken_;
    if (taken < 0) return;
    const std::uint32_t bit = bitOf(change.member);
    if (change.change == MemberChange::kAdd) leaving_ &= ~bit;
    if (change.change != MemberChange::kAdd) leaving_ |= bit;
    if (change.change == MemberChange::kRemove && options_.memberRemoved)
        options_.memberRemoved(change.member);
    if (change.change == MemberChange::kReplace) renewing_ |= bit;
    const auto number = static_cast<std::uint32_t>(taken);
    seats_[number].env->strand.postAfter(kAnswerLeaves, [this, number] { settleMembers(number); });
}

Status ControlSeats::openMember(std::uint32_t seat)
{
    const DataDirectory data = options_.dataDirectory;
    ControlMember::Options options{.dataDirectory = seat == 0 ? data : data.member(seat),
                                   .raft = {},
                                   .keepCheckpoints = options_.keepCheckpoints,
                                   .snapshotBytesMin = options_.logSnapshotBytesMin};
    Env& env = *seats_[seat].env;
    options.raft.core.id = MemberId{seat};
    options.raft.core.seed = env.random.next();
    const bool first = seat == 0 || first_.last.index == 0;
    options.raft.first = first && !seats_[seat].fresh ? first_ : RaftBase{};
    options.raft.onFailure = [this, seat](const Error& error) {
        if (options_.log)
            options_.log(LogLevel::kError, nameOf(MemberId{seat}) + ": " + error.message);
        // From within the member. What failed once may go well again, as after a restart.
        seats_[seat].env->strand.post([this, seat] { killMember(seat); });
    };
    options.raft.onRole = [this, seat](const RoleChange& change) {
        noteElection(seats_[seat], describe(MemberId{seat}, change));
    };
    options.onLead = [this, seat](bool leads) {
        seats_[seat].leads = leads;
        seats_[seat].env->strand.post(
            [this, seat, leads] { leads ? takeSeat(seat) : leaveSeat(seat); });
    };
    FS_TRY(seats_[seat].member, ControlMember::open(env, std::move(options)));
    return {};
}

void ControlSeats::takeSeat(std::uint32_t number)
{
    Seat& seat = seats_[number];
    if (!seat.leads || seat.driver || over_) return;
    // What was committed before it led may still be on its way to the disk, and so into the state.
    if (!seat.member->journal().isSettled()) {
        seat.env->strand.postAfter(kTryAgain, [this, number] { takeSeat(number); });
        return;
    }
    const Status started = startDriver(seat);
    if (started.ok()) {
        taken_ = static_cast<std::int32_t>(number);
        return settleMembers(number);
    }
    seat.driver.reset();
    if (started.error().code != Errc::kBusy) return failed_(started.error());
    seat.env->strand.postAfter(kTryAgain, [this, number] { takeSeat(number); });
}

void ControlSeats::leaveSeat(std::uint32_t number)
{
    Seat& seat = seats_[number];
    // Also when its member leads again by now: what this control had proposed may be lost.
    if (over_) return;
    seat.driver.reset();
    auto mine = static_cast<std::int32_t>(number);
    taken_.compare_exchange_strong(mine, -1);
    seat.env->strand.postAfter(kElectionsTake, [this] {
        if (taken_ >= 0 || over_ || !options_.log) return;
        options_.log(LogLevel::kError,
                     "control: the control log has no quorum: no checkpoints or outputs are "
                     "committed until more members are running");
    });
}

Status ControlSeats::startDriver(Seat& seat)
{
    ControlOptions options = options_;
    if (seat.member) options.member = seat.member.get();  // else the owner's, if any
    options.members = members_;
    if (began_.exchange(true)) {
        // Counted once: a later control of this process finds them in the list of suspects.
        options.marks.clear();
        options.marksTaken = nullptr;
        options.endedWell = false;
        options.goesOn = true;
    }
    seat.driver = std::make_unique<ControlDriver>(*seat.env, supervisor_, std::move(options));
    FS_TRY_STATUS(seat.driver->start());
    for (const auto& [wallMs, text] : std::exchange(seat.elections, {}))
        seat.driver->note(EventSeverity::kInfo, EventCode::kLeaderChanged, text, wallMs);
    if (stopping_) seat.driver->stop();
    return {};
}

void ControlSeats::noteElection(Seat& seat, std::string text)
{
    constexpr std::size_t kKept = 16;
    if (seat.driver)
        return seat.driver->note(EventSeverity::kInfo, EventCode::kLeaderChanged, text);
    if (seat.elections.size() == kKept) seat.elections.erase(seat.elections.begin());
    seat.elections.emplace_back(seat.env->strand.wallNow(), std::move(text));
}

Status ControlSeats::startAgain(Env& env)
{
    seats_.front().env = &env;
    return startDriver(seats_.front());
}

void ControlSeats::drill(DrillKind kind, std::uint32_t member)
{
    const std::int32_t taken = taken_;
    if (kind != DrillKind::kSlowDisk && taken < 0) return;
    const auto number = kind == DrillKind::kSlowDisk ? member : static_cast<std::uint32_t>(taken);
    seats_[number].env->strand.postAfter(kAnswerLeaves, [this, kind, number] {
        Seat& seat = seats_[number];
        if (!seat.member || over_) return;
        if (kind == DrillKind::kKillLeader) return killMember(number);
        if (kind == DrillKind::kPartitionLeader) return seat.member->raft().isolate(kIsolated);
        seat.member->raft().slowDisk(kSlowFor);
    });
}

// As if its process had ended; it is started again on what its disk has.
void ControlSeats::killMember(std::uint32_t number)
{
    Seat& seat = seats_[number];
    seat.leads = false;
    seat.driver.reset();
    seat.member.reset();
    auto mine = static_cast<std::int32_t>(number);
    taken_.compare_exchange_strong(mine, -1);
    reviveMember(number);
}

void ControlSeats::reviveMember(std::uint32_t number)
{
    seats_[number].env->strand.postAfter(kDownFor, [this, number] {
        if (over_ || seats_[number].member) return;
        const Status opened = openMember(number);
        if (opened.ok()) return;
        if (options_.log) options_.log(LogLevel::kError, opened.error().message);
        const Errc code = opened.error().code;
        if (code == Errc::kIo || code == Errc::kNoSpace) reviveMember(number);
    });
}

void ControlSeats::post(std::function<void(ControlDriver&)> work)
{
    const std::int32_t taken = taken_;
    if (taken < 0) return;
    Seat& seat = seats_[static_cast<std::size_t>(taken)];
    seat.env->strand.post([&seat, work = std::move(work)] {
        if (seat.driver) work(*seat.driver);
    });
}

void ControlSeats::call(const Run& run, const std::function<void(ControlDriver&)>& work)
{
    const std::int32_t taken = taken_;
    if (taken < 0) return;
    Seat& seat = seats_[static_cast<std::size_t>(taken)];
    static_cast<void>(run(*seat.env, [&]() -> Status {
        if (seat.driver) work(*seat.driver);
        return {};
    }));
}

void ControlSeats::stop()
{
    stopping_ = true;
    post([](ControlDriver& control) { control.stop(); });
}

ControlDriver* ControlSeats::driver()
{
    const std::int32_t taken = taken_;
    return taken < 0 ? nullptr : seats_[static_cast<std::size_t>(taken)].driver.get();
}

void ControlSeats::close()
{
    for (Seat& seat : seats_)
        seat.driver.reset();
    for (Seat& seat : seats_)
        seat.member.reset();
}

}  // namespace foreshard
