#include "engine/job/generation/fact_division.h"

#include "engine/query/pipeline/operators/joins/fact_log.h"

#include <algorithm>
#include <utility>

namespace foreshard {

void FactDivision::merge(FactDivision other)
{
    pages_.merge(other.pages_);  // leaves the buckets that both have
    for (auto& [bucket, pages] : other.pages_)
        std::ranges::move(pages, std::back_inserter(pages_[bucket]));
}

void FactDivision::finish(const Put& put) &&
{
    for (auto& [bucket, pages] : pages_) {
        std::uint32_t count = 0;
        for (Bytes& page : pages)
            put(bucket, sql::FactLog::pageKey(bucket.slot, count++), 0, std::exchange(page, {}));
        Bytes head;
        sql::beginKey(head, bucket.slot, sql::kFactHeadTag);
        put(bucket, head, count, sql::FactLog::headWithoutIndexes(bucket.tables));
    }
}

}  // namespace foreshard
