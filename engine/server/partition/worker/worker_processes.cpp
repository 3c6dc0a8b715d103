#include "engine/server/partition/worker/worker_processes.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/server/partition/worker/worker_channel.h"

#include <charconv>
#include <csignal>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>

namespace foreshard {

Result<WorkerProcesses::Child> WorkerProcesses::spawn(std::uint32_t partition, Epoch epoch) const
{
    std::array<int, 2> ends = {-1, -1};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return posixError(errno, "start the worker of", partitionName(partition));
    Child child{-1, UniqueFd(ends[0])};
    const UniqueFd childEnd(ends[1]);
    std::vector<std::string> words = {"foreshard", "serve", "--data", options_.folder.home()};
    if (!options_.job.empty())
        words.insert(words.end(), {"--job", options_.job, "--job-data", options_.folder.path});
    words.insert(words.end(), {"--worker", std::to_string(partition)});
    words.insert(words.end(), {"--epoch", std::to_string(epoch.value)});
    if (options_.verbose) words.emplace_back("--verbose");
    std::vector<char*> arguments(words.size() + 1);
    std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
    posix_spawn_file_actions_t files{};
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_adddup2(&files, childEnd.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    // A terminal or a service manager signals all processes at once, but the machine drains first.
    sigset_t blocked{};
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGINT);
    sigaddset(&blocked, SIGTERM);
    posix_spawnattr_t attributes{};
    ::posix_spawnattr_init(&attributes);
    ::posix_spawnattr_setsigmask(&attributes, &blocked);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    // This path stays the running program when an upgrade replaces the file.
    const int failure = ::posix_spawn(&child.process, "/proc/self/exe", &files, &attributes,
                                      arguments.data(), environ);
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&files);
    if (failure != 0) return posixError(failure, "start the worker of", partitionName(partition));
    return child;
}

void WorkerProcesses::start(std::uint32_t partition, Epoch epoch)
{
    Result<Child> child = spawn(partition, epoch);
    if (!child.ok()) {
        return strand_.post([this, partition, reason = child.error().message] {
            agent_->workerEnded(partition, reason);
        });
    }
    startHelperThread("fs-worker-watch", std::bind_front(&WorkerProcesses::watch, this, partition,
                                                         child->process, child->channel.get()))
        .detach();
    child->outbox = std::make_unique<WorkerOutbox>(child->channel.get());
    children_[partition] = std::move(*child);
}

void WorkerProcesses::watch(std::uint32_t partition, pid_t process, int channel)
{
    WorkerMessage failure;
    while (std::optional<WorkerMessage> next = receiveWorkerMessage(channel)) {
        if (next->kind == WorkerMessage::Kind::kFailure) {
            failure = std::move(*next);
            continue;
        }
        strand_.post([this, partition, message = std::move(*next)] { take(partition, message); });
    }
    // The strand reaps the child, so that kill() never signals a reused process id.
    siginfo_t end{};
    ::waitid(P_PID, static_cast<id_t>(process), &end, WEXITED | WNOWAIT);
    if (failure.body.empty()) {
        failure.body = end.si_code == CLD_EXITED ? "exit code " : "killed by signal ";
        failure.body += std::to_string(end.si_status);
    }
    strand_.post([this, partition, process, failure] {
        ::waitpid(process, nullptr, 0);
        children_.erase(partition);
        repairs_->workerEnded(partition);
        Epoch fencedBy;
        const std::string& digits = failure.label;
        std::from_chars(digits.data(), digits.data() + digits.size(), fencedBy.value);
        agent_->workerEnded(partition, failure.body, fencedBy);
    });
}

void WorkerProcesses::take(std::uint32_t partition, const WorkerMessage& message)
{
    Agent& agent = *agent_;
    if (message.kind == WorkerMessage::Kind::kRelayed)
        return agent.workerAnswered(partition, message.label, message.body);
    if (message.kind == WorkerMessage::Kind::kLosses) return takeLosses(partition, message.body);
    if (message.kind == WorkerMessage::Kind::kRouted) {
        Result<PartitionMessage> decoded = decodePartitionMessage(message.body);
        if (auto* const routed = decoded.ok() ? std::get_if<Routed>(&decoded->body) : nullptr)
            route_(partition, std::move(*routed));
        return;
    }
    Result<Message> decoded = decode(message.body);
    if (auto* const summary = decoded.ok() ? std::get_if<ClusterSnapshot>(&*decoded) : nullptr)
        agent.workerReported(partition, std::move(*summary));
}

void WorkerProcesses::takeLosses(std::uint32_t partition, BytesView body)
{
    const Result<PartitionMessage> message = decodePartitionMessage(body);
    LossBoard& board = agent_->losses();
    if (const auto* report = message.ok() ? std::get_if<AgentReport>(&message->body) : nullptr)
        board.takeFromWorker(partition, report->losses);
    send(partition, {WorkerMessage::Kind::kLosses, std::to_string(board.logEnd(partition))});
}

void WorkerProcesses::send(std::uint32_t partition, WorkerMessage message)
{
    if (const auto child = children_.find(partition); child != children_.end())
        child->second.outbox->send(std::move(message));
}

void WorkerProcesses::assign(const PartitionAssignment& row)
{
    if (!runs(row.partition)) return;
    // A guest that becomes the owner claims the log at once, and needs its newest known end.
    const std::uint64_t end = agent_->losses().logEnd(row.partition);
    send(row.partition, {WorkerMessage::Kind::kLosses, std::to_string(end)});
    send(row.partition, {WorkerMessage::Kind::kAssignment,
                         {},
                         encodePartitionMessage({TableUpdate{.rows = {row}}})});
}

void WorkerProcesses::deliver(Routed routed)
{
    const std::uint32_t partition = routed.to.partition;
    send(partition,
         {WorkerMessage::Kind::kRouted, {}, encodePartitionMessage({std::move(routed)})});
}

void WorkerProcesses::stop(std::uint32_t partition)
{
    send(partition, {WorkerMessage::Kind::kStop});
}

void WorkerProcesses::kill(std::uint32_t partition)
{
    if (const auto child = children_.find(partition); child != children_.end())
        ::kill(child->second.process, SIGKILL);
}

void WorkerProcesses::relay(std::uint32_t partition, const std::string& client, SharedBytes command)
{
    send(partition, {WorkerMessage::Kind::kRelayed, client, Bytes(BytesView(command))});
}

void WorkerProcesses::sendTimes(std::uint32_t partition, const std::vector<TableTime>& times)
{
    send(partition,
         {WorkerMessage::Kind::kTimes, {}, encodePartitionMessage({TableUpdate{.times = times}})});
}

}  // namespace foreshard
