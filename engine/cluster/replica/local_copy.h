#pragma once
// LocalCopy writes to the buffer boxes of a machine that does not lead. Its calls block, and do the
// work of the boxes' strand meanwhile. One thread at a time. After an error it is closed.
#include "engine/storage/box/box_store.h"
#include "engine/common/env/real/system_random.h"
#include "engine/cluster/replica/replica_context.h"

#include <memory>

namespace foreshard::replica {

class LocalCopy {
public:
    explicit LocalCopy(const Context& context);
    ~LocalCopy();
    LocalCopy(const LocalCopy&) = delete;
    LocalCopy& operator=(const LocalCopy&) = delete;

    // Errors as BoxStore::open(); nothing happens when it is open.
    Status open();
    // Waits for what is on its way to the disk.
    Status close();
    // close(), then as BoxFiles::cutBehind().
    Status cutBehind(std::uint64_t batch);

    // The following REQUIRE that it is open.
    BoxStore::Span span() const { return store_->span(); }
    // Behind the newest batch.
    const SourcePosition& position() const { return position_; }
    // The next batch; of empty boxes any. kGap: a shard's numbers do not go on in it.
    Status append(std::uint64_t batch, const WholeBatch& whole);
    // Waits until all is durable.
    Status rest();
    Status dropBefore(std::uint64_t batch);
    // As BoxStore::filesThere().
    Status filesThere() const { return store_->filesThere(); }

private:
    class Pump;

    Status prepareFor(std::uint64_t batch, const WholeBatch& whole);
    Status checkNumbers(std::uint64_t batch, const WholeBatch& whole);
    Status waitFor(const std::function<bool()>& done);
    Error abandon(Error error);
    Status breakSeal();

    const Context& context_;
    std::unique_ptr<Pump> pump_;
    SystemRandom random_;
    Env env_;
    std::unique_ptr<BoxStore> store_;
    std::uint32_t boxes_ = 0;
    SourcePosition position_;
    std::map<ShardId, FrameNo> numbers_;  // the newest that was appended since open()
    Status written_;                      // the first failure of an append
    bool abandoned_ = false;              // once, with writes under way
    bool sealBroken_ = false;
};

}  // namespace foreshard::replica
