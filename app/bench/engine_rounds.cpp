#include "app/bench/engine_rounds.h"

#include "engine/server/host/engine_host.h"
#include "engine/server/host/producer.h"
#include "engine/server/host/run_options.h"
#include "engine/job/archive/results.h"
#include "engine/common/env/real/worker_pool.h"
#include "engine/connectors/source/source.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <cmath>
#include <condition_variable>
#include <future>
#include <mutex>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

namespace foreshard {
namespace {

constexpr std::uint32_t kNodes = 4;
constexpr std::uint32_t kShards = 16;
constexpr std::chrono::minutes kOverMax{10};
constexpr std::chrono::milliseconds kRepeat{100};  // messages may be lost

std::uint64_t recordsOf(const EngineWork& work) { return work.passes * work.stream->records(); }

Result<EngineHostOptions> optionsFor(const EngineWork& work)
{
    RunWords words;
    words.source = "csv:" + work.csvPath;
    words.key = "key";
    words.value = "value";
    words.data = work.dataDirectory;
    words.nodes = kNodes;
    words.shards = kShards;
    words.predictor = "off";
    words.untilEnd = true;
    if (work.adjust) work.adjust(words);
    return engineOptions(words);
}

Error tooLong(const std::string& what)
{
    return {Errc::kTimeout, what + ": not finished after 10 minutes: the disk or the machine is "
                                   "very slow: use fewer --seconds"};
}

Status check(const EngineWork& work, const Result<ResultTable>& table)
{
    return table.ok() ? work.stream->check(*table, work.passes) : Status{table.error()};
}

RouteTable evenRoutes()
{
    RouteTable routes;
    routes.version = 1;
    for (std::uint32_t i = 0; i < kShards; ++i) {
        ShardAssignment shard;
        shard.shard = ShardId{i};
        shard.slots = {{i * kSlotCount / kShards, (i + 1) * kSlotCount / kShards}};
        shard.node = NodeId{i % kNodes};
        shard.box = BoxId{i % kNodes};
        shard.epoch = Epoch{1};
        routes.shards.push_back(shard);
    }
    return routes;
}

// An EdgeDriver with its doors, and a stand-in for the control that hears its reports.
class EdgeAlone {
public:
    explicit EdgeAlone(std::uint64_t records) : records_(records) {}
    ~EdgeAlone()
    {
        edgeStrand_.stop();
        reportStrand_.stop();
        edge_.reset();
    }
    EdgeAlone(const EdgeAlone&) = delete;
    EdgeAlone& operator=(const EdgeAlone&) = delete;

    Status start(EdgeOptions options)
    {
        FS_TRY_STATUS(disk_.createDirectories(options.dataDirectory));
        FS_TRY_STATUS(network_.open("control", reportStrand_,
                                    [this](const std::string&, const Bytes& message) {
                                        const Result<Message> decoded = decode(message);
                                        if (!decoded.ok()) return;
                                        if (const auto* report = std::get_if<EdgeReport>(&*decoded))
                                            heard(*report);
                                    }));
        std::promise<Status> started;
        edgeStrand_.post([&] {
            edge_ = std::make_unique<EdgeDriver>(env_, std::move(options));
            started.set_value(edge_->start());
        });
        return started.get_future().get();
    }

    // Lets it read, and waits until all is durable.
    Result<Round> run()
    {
        const Bytes routes = encode(Message{evenRoutes()});
        const Meter whole;
        std::unique_lock lock(mutex_);
        while (!over_) {
            if (whole.elapsedSeconds() > toSeconds(kOverMax)) return tooLong("ingest");
            if (!routed_) network_.send("control", "edge", routes);
            changed_.wait_for(lock, kRepeat);
        }
        if (failure_) return *failure_;
        const bool enough = window_ && window_->items >= records_ / 2;
        return enough ? *window_ : whole.lap(records_, bytes_);
    }

private:
    void heard(const EdgeReport& report)
    {
        const std::lock_guard lock(mutex_);
        routed_ = report.routeVersion > 0;
        const SourceSnapshot& source = report.source;
        if (report.failure) {
            failure_ = report.failure;
            over_ = true;
        } else if (source.end && source.nextOffset > records_) {  // the header has an offset too
            bytes_ = source.bytesIn;
            over_ = true;
        } else if (!windowMeter_ && source.nextOffset > 0) {
            windowMeter_.emplace();
            windowFrom_ = source;
        } else if (windowMeter_) {
            window_ = windowMeter_->lap(source.nextOffset - windowFrom_.nextOffset,
                                        source.bytesIn - windowFrom_.bytesIn);
        }
        changed_.notify_all();
    }

