#include "engine/connectors/broker/logs/log_thread.h"

namespace foreshard {

Strand& AppendThreads::sender()
{
    const std::lock_guard lock(mutex_);
    std::optional<StrandThread>& thread = senders_.at(turn_++ % senders_.size());
    return thread ? *thread : thread.emplace("fs-log-send");
}

Strand& AppendThreads::waiter()
{
    const std::lock_guard lock(mutex_);
    return waiter_ ? *waiter_ : waiter_.emplace("fs-log-wait");
}

LogThread::LogThread(BrokerLog& log, std::shared_ptr<AppendThreads> shared, Send send)
    : log_(log), shared_(std::move(shared)), send_(std::move(send))
{
}

LogThread::~LogThread()
{
    gate_->closed = true;
    const std::lock_guard awaitWork(gate_->working);
}

void LogThread::post(Strand& thread, Strand::Task task)
{
    thread.post([gate = gate_, task = std::move(task)] {
        const std::lock_guard lock(gate->working);
        if (!gate->closed) task();
    });
}

void LogThread::deliver(Disk::Then then, Strand& strand)
{
    if (then && !gate_->closed) strand.post(std::move(then));
}

void LogThread::run(std::function<Disk::Then(BrokerLog&)> work, Strand& strand)
{
    post(own_ ? *own_ : own_.emplace("fs-broker-log"),
         [this, work = std::move(work), &strand] { deliver(work(log_), strand); });
}

void LogThread::append(BrokerLog::Prepare prepare, BrokerLog::Finish finish, Strand& strand)
{
    auto end = [this, finish = std::move(finish), &strand](const BrokerLog::Positions& positions) {
        inFlight_.clear();
        deliver(finish(log_, positions), strand);
    };
    post(shared_->sender(), [this, prepare = std::move(prepare), end = std::move(end)] {
        Result<std::vector<Bytes>> messages = prepare(log_);
        if (!messages.ok()) return end(messages.error());
        if (messages->empty()) return end(std::vector<std::uint64_t>{});
        inFlight_ = std::move(*messages);
        Result<PendingAppend> pending = send_(inFlight_);
        if (!pending.ok()) return end(pending.error());
        post(shared_->waiter(), [end, await = std::move(*pending)] { end(await()); });
    });
}

}  // namespace foreshard
