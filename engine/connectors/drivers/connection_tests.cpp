#include "engine/connectors/drivers/connection_tests.h"

#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kSampleTimeout = 8s;
constexpr Nanos kTroubleTimeout = 2s;  // once the source reports a problem
constexpr std::size_t kSampleBytes = 128U << 10U;

}  // namespace

Result<Bytes> sampleOf(Source& source)
{
    Bytes sample;
    std::string trouble;
    const auto start = std::chrono::steady_clock::now();
    const auto elapsed = [start] { return std::chrono::steady_clock::now() - start; };
    while (sample.size() < kSampleBytes
           && elapsed() < (trouble.empty() ? kSampleTimeout : kTroubleTimeout)) {
        FS_TRY(const Source::Batch batch, source.read(kSampleBytes, Instant{} + elapsed()));
        for (const RecordView& record : batch.parsed.records)
            if (!isEmpty(record.reason)) sample += record.raw;
        if (batch.end) return sample;
        if (batch.sight) trouble = batch.sight->waitingFor;
        std::this_thread::sleep_for(20ms);
    }
    if (!sample.empty()) return sample;
    return Error{Errc::kUnavailable,
                 trouble.empty() ? "the server did not answer: check its address" : trouble};
}

Result<std::uint64_t> ownerOfStore(Store& store)
{
    FS_TRY_STATUS(store.connect());
    FS_TRY(const std::string text, store.read());
    FS_TRY(const StoreProgress progress, text.empty() ? StoreProgress{} : parseProgress(text));
    return progress.stream;
}

Result<std::uint64_t> testStore(Disk& /*disk*/, const SinkUri& uri, const OutputLayout& layout)
{
    FS_TRY(const std::unique_ptr<Store> store, makeStore(uri, layout));
    return ownerOfStore(*store);
}

}  // namespace foreshard