    const std::uint64_t records_;
    PosixDisk disk_;
    ZmqNetwork network_;
    SystemRandom random_;
    StrandThread edgeStrand_{"fs-edge"};
    StrandThread reportStrand_{"fs-bench"};
    Env env_{edgeStrand_, disk_, network_, random_};
    std::unique_ptr<EdgeDriver> edge_;

    std::mutex mutex_;  // guards the rest
    std::condition_variable changed_;
    bool routed_ = false;
    bool over_ = false;
    std::uint64_t bytes_ = 0;
    std::optional<Error> failure_;
    std::optional<Meter> windowMeter_;
    std::optional<Round> window_;
    SourceSnapshot windowFrom_;
};

}  // namespace

Result<EngineRound> pipelineRound(const EngineWork& work)
{
    FS_TRY(EngineHostOptions options, optionsFor(work));
    options.edge.wrapSource = work.wrapSource;
    EngineRound result;
    {
        const Meter meter;
        FS_TRY(const std::unique_ptr<EngineHost> host, EngineHost::start(std::move(options)));
        if (work.produce) {
            FS_TRY_STATUS(work.produce());
            host->stop();
        }
        if (!host->waitUntilOver(kOverMax)) return tooLong("pipeline");
        result.round = meter.lap(recordsOf(work), recordsOf(work) * BenchStream::kRecordBytes);
        FS_TRY_STATUS(host->outcome().during("pipeline"));
        const ClusterSnapshot snapshot = host->snapshot();
        result.latency = snapshot.latencyOfRun;
        result.checkpoints = snapshot.checkpointCount;
        result.checkpointOverhead = snapshot.checkpointOverhead;
        for (const CheckpointInfo& info : snapshot.checkpoints)
            result.checkpointMicros.push_back(static_cast<double>(info.snapshotMicros));
    }
    if (!work.checked) return result;
    PosixDisk disk;
    FS_TRY(const auto job, storedJobOf(disk, work.dataDirectory));
    FS_TRY_STATUS(check(work, readResults(disk, work.dataDirectory, *job)));
    return result;
}

Result<EngineRound> steadyRound(const EngineWork& work, double seconds)
{
    constexpr double kStart = 2;
    FS_TRY(EngineHostOptions options, optionsFor(work));
    FS_TRY(const std::unique_ptr<EngineHost> host, EngineHost::start(std::move(options)));
    const auto span = [](double of) { return std::chrono::milliseconds(std::lround(of * 1000)); };
    host->waitUntilOver(span(std::min(kStart, seconds / 2)));
    const std::uint64_t before = host->snapshot().recordsApplied;
    const Meter meter;
    host->waitUntilOver(span(seconds));
    const ClusterSnapshot snapshot = host->snapshot();
    const std::uint64_t records = snapshot.recordsApplied - before;
    EngineRound result;
    result.round = meter.lap(records, records * BenchStream::kRecordBytes);
    result.latency = snapshot.latency;
    FS_TRY_STATUS(host->outcome());
    host->stop();
    if (!host->waitUntilOver(kOverMax)) return tooLong("stop");
    return result;
}

Result<Round> startRound(const EngineWork& work)
{
    const Meter meter;
    FS_TRY(EngineHostOptions options, optionsFor(work));
    FS_TRY(const std::unique_ptr<EngineHost> host, EngineHost::start(std::move(options)));
    while (host->snapshot().recordsApplied == 0) {
        if (host->waitUntilOver(std::chrono::milliseconds(1))) break;
        if (meter.elapsedSeconds() > toSeconds(kOverMax)) return tooLong("start");
    }
    const Round round = meter.lap(1, 0);
    FS_TRY_STATUS(host->outcome());
    host->stop();
    if (!host->waitUntilOver(kOverMax)) return tooLong("stop");
    return round;
}

Result<Round> produceRound(const EngineWork& work)
{
    const std::string endpoint = "ipc://" + work.dataDirectory + ".sock";
    EngineWork pushed = work;
    pushed.adjust = [&](RunWords& words) {
        words.source = "zmq:" + endpoint + "?format=lines";
        words.pattern = "^(?P<key>[^,]+),(?P<value>[^,]+)";
        words.untilEnd = false;
    };
    FS_TRY(EngineHostOptions options, optionsFor(pushed));
    FS_TRY(const std::unique_ptr<EngineHost> host, EngineHost::start(std::move(options)));
    PosixDisk disk;
    FS_TRY(const Bytes rows, disk.readWhole(work.csvPath));
    FS_TRY(const std::unique_ptr<Producer> producer, Producer::dial(host->network(), endpoint));
    const Meter meter;
    std::size_t begin = rows.find('\n') + 1;  // behind the header
    const std::size_t first = begin;
    for (std::size_t end = rows.find('\n', begin); end != Bytes::npos;
         end = rows.find('\n', begin)) {
        const BytesView row = BytesView(rows).substr(begin, end + 1 - begin);
        FS_TRY_STATUS(producer->send(row, kOverMax));
        begin = end + 1;
    }
    FS_TRY_STATUS(producer->waitUntilDurable(kOverMax));
    const Round round = meter.lap(producer->recordsDurable(), begin - first);
    host->stop();
    if (!host->waitUntilOver(kOverMax)) return tooLong("stop");
    FS_TRY_STATUS(host->outcome());
    return round;
}

Result<Round> parseRound(const EngineWork& work, bool twoThreads)
{
    FS_TRY(const EngineHostOptions options, optionsFor(work));
    PosixDisk disk;
    FS_TRY(const std::unique_ptr<Source> source,
           openSource(options.edge.schema, disk, {}, 0, nullptr, true, {nullptr, 0}));
    const Meter meter;
    std::future<void> fields;  // of the previous batch
    std::uint64_t records = 0;
    for (bool end = false; !end;) {
        FS_TRY(Source::Batch batch, source->read(options.edge.batchBytes, Instant{}));
        records += batch.parsed.records.size();
        end = batch.end;
        if (fields.valid()) fields.get();
        fields = std::async(twoThreads ? std::launch::async : std::launch::deferred,
                            [parsed = std::move(batch.parsed)]() mutable { parsed.readFields(); });
    }
    fields.get();
    return meter.lap(records, records * BenchStream::kRecordBytes);
}

Result<EngineRound> ingestRound(const EngineWork& work)
{
    FS_TRY(const EngineHostOptions options, optionsFor(work));
    FS_TRY(const auto job, compileJob(options.edge.schema));
    EdgeOptions edge = options.edge;
    edge.dataDirectory = work.dataDirectory;
    edge.boxes.boxes = kNodes;
    edge.makeWorkers = [](Env&) { return std::make_unique<WorkerPool>(); };
    edge.backlogBytesMax = UINT64_MAX;  // nobody applies anything here
    EngineRound result;
    {
        EdgeAlone alone(recordsOf(work));
        FS_TRY_STATUS(alone.start(std::move(edge)).during("ingest"));
        FS_TRY(result.round, alone.run());
    }
    PosixDisk disk;
    FS_TRY_STATUS(check(work, readBoxResults(disk, work.dataDirectory, *job)));
    return result;
}

}  // namespace foreshard
