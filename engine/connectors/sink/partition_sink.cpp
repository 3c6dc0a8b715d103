#include "engine/connectors/sink/partition_sink.h"

#include "engine/common/base/partition_share.h"

namespace foreshard {
namespace {

class SharedStore final : public Store {
public:
    SharedStore(const SinkUri& uri, std::unique_ptr<Store> own, std::unique_ptr<Store> first)
        : firstShard_(uri.partition * kShardsPerPartition),
          firstStream_(uri.firstStream),
          own_(std::move(own)),
          first_(std::move(first))
    {
    }

    Status connect() override { return own_->connect(); }
    Result<std::string> read() override { return own_->read(); }
    Status fence() override { return own_->fence(); }
    Status compare(StoreProgress& progress) override { return own_->compare(progress); }
    std::vector<std::string> takeWarnings() override { return own_->takeWarnings(); }

    Status begin(Clearing /*clearing*/) override
    {
        if (!first_) return own_->join();
        FS_TRY_STATUS(first_->connect());
        FS_TRY(const std::string text, first_->read());
        if (const auto progress = parseProgress(text);
            !progress.ok() || progress->stream != firstStream_)
            return Error{Errc::kBusy,
                         "partition 0 has not prepared the sink: that partition has not started or "
                         "has failed: see `foreshard cluster status`"};
        first_.reset();
        return own_->join();
    }

    Status commit(std::span<const OutputBatch> batches, StoreProgress& progress) override
    {
        std::vector<OutputBatch> renumbered(batches.begin(), batches.end());
        for (OutputBatch& batch : renumbered)
            batch.shard.value += firstShard_;
        return own_->commit(renumbered, progress);
    }

private:
    std::uint32_t firstShard_;
    std::uint64_t firstStream_;
    std::unique_ptr<Store> own_;
    std::unique_ptr<Store> first_;
};

// out.csv becomes out.p3.csv.
std::string partitionFile(std::string path, std::uint32_t partition)
{
    const std::size_t dot = path.rfind('.');
    const bool hasExtension = dot != std::string::npos && dot > path.rfind('/') + 1;
    return path.insert(hasExtension ? dot : path.size(), ".p" + std::to_string(partition));
}

}  // namespace

SinkUri sinkOfPartition(SinkUri uri, std::uint64_t cluster, std::uint32_t partition,
                        bool plainFirstSink)
{
    uri.firstStream = partitionStream(cluster, 0);
    if (plainFirstSink && partition == 0) return uri;
    if (uri.kind == SinkUri::Kind::kFile) {
        uri.target = partitionFile(uri.target, partition);
        uri.uri = uri.uri.substr(0, uri.uri.find(':') + 1) + uri.target;
    } else if (uri.connector().sink->targetPerPartition) {
        uri.target += '.' + std::to_string(partition);
        uri.uri += '.' + std::to_string(partition);
    } else {
        uri.partition = partition;
    }
    return uri;
}

std::unique_ptr<Store> sharedStore(const SinkUri& uri, std::unique_ptr<Store> own,
                                   std::unique_ptr<Store> first)
{
    return std::make_unique<SharedStore>(uri, std::move(own), std::move(first));
}

}  // namespace foreshard
