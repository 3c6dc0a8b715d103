#include "engine/connectors/source/pushed_source.h"

#include "engine/connectors/source/pacer.h"
#include "engine/connectors/source/push_queue.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kSightEvery = 100ms;

class PushedSource final : public Source {
public:
    PushedSource(std::string uri, std::unique_ptr<RecordParser> parser, PushQueue& queue,
                 double ratePerSecond)
        : uri_(std::move(uri)),
          parser_(std::move(parser)),
          queue_(queue),
          pacer_(ratePerSecond),
          after_(parser_->position())
    {
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    void durable(const SourcePosition& position) override { queue_.sourceIsDurable(position.byte); }
    std::string describe() const override { return uri_; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return false; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    Status parse(std::size_t bytesMax, std::size_t recordsMax, ParsedBatch& out);

    std::string uri_;
    std::unique_ptr<RecordParser> parser_;
    PushQueue& queue_;
    Pacer pacer_;
    SourcePosition after_;
    Instant nextSight_;
};

Result<Source::Batch> PushedSource::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    const std::size_t recordsMax = pacer_.allowed(now);
    batch.due = pacer_.due(now);
    if (recordsMax > 0) FS_TRY_STATUS(parse(bytesMax, recordsMax, batch.parsed).during(uri_));
    if (!batch.parsed.records.empty()) {
        pacer_.take(batch.parsed.records.size());
        after_ = parser_->position();
        after_.cursor = queue_.readUpTo(after_.byte);
    }
    batch.after = after_;
    if (now >= nextSight_) {
        nextSight_ = now + kSightEvery;
        batch.sight = queue_.sight();
    }
    return batch;
}

Status PushedSource::parse(std::size_t bytesMax, std::size_t recordsMax, ParsedBatch& out)
{
    constexpr bool kWhole = true;  // no record waits for the next chunk, which may be anybody's
    parser_->limitBatches(bytesMax);
    FS_TRY_STATUS(parser_->pendingBytes() > 0
                      ? parser_->feed({}, kWhole, out, recordsMax)
                      : parser_->feedBehind(queue_.take(bytesMax), 0, kWhole, out, recordsMax));
    // The pieces of a line over the limit stay in one batch: after a kill, another producer's lines
    // would come between them, and the rest might pass for a record.
    while (!out.records.empty() && !out.records.back().raw.ends_with('\n')
           && parser_->pendingBytes() > 0)
        FS_TRY_STATUS(parser_->feed({}, kWhole, out, out.records.size() + 1));
    return {};
}

}  // namespace

Result<std::unique_ptr<Source>> openPushed(std::string uri, std::unique_ptr<RecordParser> parser,
                                           PushQueue& queue, const SourcePosition& resumeAt,
                                           double ratePerSecond)
{
    FS_TRY_STATUS(queue.beginAt(resumeAt).during(uri));
    FS_TRY_STATUS(parser->resumeAt(resumeAt, {}, Before::kOtherLines));
    return std::unique_ptr<Source>(
        std::make_unique<PushedSource>(std::move(uri), std::move(parser), queue, ratePerSecond));
}

}  // namespace foreshard
