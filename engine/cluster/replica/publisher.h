#pragma once
// Publisher is the BoxReplica of a leader: a queue of batches, and a thread that commits them in
// rounds, through whatever keeps JetStream away, until it is fenced.
#include "engine/cluster/replica/committer.h"
#include "engine/cluster/replica/mender.h"

#include <deque>
#include <memory>
#include <thread>

namespace foreshard::replica {

class Publisher final : public BoxReplica {
public:
    Publisher(std::shared_ptr<Context> context, std::shared_ptr<Mender> mender,
              std::unique_ptr<Committer> committer);
    ~Publisher() override;
    Publisher(const Publisher&) = delete;
    Publisher& operator=(const Publisher&) = delete;

    void begin(Heard heard, bool pushed) override;
    void end() override;
    void publish(ReplicaBatch batch) override;
    void retain(Retention retention) override;
    void say(const std::string& text) override { context_->say(text); }
    Sight sight() const override;

private:
    void run();
    // Waits a while for batches. False: the thread is to end.
    bool take(std::vector<ReplicaBatch>& round, Mark& wished);
    void note(const Status& status, Clock::time_point since);

    std::shared_ptr<Context> context_;
    std::shared_ptr<Mender> mender_;
    std::unique_ptr<Committer> committer_;  // the thread's

    mutable std::mutex mutex_;  // guards the members down to stop_
    std::condition_variable changed_;
    std::deque<ReplicaBatch> queue_;
    Mark wished_;
    Heard heard_;
    Streams::Servers servers_;
    std::string trouble_;
    std::optional<Error> fenced_;
    StopSignal stop_;
    std::thread thread_;
};

}  // namespace foreshard::replica
