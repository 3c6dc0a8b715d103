#include "engine/connectors/source/warped_source.h"

#include <optional>
#include <utility>

namespace foreshard {
namespace {

class WarpedSource final : public Source {
public:
    WarpedSource(std::unique_ptr<Source> source, WarpedClock clock)
        : source_(std::move(source)), clock_(std::move(clock))
    {
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override
    {
        if (!start_) start_ = now;
        const double passed = clock_(toSeconds(now - *start_));
        FS_TRY(Batch batch,
               source_->read(bytesMax, *start_ + Nanos{static_cast<std::int64_t>(passed * 1e9)}));
        batch.due = {now, Nanos{0}};
        return batch;
    }
    std::string describe() const override { return source_->describe(); }
    std::uint64_t openRowLine() const override { return source_->openRowLine(); }
    bool replayable() const override { return source_->replayable(); }
    bool comparable() const override { return source_->comparable(); }
    bool continues() const override { return source_->continues(); }

private:
    std::unique_ptr<Source> source_;
    WarpedClock clock_;
    std::optional<Instant> start_;
};

}  // namespace

std::unique_ptr<Source> warpedSource(std::unique_ptr<Source> source, WarpedClock clock)
{
    return std::make_unique<WarpedSource>(std::move(source), std::move(clock));
}

}  // namespace foreshard
