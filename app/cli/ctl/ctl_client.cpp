#include "app/cli/ctl/ctl_client.h"

#include "app/cli/commands.h"
#include "app/cli/ctl/silence_advice.h"
#include "engine/control/view/command_reply.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/model/endpoint_list.h"
#include "engine/common/model/version_skew.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <mutex>
#include <optional>

namespace foreshard {
namespace {

// What a question costs at most. A command that changes something is sent once, when the engine has
// been heard; while it is carried out the engine is asked for signs of life.
constexpr auto kSilenceMax = std::chrono::seconds(5);
constexpr auto kProbeEvery = std::chrono::milliseconds(500);
constexpr auto kCommandMax = std::chrono::minutes(10);
// A member that is cut off from the leader is asked for a second before the next one is.
constexpr auto kSilenceOfMember = std::chrono::milliseconds(1'500);
// After this, the answer of a machine that hears no leader is better than none.
constexpr auto kLeaderAwaited = std::chrono::seconds(2);
// Two signs of life are missing: an answer may have been lost with them.
constexpr auto kGap = std::chrono::milliseconds(1'250);

// The timeouts grow once the engine needs longer than this to answer a probe.
constexpr auto kUsualAnswerTime = std::chrono::milliseconds(250);
constexpr int kSlownessMax = 8;

std::string skewOf(const ClusterSnapshot& snapshot)
{
    return skewText({.engine = protocolMeant(snapshot.protocol)});
}

Error notPartitioned()
{
    return {Errc::kInvalid, "--partition: this is not a partitioned cluster: remove the flag"};
}

Status checkLocatedPartition(const ClusterSnapshot& snapshot, const CommandBody& body)
{
    const auto* const locate = std::get_if<LocateCommand>(&body);
    if (locate != nullptr && locate->partition != kNoPartition && snapshot.partitions.empty())
        return notPartitioned();
    return {};
}

// One question over one connection: of a list, that of the member that is heard first. Only its
// signs of life say that the answer can still come.
class CtlClient {
public:
    CtlClient(std::string endpoint, const WireSecurity& security)
        : endpoint_(std::move(endpoint)),
          others_(endpointsOf(endpoint_).size() - 1),
          network_(security)
    {
    }
    ~CtlClient()
    {
        strand_.stop();
        network_.close("ctl");
    }
    CtlClient(const CtlClient&) = delete;
    CtlClient& operator=(const CtlClient&) = delete;

    Result<Message> ask(const Command& command)
    {
        FS_TRY_STATUS(
            network_.open("ctl", strand_,
                          [this](const std::string& from, const Bytes& m) { onMessage(from, m); }));
        FS_TRY_STATUS(network_.dial(endpoint_, kEngine, "ctl"));
        std::unique_lock<std::mutex> lock(mutex_);
        const Clock::time_point dialedAt = heardAt_ = Clock::now();
        partition_ = command.partition;
        job_ = command.job;
        const auto patience = kSilenceMax + static_cast<int>(others_) * kSilenceOfMember;
        while (!snapshot_) {
            if (Clock::now() - heardAt_ > patience) return silenceAt(endpoint_);
            withoutLeader_ = command.withoutLeader && Clock::now() - dialedAt > kLeaderAwaited;
            probe(lock, [this] { return snapshot_ || reply_; });
            if (reply_) return Error{reply_->code, reply_->message};
        }
        slowness_ = static_cast<int>(
            std::clamp<std::int64_t>((heardAt_ - dialedAt) / kUsualAnswerTime, 1, kSlownessMax));
        // An engine without a catalog ignores the name, and would answer for its only job.
        if (!job_.empty() && partition_ == kNoPartition && snapshot_->jobName.empty())
            return Error{Errc::kInvalid, "--job: this engine has only one job: remove the flag"};
        if (partition_ != kNoPartition && snapshot_->partition != partition_)
            return notPartitioned();
        if (std::holds_alternative<StatusCommand>(command.body)) return Message{*snapshot_};
        FS_TRY_STATUS(checkLocatedPartition(*snapshot_, command.body));
        // An older engine might not even know the command, and so could not refuse it.
        if (isSkewed(snapshot_->protocol) && !onlyAsks(command)) return Message{refusal(command)};
        saySkew(*snapshot_);
        followsRelay_ = partition_ != kNoPartition;
        while (followsRelay_ && !relayTerm_) {
            if (Clock::now() - heardAt_ > patience) return silenceAt(endpoint_);
            probe(lock, [this] { return relayTerm_.has_value(); });
        }
        const Asked asked{snapshot_->raft.term, startOf(*snapshot_), relayTerm_};
        send(command);
        return waitForReply(lock, asked);
    }

private:
    using Clock = std::chrono::steady_clock;
    static constexpr const char* kEngine = "engine";
    // Whoever was sent the command.
    struct Asked {
        std::uint64_t term = 0;  // of the control log
        double start = 0;        // of the engine, in ms since 1970
        std::optional<std::uint64_t> relayTerm;
    };

    static double startOf(const ClusterSnapshot& snapshot)
    {
        return static_cast<double>(snapshot.wallMs) - snapshot.uptimeSeconds * 1000;
    }
    // Null: it is there, and will answer.
    const char* whyGone(const Asked& asked) const
    {
        constexpr double kInexactMs = 500;
        if (snapshot_->raft.term != asked.term || relayTerm_ != asked.relayTerm)
            return "another member leads the control log";
        const bool over = snapshot_->state == EngineState::kDone;
        const bool another = std::abs(startOf(*snapshot_) - asked.start) > kInexactMs;
        if (another && !over) return "the engine has restarted";
        const bool passedOn = others_ > 0 || !snapshot_->machines.empty();
        const bool lost =
            passedOn && gapEnded_ && Clock::now() - *gapEnded_ > kSilenceMax * slowness_;
        return lost ? "the connection to the leader was lost" : nullptr;
    }

    CommandReply refusal(const Command& command) const
    {
        CommandReply reply;
        reply.id = command.id;
        reply.ok = false;
        reply.code = Errc::kReadOnly;
        reply.message = skewOf(*snapshot_);
        reply.version = snapshot_->raft.commit;
        return reply;
    }

    void send(const Command& command) { network_.send("ctl", member_, encode(command)); }

    template <class Done>
    void probe(std::unique_lock<std::mutex>& lock, Done done)
    {
        waiting_.at(0, 0);
        Command status;
        status.body = StatusCommand{};
        status.withoutLeader = withoutLeader_;
        status.job = job_;
        if (followsRelay_) send(status);
        status.partition = partition_;
        send(status);
        heard_.wait_for(lock, kProbeEvery * slowness_, done);
    }

    Result<Message> waitForReply(std::unique_lock<std::mutex>& lock, const Asked& asked)
    {
        const Clock::time_point sent = Clock::now();
        const auto answered = [this] { return reply_.has_value(); };
        heard_.wait_for(lock, kProbeEvery, answered);
        while (!reply_) {
            const bool silent = Clock::now() - heardAt_ > kSilenceMax * slowness_;
            if (silent || Clock::now() - sent > kCommandMax) {
                const char* const cause = others_ > 0
                                              ? ": the member that received it stopped responding"
                                              : ": the engine has exited or is hung";
                return Error{Errc::kUnavailable,
                             "ask " + endpoint_ + ": no reply to the command"
                                 + (silent ? cause : " within 10 minutes")
                                 + ": it may or may not have been applied: check with "
                                   "`foreshard ctl --connect " + endpoint_ + " status`"};
            }
            if (const char* const gone = whyGone(asked)) {
                heard_.wait_for(lock, kProbeEvery, answered);
                if (reply_) break;
                return Error{Errc::kUnavailable,
                             "ask " + endpoint_ + ": " + gone
                                 + " since the command was sent: it may or may not have been "
                                   "applied: check with `foreshard ctl --connect "
                                 + endpoint_ + " plans`"};
            }
            probe(lock, answered);
        }
        return Message{*reply_};
    }

    void onMessage(const std::string& from, const Bytes& message)
    {
        Result<Message> decoded = decode(message);
        if (!decoded.ok()) return;
        const std::lock_guard<std::mutex> lock(mutex_);
        if (snapshot_ && from != member_) return;
        auto* const reply = std::get_if<CommandReply>(&*decoded);
        // The coordinator refuses a probe while the partition has no worker.
        if (snapshot_ && partition_ != kNoPartition && reply != nullptr && reply->id == 0) return;
        auto* const snapshot = std::get_if<ClusterSnapshot>(&*decoded);
        if (followsRelay_ && snapshot != nullptr && snapshot->partition != partition_) {
            relayTerm_ = snapshot->raft.term;
            heard_.notify_all();
            return;
        }
        if (snapshot_ && Clock::now() - heardAt_ > kGap * slowness_) gapEnded_ = Clock::now();
        heardAt_ = Clock::now();
        if (snapshot != nullptr) {
            snapshot_ = std::move(*snapshot);
            member_ = from;
        }
        if (reply != nullptr) reply_ = std::move(*reply);
        heard_.notify_all();
    }

    std::string endpoint_;
    std::uint32_t partition_ = kNoPartition;
    std::string job_;
    bool withoutLeader_ = false;
    std::size_t others_;                              // in the list, beside the first
    ProgressLine waiting_{"ctl", "", errorScreen()};  // e.g. for a restore
    std::mutex mutex_;                                // guards the next nine
    std::condition_variable heard_;
    std::string member_ = kEngine;
    Clock::time_point heardAt_;
    int slowness_ = 1;
    std::optional<Clock::time_point> gapEnded_;
    std::optional<ClusterSnapshot> snapshot_;
    std::optional<CommandReply> reply_;
    // A partition's reply is lost with the leader that relays it, and the partition's own status
    // does not show that leader's term.
    bool followsRelay_ = false;
    std::optional<std::uint64_t> relayTerm_;
    StrandThread strand_{"fs-ctl"};
    ZmqNetwork network_;
};

}  // namespace

Result<Message> askEngine(const std::string& endpoint, const WireSecurity& security,
                          const Command& command)
{
    // Only the status of a whole job shows that the engine has understood its name.
    if (!command.job.empty() && command.partition != kNoPartition) {
        Command status;
        status.body = StatusCommand{};
        status.job = command.job;
        FS_TRY_STATUS(askEngine(endpoint, security, status));
    }
    FS_TRY_STATUS(checkEndpointList("--connect", endpoint));
    return CtlClient(endpoint, security).ask(command);
}

void saySkew(const ClusterSnapshot& snapshot)
{
    if (isSkewed(snapshot.protocol)) say(skewOf(snapshot), Tone::kWarning);
}

}  // namespace foreshard
