#include "engine/cluster/jobs/catalog_keeper.h"

#include "engine/common/base/mutant.h"
#include "engine/common/model/scaling/field_codec.h"

namespace foreshard {
namespace {

constexpr char kCatalogHeadKey[] = "catalog";

struct CatalogHead {
    std::uint64_t version = 0;
    std::uint64_t parts = 0;
};
auto fieldsOf(CatalogHead& v) { return std::tie(v.version, v.parts); }

std::string keyOfPart(std::uint64_t version, std::uint64_t part)
{
    if (mutant(Mutant::kCatalogInPlace)) version = 0;
    return "catalog/" + std::to_string(version % 2) + '/' + std::to_string(part);
}

}  // namespace

Result<Bytes> CatalogKeeper::read(const ControlState& state)
{
    const auto& blobs = state.blobs;
    const auto stored = blobs.find(kCatalogHeadKey);
    if (stored == blobs.end()) return encodeCatalog({});
    FS_TRY(const CatalogHead head, decodeFields<CatalogHead>(stored->second));
    Bytes encoded;
    for (std::uint64_t part = 0; part < std::min<std::uint64_t>(head.parts, blobs.size()); ++part)
        if (const auto found = blobs.find(keyOfPart(head.version, part)); found != blobs.end())
            encoded += found->second;
    return encoded;
}

Result<std::unique_ptr<CatalogKeeper>> CatalogKeeper::open(ControlLog& log)
{
    std::unique_ptr<CatalogKeeper> keeper(new CatalogKeeper(log));
    FS_TRY(keeper->encoded_, read(log.state()));
    FS_TRY(const JobCatalog catalog, decodeCatalog(keeper->encoded_));
    keeper->version_ = catalog.version;
    return keeper;
}

void CatalogKeeper::offer(Bytes draft, std::function<void()> committed)
{
    if (!writing_.empty() || draft.size() > JobCatalog::kBytesMax) return;
    const Result<JobCatalog> next = decodeCatalog(draft);
    if (!next.ok() || next->version != version_ + 1) return;
    writing_ = std::move(draft);
    committed_ = std::move(committed);
    writeFrom(0);
}

void CatalogKeeper::writeFrom(std::size_t part)
{
    const std::size_t offset = part * BlobWritten::kValueBytesMax;
    const bool isHead = offset >= writing_.size();
    BlobWritten blob{kCatalogHeadKey, encodeFields(CatalogHead{version_ + 1, part})};
    if (!isHead)
        blob = {keyOfPart(version_ + 1, part),
                writing_.substr(offset, BlobWritten::kValueBytesMax)};
    const auto done = [this, part, isHead](const Result<ControlLog::Applied>& stored) {
        if (!stored.ok()) {
            if (!isHead) writing_.clear();
            return;
        }
        if (!isHead) return writeFrom(part + 1);
        ++version_;
        encoded_ = std::exchange(writing_, {});
        std::exchange(committed_, {})();
    };
    log_.propose(std::move(blob), 0, lifetime_.guard(done));
}

}  // namespace foreshard
