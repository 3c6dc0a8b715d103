#pragma once
// Owners of one partition log in a simulated world: real buffer boxes and control log, no engine.
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/common/base/crc32c.h"
#include "engine/common/env/sim/sim_broker.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/record_codec.h"
#include "engine/dataflow/edge/box_start.h"
#include "tests/engine/storage/control_log/control_values.h"

namespace foreshard::test {

struct LogRig {
    static constexpr std::uint32_t kShards = 3;

    explicit LogRig(std::uint64_t seed = 1) : world(seed), broker(world, seed), dice(seed)
    {
        options.dataDirectory = "data";
        options.snapshotBytes = 512;
        options.retainBytes = 2048;
    }
    void expect(bool condition, const std::string& text)
    {
        if (!condition && violation.empty()) violation = text;
    }
    // Every owner must see the same content under one name.
    void agree(const std::string& name, BytesView content)
    {
        const std::uint32_t sum = crc32c(content);
        expect(facts.try_emplace(name, sum).first->second == sum, name + " has two versions");
    }

    sim::World world;
    sim::SimBroker broker;
    SplitMix64 dice;
    std::array<sim::SimDisk*, 3> disks{&world.sites().addDisk(), &world.sites().addDisk(),
                                       &world.sites().addDisk()};
    std::unique_ptr<BrokerLog> log = broker.logs(sim::World::kOwnProcess, 9)->open("p-0");
    PartitionLogOptions options;
    std::map<std::string, std::uint32_t> facts;
    std::uint64_t batch = 0;  // the newest acknowledged ones
    LogIndex index = 0;
    std::string violation;
};

struct LogOwner {
    LogOwner(LogRig& shared, std::uint32_t machine, std::uint64_t epoch)
        : rig(shared),
          process(rig.world.startProcess("worker", {rig.disks.at(machine)})),
          env(rig.world.env(rig.world.strand(process, "control"))),
          batchBefore(rig.batch),
          indexBefore(rig.index)
    {
        rig.options.epoch = epoch;
        log = std::make_unique<PartitionLog>(env.disk, env.random,
                                             *rig.broker.logs(process, machine), rig.options);
    }
    ~LogOwner() { rig.world.crash(process); }

    const ControlState& state() const { return log->member().state(); }
    void agreeOn(ShardId shard, FrameNo n, BytesView frame)
    {
        rig.agree(nameOf(shard) + " frame " + std::to_string(n), frame);
    }
    Status checkRestored()
    {
        rig.expect(boxes->span().last >= batchBefore, "an acknowledged batch is lost");
        rig.expect(state().index >= indexBefore, "a committed control entry is lost");
        for (ShardId shard; shard.value < LogRig::kShards; ++shard.value) {
            const CheckpointInfo* saved = state().checkpoints.newest(shard);
            for (FrameNo n = boxes->core().lastAppended(shard); n > (saved ? saved->n : 0); --n) {
                const FrameEntry* frame = boxes->core().find(shard, n);
                if (frame == nullptr) return Error{Errc::kGap, "a needed frame is missing"};
                FS_TRY(const SharedBytes bytes, boxes->read(*frame));
                agreeOn(shard, n, bytes);
            }
        }
        const Result<Bytes> aid = env.disk.readWhole("data/source.prefix");
        rig.expect((aid.ok() ? *aid : "0") == std::to_string(boxes->span().last / 10),
                   "the source's file is not that of the last batch");
        return {};
    }
    Status start()
    {
        FS_TRY_STATUS(log->restore());
        FS_TRY_STATUS(log->start(env, [this](const Error& error) { failure = error; }));
        FS_TRY(StartedBoxes started, startBoxes(env, "data", {"data/box", 2, 8192}));
        boxes = std::move(started.boxes);
        FS_TRY_STATUS(checkRestored());
        boxes->copyTo([this](std::uint64_t number, std::vector<SealedFrame> frames) {
            ReplicaBatch& batch = published.emplace_back(ReplicaBatch{number, std::move(frames)});
            if (number % 10 == 0) batch.files = {{"source.prefix", std::to_string(number / 10)}};
            log->replica()->publish(batch);
        });
        log->replica()->begin(
            [this](const Result<std::uint64_t>& batch) {
                if (batch.ok()) acknowledged(*batch);
            },
            false);
        log->member().watch([this](const ControlEntry& entry) {
            rig.agree("entry " + std::to_string(entry.index), encodeControlEntry(entry));
            rig.index = std::max(rig.index, entry.index);
        });
        if (state().index == 0) propose(bootstrap(LogRig::kShards));
        return {};
    }
    void acknowledged(std::uint64_t batch)
    {
        for (; !published.empty() && published.front().batch <= batch; published.pop_front()) {
            const ReplicaBatch& one = published.front();
            rig.agree("batch " + std::to_string(one.batch), one.frames.front().bytes);
            for (const SealedFrame& frame : one.frames)
                agreeOn(frame.shard, decodeFrameHeader(frame.bytes)->n, frame.bytes);
        }
        rig.batch = std::max(rig.batch, batch);
        boxes->copied(batch);
    }
    // One incompressible record for each of the first `shards` shards.
    void append(std::uint32_t shards = LogRig::kShards, std::size_t words = 8)
    {
        if (boxes->span().last - boxes->span().counted >= kBatchesInFlightMax) return;
        std::vector<BoxFrame> frames;
        for (ShardId shard; shard.value < shards; ++shard.value) {
            Bytes raw;
            for (std::size_t i = 0; i < words; ++i)
                appendNumber(raw, rig.dice.next());
            RecordView record;
            record.raw = raw;
            RecordPacker packer;
            packer.add(record);
            Frame frame{{}, packer.take()};
            frame.header.shard = shard;
            frame.header.n = boxes->core().lastAppended(shard) + 1;
            frame.header.records = 1;
            frames.push_back({BoxId{shard.value % 2}, std::move(frame)});
        }
        rig.expect(boxes->append(std::move(frames), [](const Status&) {}).ok(), "append failed");
    }
    void propose(ControlChange change)
    {
        log->member().propose(std::move(change), 0,
                              [this](const Result<ControlLog::Applied>& done) {
                                  if (!done.ok()) refusal = done.error();
                              });
    }
    void checkpoint(std::uint32_t shard)
    {
        log->member().propose(
            listing(shard, boxes->core().lastDurable(ShardId{shard})), 0,
            [this, shard](const Result<ControlLog::Applied>& done) {
                if (done.ok()) propose(judged(shard, done->checkpoint, CheckpointState::kVerified));
            });
    }
    // Checkpoints the active shards after every `interval` batches.
    void work(int batches, std::uint32_t shards = LogRig::kShards, int interval = 10)
    {
        for (int i = 1; i <= batches; ++i) {
            append(shards);
            rig.world.runFor(100ms);
            for (std::uint32_t shard = 0; i % interval == 0 && shard < shards; ++shard)
                checkpoint(shard);
        }
        rig.world.runFor(1s);
    }

    LogRig& rig;
    sim::ProcessId process;
    Env env;
    std::uint64_t batchBefore;
    LogIndex indexBefore;
    std::unique_ptr<PartitionLog> log;
    std::unique_ptr<BoxStore> boxes;
    std::deque<ReplicaBatch> published;
    Status failure;
    Status refusal;
};

}  // namespace foreshard::test
