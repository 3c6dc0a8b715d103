#pragma once
// ReadAhead serves a source that needs the fields of its input before it can make a batch. It reads
// a large input one batch ahead, so that a worker can parse that batch before it is needed.
#include "engine/source/source.h"

#include <atomic>
#include <memory>
#include <optional>
#include <utility>

namespace foreshard {

class ReadAhead {
public:
    using Batch = std::shared_ptr<const Source::Batch>;

    // Whether next() has records at hand.
    bool hasRecords() const { return ahead_ && ahead_->large; }
    // False while a worker parses the next batch. Parses it here if no worker has begun to.
    bool makeReady() { return !ahead_ || ahead_->readFields(); }

    // The next batch, with its fields. `read` is as Source::read(). May add a step to `later`.
    // REQUIRES: makeReady() was true.
    template <class Read>
    Result<Batch> next(Read&& read, ParsedBatch& later)
    {
        if (failure_) return *failure_;
        std::shared_ptr<Shared> current = std::exchange(ahead_, nullptr);
        if (!current) {
            FS_TRY(Source::Batch batch, read());
            current = std::make_shared<Shared>(std::move(batch));
        }
        if (current->large && !current->batch.end) keep(read(), later);
        current->readFields();
        return Batch(current, &current->batch);
    }

private:
    struct Shared {
        explicit Shared(Source::Batch read)
            : batch(std::move(read)), large(!batch.parsed.deferred.empty())
        {
        }
        // The first caller does the work. False: another thread is still at it.
        bool readFields()
        {
            if (begun.exchange(true)) return done;
            batch.parsed.readFields();
            return done = true;
        }

        Source::Batch batch;
        const bool large;
        std::atomic<bool> begun{false};
        std::atomic<bool> done{false};
    };

    void keep(Result<Source::Batch> read, ParsedBatch& later)
    {
        if (!read.ok()) {
            failure_ = read.error();
        } else if (read->end || !read->parsed.records.empty()) {
            ahead_ = std::make_shared<Shared>(std::move(*read));
            if (ahead_->large)
                later.deferred.emplace_back([one = ahead_](ParsedBatch&) { one->readFields(); });
        }
    }

    std::shared_ptr<Shared> ahead_;
    std::optional<Error> failure_;  // of the read after the current batch
};

}  // namespace foreshard
