#include "engine/common/env/durable_appender.h"

#include "engine/common/base/mutant.h"

#include <utility>

namespace foreshard {
namespace {

bool noSpace(const Status& status) { return !status.ok() && status.error().code == Errc::kNoSpace; }

}  // namespace

void DurableAppender::adopt(std::unique_ptr<File> file)
{
    FS_CHECK(underWay_ == 0);
    file_ = std::move(file);
    end_ = answered_ = durable_ = file_->size();
}

void DurableAppender::append(Pieces data, Done done)
{
    add({std::move(data), {}, std::move(done)});
}

void DurableAppender::appendMore(Pieces data, Done done)
{
    add({.data = std::move(data), .step = {}, .done = std::move(done), .continues = true});
}

void DurableAppender::run(Step step, std::function<void(const Error&)> failed)
{
    Done done;
    if (failed) {
        done = [failed = std::move(failed)](const Status& status, const Pieces&) {
            failed(status.error());
        };
    }
    add({{}, std::move(step), std::move(done)});
}

void DurableAppender::add(Entry entry)
{
    if (!status_.ok()) return refuse(std::move(entry));
    queue_.push_back(std::move(entry));
    goOn();
}

void DurableAppender::goOn()
{
    while (!waiting_ && status_.ok() && sent_ < queue_.size()) {
        Entry& next = queue_[sent_];
        if (!next.step) {
            ++sent_;
            send(next);
            continue;
        }
        if (sent_ > 0) return;  // what is before the step is not durable yet
        if (durable_ < answered_) {
            queue_.push_front({{}, {}, [](const Status&, const Pieces&) {}});
            queue_.front().syncsOnly = true;
            continue;
        }
        if (const Status done = next.step(); !done.ok()) return stumble(done);
        queue_.pop_front();
        if (queue_.empty()) full_ = false;
    }
}

bool DurableAppender::mustSync()
{
    if (syncEvery_.count() == 0) return true;
    const Instant now = env_.strand.now();
    if (lastSync_ && now - *lastSync_ < syncEvery_) return false;
    lastSync_ = now;
    return true;
}

void DurableAppender::send(Entry& append)
{
    ++underWay_;
    Pieces data;
    if (front_ && !append.syncsOnly && !append.continues) data.emplace_back(front_(append.data));
    // Both hold the same bytes: when the disk turns out to be full, they are written again.
    data.insert(data.end(), append.data.begin(), append.data.end());
    append.bytes = sizeOf(data);
    append.syncs = append.syncsOnly || mustSync();
    end_ += append.bytes;
    file_->appendAll(std::move(data), append.syncs && !mutant(Mutant::kSkipFsync), env_.strand,
                     lifetime_.guard([this](const Status& status) { written(status); }));
}

void DurableAppender::written(const Status& status)
{
    --underWay_;
    if (status.ok()) {
        const Entry append = std::move(queue_.front());
        queue_.pop_front();
        --sent_;
        answered_ += append.bytes;
        if (append.syncs) durable_ = answered_;
        full_ = false;
        goOn();
        return append.done(status, append.data);  // last: the owner may append again or go away
    }
    // After one failed append every later append to the file fails too; what to do about it is
    // decided when the last of them has answered.
    if (noSpace(status) && status_.ok()) {
        waiting_ = true;
    } else if (status_.ok()) {
        status_ = status;
    }
    if (underWay_ == 0) stumble(status_.ok() ? status : status_);
}

void DurableAppender::stumble(const Status& status)
{
    if (noSpace(status)) return waitForSpace();
    waiting_ = false;
    status_ = status;
    std::deque<Entry> waited;
    waited.swap(queue_);
    sent_ = 0;
    for (Entry& entry : waited)
        refuse(std::move(entry));
}

void DurableAppender::refuse(Entry entry)
{
    if (!entry.done) return;
    env_.strand.post(lifetime_.guard(
        [status = status_, entry = std::move(entry)] { entry.done(status, entry.data); }));
}

void DurableAppender::waitForSpace()
{
    waiting_ = full_ = true;
    env_.strand.postAfter(kSpaceAgain, lifetime_.guard([this] { tryAgain(); }));
}

void DurableAppender::tryAgain()
{
    // Without an append in the file it is whole: only a step waits for room.
    if (const Status cut = sent_ > 0 ? cutBack() : Status{}; !cut.ok()) return stumble(cut);
    waiting_ = false;
    goOn();
}

Status DurableAppender::cutBack()
{
    // A file that has refused a write refuses every later one, so it is opened anew.
    FS_TRY(std::unique_ptr<File> file, env_.disk.open(file_->path(), OpenMode::kAppend));
    FS_TRY_STATUS(file->truncate(answered_));  // makes it durable, too
    file_ = std::move(file);
    end_ = durable_ = answered_;
    sent_ = 0;
    return {};
}

}  // namespace foreshard
