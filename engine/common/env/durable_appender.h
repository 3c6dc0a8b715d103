#pragma once
// DurableAppender brings appends to a file onto the disk in their order, and stands between its
// owner and a disk that is full or fails. Journals and sink files are written through it. It knows
// nothing of what an append means. Lives on one strand.
//
// A full disk is no failure: the file is cut back to its last durable append, and what waits is
// written again every kSpaceAgain until there is room. After any other failure the file takes
// nothing more, and nothing is ever synced again on it: the next start reads what is really there.
#include "engine/common/env/env.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

namespace foreshard {

class DurableAppender {
public:
    static constexpr Nanos kSpaceAgain = 200ms;

    // What is written in front of `data`; asked anew whenever it is written again.
    using Front = std::function<Bytes(const Pieces& data)>;
    // Gets `data` back as it was given to append().
    using Done = std::function<void(const Status& status, const Pieces& data)>;
    using Step = std::function<Status()>;

    // `syncEvery`: an append is answered once it is written, and the file is synced no more often
    // than this, and before each step; 0: every append is durable when it is answered.
    explicit DurableAppender(Env& env, Front front = {}, Nanos syncEvery = Nanos{0})
        : env_(env), front_(std::move(front)), syncEvery_(syncEvery)
    {
    }

    // Appends go to this file from now on. REQUIRES: all of it is durable, and no append to the
    // file before it is under way.
    void adopt(std::unique_ptr<File> file);
    // `done` runs on the strand once `data` is durable (see `syncEvery`); on a full disk it just
    // comes late. What
    // waits is kept in memory: owners bound how much they have under way.
    void append(Pieces data, Done done);
    // The same without a front: `data` continues the previous append.
    void appendMore(Pieces data, Done done);
    // Runs `step` when everything before it is durable, at once when nothing is under way; what is
    // appended behind it is written when it has succeeded. kNoSpace: it is tried again like an
    // append. Any other error is a failure as one of an append, and `failed` hears of that.
    void run(Step step, std::function<void(const Error&)> failed = {});

    // Why nothing more is taken.
    const Status& status() const { return status_; }
    bool idle() const { return status_.ok() && queue_.empty(); }
    // Something waits for room now, and nothing is on its way to the disk.
    bool waiting() const { return waiting_; }
    // What was written last has found no room; stays while it is written again.
    bool full() const { return full_; }
    std::uint64_t end() const { return end_; }  // of the file with what is under way
    std::uint64_t durable() const { return durable_; }
    // The next append is synced, whatever syncEvery says.
    void syncNext() { lastSync_.reset(); }

private:
    // An append, or a step between appends.
    struct Entry {
        Pieces data;
        Step step;
        Done done;                // a step's hears of failures only
        std::uint64_t bytes = 0;  // as written
        bool syncs = false;
        bool continues = false;
        bool syncsOnly = false;  // writes nothing: before a step
    };

    void add(Entry entry);
    void goOn();
    void send(Entry& append);
    void written(const Status& status);
    // What has gone wrong outside of an append under way: REQUIRES: !status.ok().
    void stumble(const Status& status);
    void waitForSpace();
    void tryAgain();
    Status cutBack();
    void refuse(Entry entry);
    bool mustSync();

    Env& env_;
    Front front_;
    std::unique_ptr<File> file_;
    std::deque<Entry> queue_;   // not durable, oldest first
    std::size_t sent_ = 0;      // the first of queue_ were handed to file_
    std::size_t underWay_ = 0;  // of those, the ones that have not answered
    std::uint64_t end_ = 0;
    std::uint64_t answered_ = 0;  // bytes of the file that were said to be there
    std::uint64_t durable_ = 0;   // bytes of the file that no failure can take back
    Nanos syncEvery_{0};
    std::optional<Instant> lastSync_;
    bool waiting_ = false;
    bool full_ = false;
    Status status_;
    Lifetime lifetime_;
};

}  // namespace foreshard
