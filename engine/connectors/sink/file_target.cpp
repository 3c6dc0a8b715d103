#include "engine/connectors/sink/file_target.h"

#include "engine/connectors/sink/closed_files.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard {

Result<std::unique_ptr<SinkTarget>> FileTarget::open(Env& env, SinkFile::Options options,
                                                     Rotation rotation, Events events,
                                                     FormatOptions formatting)
{
    std::unique_ptr<FileTarget> target(new FileTarget(env, std::move(rotation)));
    target->formatting_ = std::move(formatting);
    target->onFailure_ = events.onFailure;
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
    Held held{{}, batch.packed.size()};
    if (!isForWorkers(batch)) {
        Result<Bytes> text = rowsText(file_->format(), batch, file_->formulas());
        if (!text.ok()) return;
        held.text = std::move(text).value();
    }
    held.head.shard = batch.shard;
    held.head.n = taken_[batch.shard] = batch.n;
    held.head.rows = batch.rows;
    heldBytes_ += held.bytes;
    held_.push_back(std::move(held));
    if (!held_.back().text) formatInWorker(batch, held_.back());
}

void FileTarget::endRound()
{
    if (!held_.empty()) held_.back().endsRound = true;
    goOn();
}

// False if the oldest round is not complete and formatted yet.
bool FileTarget::writeRound()
{
    const auto last =
        std::ranges::find_if(held_, [](const Held& one) { return !one.text || one.endsRound; });
    if (last == held_.end() || !last->text) return false;
    std::vector<OutputBatch> heads;
    Pieces text;
    for (auto left = last - held_.begin(); left >= 0; --left, held_.pop_front()) {
        Held& held = held_.front();
        heldBytes_ -= held.bytes;
        heads.push_back(std::move(held.head));
        text.emplace_back(std::move(*held.text));
    }
    file_->append(std::move(heads), std::move(text));
    return true;
}

bool FileTarget::isForWorkers(const OutputBatch& batch)
{
    constexpr std::size_t kBytesMin = 32U << 10U;
    if (batch.packed.size() < kBytesMin) return false;
    if (formatting_.makeWorkers) workers_ = std::exchange(formatting_.makeWorkers, {})();
    return workers_ != nullptr;
}

void FileTarget::formatInWorker(const OutputBatch& batch, Held& held)
{
    auto done = lifetime_.guard([this, &held](Result<Bytes>& text) {
        if (!text.ok()) return onFailure_(text.error().during("sink " + name()));
        held.text = std::move(text).value();
        goOn();
    });
    workers_->run([batch, done, &strand = env_.strand, format = file_->format(),
                   formulas = file_->formulas()] {
        strand.post([done, text = rowsText(format, batch, formulas)]() mutable { done(text); });
    });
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
    while (!isDue())
        if (!writeRound()) return;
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
