#include "engine/dataflow/edge/source_reader.h"

#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/arrival_notifier.h"
#include "engine/dataflow/edge/shuffle/shuffled_source.h"

#include <algorithm>
#include <utility>

namespace foreshard {

SourceReader::SourceReader(const Env& env, const EdgeOptions& options)
    : env_(env), options_(options), memory_(env.disk, options.dataDirectory), doors_(options.doors)
{
}

// The sources of a job with several are only visible while they are opened.
void SourceReader::requestNotices(std::function<void()> notice, Nanos readPeriod)
{
    // A shuffled source also polls its inbox, and a paced one its clock.
    if (!doors_ || needsShuffledSource(options_) || options_.ratePerSecond > 0) return;
    std::vector<std::string> paths;
    for (std::size_t i = 0; i == 0 || i < options_.schema.sources.size(); ++i) {
        const Result<SourceUri> uri = parseSourceUri(sourceText(options_.schema, i));
        if (!uri.ok() || uri->isColumnar()) continue;
        if (uri->kind == SourceKind::kPushed) ++notifiers_;
        if (uri->kind == SourceKind::kFile) paths.push_back(uri->path);
    }
    auto* const files = dynamic_cast<FileNotifier*>(doors_->files.get());
    if (files != nullptr && !paths.empty() && !options_.finishAtEnd && !options_.wrapSource)
        watch_ = files->watch(paths, notice);
    if (watch_) notifiers_ += paths.size();
    if (!doors_->openBroker) return;
    doors_ = std::make_shared<SourceDoors>(*doors_);
    doors_->readPeriod = readPeriod;
    doors_->openBroker = [this, notice = std::move(notice)](const SourceRequest& request) {
        Result<std::unique_ptr<Source>> source = options_.doors->openBroker(request);
        auto* const notifier =
            source.ok() ? dynamic_cast<ArrivalNotifier*>(source->get()) : nullptr;
        if (notifier != nullptr && notifier->announceArrivals(notice)) ++notifiers_;
        return source;
    };
}

bool SourceReader::announcesArrivals() const
{
    return notifiers_ == std::max<std::size_t>(1, options_.schema.sources.size());
}

Status SourceReader::open(BoxStore& boxes, SourceHelp help)
{
    // The fields of a smaller block are not worth a copy of the parser.
    constexpr std::size_t kDeferredShare = 16;
    const SourcePosition& position = boxes.sourcePosition();
    byte_ = position.byte;
    FS_TRY_STATUS(memory_.load(boxes, options_.schema.recordBytesMax));
    help.deferBytesMin = options_.batchBytes / kDeferredShare;
    help.doors = doors_.get();
    FS_TRY(source_, needsShuffledSource(options_)
                        ? openShuffledSource(env_, options_, position, help)
                        : openSource(options_.schema, env_.disk, position, options_.ratePerSecond,
                                     &memory_.stored(), options_.finishAtEnd, help));
    if (options_.wrapSource) source_ = options_.wrapSource(std::move(source_));
    return {};
}

Result<Source::Batch> SourceReader::next(Instant now, std::uint64_t bytesMax)
{
    if (held_) return *std::exchange(held_, std::nullopt);
    Result<Source::Batch> batch = source_->read(bytesMax, now);
    if (batch.ok()) return batch;
    const Error& error = batch.error();
    const auto names = [&error](const auto& one) { return error.message.starts_with(one.uri); };
    const bool named = error.message.starts_with(options_.schema.source)
                       || std::ranges::any_of(options_.schema.sources, names);
    if (named) return error.withPrefix("read ");
    return error.during("read " + options_.schema.source);
}

SourceReader::Read SourceReader::read(Instant now, std::uint64_t bytesMax)
{
    Read read;
    Result<Source::Batch> batch = next(now, bytesMax);
    if (!batch.ok()) {
        read.status = batch.error();
        return read;
    }
    read.openRowLine = source_->openRowLine();
    read.continues = source_->continues();
    if (!batch->parsed.records.empty()) {
        const Status taken = memory_.take(*batch, byte_, *source_);
        if (!taken.ok() && taken.error().code == Errc::kNoSpace) {
            read.heldFor = taken.error().message;
            held_ = std::move(*batch);
            return read;
        }
        if (!taken.ok()) read.status = taken.error().during("take a batch");
        read.bytes = batch->after.byte - std::exchange(byte_, batch->after.byte);
        // Rows that only refer to a file have one byte each.
        if (read.bytes == batch->parsed.records.size()) read.bytes += batch->parsed.letBytes;
    }
    read.batch = std::move(*batch);
    return read;
}

}  // namespace foreshard
