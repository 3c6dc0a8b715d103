#include "engine/connectors/sink/file_target.h"

#include "engine/connectors/sink/closed_files.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard {

Result<std::unique_ptr<SinkTarget>> FileTarget::open(Env& env, SinkFile::Options options,
                                                     Rotation rotation, Events events,
                                                     FormulaOptions formulas)
{
    std::unique_ptr<FileTarget> target(new FileTarget(env, std::move(rotation)));
    target->formulas_ = std::move(formulas);
    auto onDurable = [self = target.get(), tell = std::move(events.onDurable)] {
        self->goOn();
        tell();
    };
    FS_TRY(target->file_, SinkFile::open(env, std::move(options), std::move(onDurable),
                                         std::move(events.onFailure)));
    FS_TRY_STATUS(target->findClosed().during("sink " + target->name()));
    return {std::move(target)};
}

FileTarget::~FileTarget()
{
    if (file_) static_cast<void>(file_->noteProgress().ok());
}

Status FileTarget::findClosed()
{
    if (!rotation_.on() && file_->rotations() == 0) return {};
    const ClosedFiles closed(name());
    FS_TRY(const std::vector<std::string> names, env_.disk.list(closed.folder()));
    std::set<std::uint64_t> hidden;
    for (const std::string& other : names) {
        const std::optional<ClosedFile> file = closed.parse(other);
        if (!file) continue;
        const bool later = file->number > file_->rotations();
        if (later && rotation_.on()) return nameIsTaken(other);
        if (!later && file->hidden) hidden.insert(file->number);
    }
    if (rotation_.publish) std::for_each(hidden.begin(), hidden.end(), rotation_.publish);
    return {};
}

SinkStatus FileTarget::status() const
{
    SinkStatus status{file_->stream(), file_->rows(), file_->durableBytes(), {}};
    if (file_->full())
        status.problem = "the disk of " + name()
                         + " is full: free some space, and writing resumes automatically";
    return status;
}

FrameNo FileTarget::has(ShardId shard) const
{
    return std::max(file_->has(shard), frameOf(taken_, shard));
}

void FileTarget::append(const OutputBatch& batch)
{
    FormulaCells cells{formulas_.escape};
    Result<Bytes> text = rowsText(file_->format(), batch, &cells);
    if (!text.ok()) return;
    if (cells.written && formulas_.log) {
        const LogSink log = std::exchange(formulas_.log, {});
        log(LogLevel::kWarning,
            {LogTopic::kSink,
             "sink: " + name()
                 + " has a cell that a spreadsheet would run as a formula: if the file is for a "
                   "spreadsheet, add the parameter escape-formulas=true to the sink"});
    }
    Held& held = held_.emplace_back(Held{{}, std::move(text).value()});
    held.head.shard = batch.shard;
    held.head.n = taken_[batch.shard] = batch.n;
    held.head.rows = batch.rows;
    heldBytes_ += held.text.size();
    goOn();
}

bool FileTarget::isDue()
{
    if (!rotation_.on()) return false;
    const std::uint64_t bytes = file_->durableBytes() + file_->bytesUnderWay();
    if (bytes <= sinkHeader(file_->format(), columns()).size()) return false;
    const WallMillis now = env_.strand.wallNow();
    // The clock may have been set back.
    if (file_->begunMs() == 0 || file_->begunMs() > now) file_->setBegun(now);
    return (rotation_.bytes > 0 && bytes >= rotation_.bytes)
           || (rotation_.ageMs > 0 && now - file_->begunMs() >= rotation_.ageMs);
}

void FileTarget::goOn()
{
    if (rotating_) return;
    for (; !isDue(); held_.pop_front()) {
        if (held_.empty()) return;
        heldBytes_ -= held_.front().text.size();
        file_->append(held_.front().head, std::move(held_.front().text));
    }
    if (!file_->whole() || file_->bytesUnderWay() > 0) return;
    rotating_ = true;
    file_->rotate([this] {
        rotating_ = false;
        if (rotation_.publish) rotation_.publish(file_->rotations());
    });
}

Status FileTarget::tick()
{
    FS_TRY_STATUS(file_->noteProgress());
    goOn();
    return {};
}

}  // namespace foreshard
