#include "engine/cluster/replica/replica_context.h"

namespace foreshard::replica {
namespace {

constexpr std::size_t kNewsKept = 16;
constexpr std::size_t kNewsBytesMax = 2048;  // the log has all of it
constexpr const char* kTermsFile = "replica.terms";
constexpr const char* kLedFile = "replica.led";

}  // namespace

std::string nameBatches(std::uint64_t first, std::uint64_t last)
{
    if (first == last) return "batch " + std::to_string(first);
    return "batches " + std::to_string(first) + " to " + std::to_string(last);
}

std::string nameOffsets(Offset first, Offset next)
{
    if (next <= first) return "no record";
    return "offsets " + std::to_string(first) + " to " + std::to_string(next - 1);
}

void Context::log(LogLevel level, const std::string& text) const
{
    if (options.log) options.log(level, "replica: " + text);
}

void Context::say(const std::string& text)
{
    log(LogLevel::kWarning, text);
    const std::lock_guard lock(mutex_);
    news_.push_back({news_.empty() ? 1 : news_.back().seq + 1,
                     text.size() > kNewsBytesMax ? text.substr(0, kNewsBytesMax) + "..." : text});
    if (news_.size() > kNewsKept) news_.erase(news_.begin());
}

std::vector<ReplicaNews> Context::news() const
{
    const std::lock_guard lock(mutex_);
    return news_;
}

Result<Terms> Context::readTerms() const
{
    const Result<Bytes> bytes = disk.readWhole(data.at(kTermsFile));
    if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return Terms{};
    if (!bytes.ok()) return bytes.error();
    const Result<LocalTerms> local = decodeLocalTerms(*bytes);
    if (local.ok() && local->cluster == options.cluster) return local->terms;
    return Error{Errc::kInvalid,
                 data.at(kTermsFile) + " cannot be used: it is "
                     + (local.ok() ? "from another cluster" : "damaged, or from another version")
                     + ": move it and " + data.boxes()
                     + " elsewhere, and both are rebuilt from JetStream"};
}

Status Context::writeTerms(const Terms& terms) const
{
    return disk.writeWhole(data.at(kTermsFile), encodeLocalTerms({options.cluster, terms}));
}

std::uint64_t Context::readLed() const
{
    const Result<Bytes> bytes = disk.readWhole(data.at(kLedFile));
    if (!bytes.ok()) return bytes.error().code == Errc::kNotFound ? 0 : UINT64_MAX;
    const Result<LocalTerms> local = decodeLocalTerms(*bytes);
    return local.ok() ? lastTerm(local->terms) : UINT64_MAX;
}

Status Context::writeLed(std::uint64_t term) const
{
    return disk.writeWhole(data.at(kLedFile), encodeLocalTerms({options.cluster, {{term, 1}}}));
}

void StopSignal::raise()
{
    const std::lock_guard lock(mutex_);
    raised_ = true;
    changed_.notify_all();
}

bool StopSignal::raised() const
{
    const std::lock_guard lock(mutex_);
    return raised_;
}

bool StopSignal::pause(Nanos span) const
{
    std::unique_lock lock(mutex_);
    return !changed_.wait_for(lock, span, [this] { return raised_; });
}

}  // namespace foreshard::replica
