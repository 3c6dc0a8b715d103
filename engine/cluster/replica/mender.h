#pragma once
// Mender reads JetStream back, round and round at a bounded rate, and refills from the local boxes
// what it lacks there, or what another machine asks for. On the leader it also purges what
// retention has given up. It has a thread and a connection of its own, and only reads the boxes.
#include "engine/cluster/replica/batch_reader.h"
#include "engine/cluster/replica/box_files.h"

#include <atomic>
#include <memory>
#include <thread>

namespace foreshard::replica {

class Mender {
public:
    explicit Mender(std::shared_ptr<Context> context);
    ~Mender();
    Mender(const Mender&) = delete;
    Mender& operator=(const Mender&) = delete;

    // Any thread.
    void lead() { leads_ = true; }

private:
    void run();
    Status step();
    Status answer(std::uint64_t batch);
    Status checkNext();
    // From `first` on, as long as JetStream lacks them and they are here. Says how many it were.
    Result<std::uint64_t> refill(std::uint64_t first);
    Status purge();

    std::shared_ptr<Context> context_;
    Streams streams_;
    BatchReader reader_{streams_};
    Mark mark_;
    std::uint64_t markSequence_ = 0;
    bool mistrusts_ = false;     // a round begins as soon as there is a mark again
    Clock::time_point markAt_;   // when it is to be read again
    Clock::time_point checkAt_;  // when the next batch is
    std::uint64_t next_ = 0;     // to be checked
    std::uint64_t purgedTo_ = 1;
    std::uint64_t lacking_ = 0;  // the newest batch that was said to be in neither copy
    std::atomic<bool> leads_ = false;
    StopSignal stop_;
    std::thread thread_;
};

}  // namespace foreshard::replica
