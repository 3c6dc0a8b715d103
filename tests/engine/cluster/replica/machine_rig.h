#pragma once
// A machine with a real disk: it follows the replica, or leads with a whole edge. The test plays
// control and the producers; there are no nodes.
#include "engine/dataflow/edge/edge_driver.h"
#include "engine/common/env/real/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/cluster/replica/replica_keeper.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/senders.h"
#include "tests/engine/cluster/replica/nats_rig.h"

#include <QDebug>

#include <future>

namespace foreshard::test {

inline constexpr std::uint32_t kShards = 11;

inline Bytes rows(std::uint64_t first, std::uint64_t count)
{
    Bytes text;
    for (std::uint64_t i = first; i < first + count; ++i)
        text += "k" + std::to_string(i % 97) + "," + std::to_string(i) + "\n";
    return text;
}

class Machine final : Network {
public:
    Machine(const std::string& directory, const std::string& uri, std::uint64_t cluster,
            const std::string& source)
    {
        edge.dataDirectory = directory;
        edge.schema.source = source;
        edge.schema.keyField = "key";
        edge.schema.valueField = "value";
        edge.batchBytes = 2048;
        edge.boxes.boxes = 2;
        edge.boxes.segmentBytesMax = 16U << 10U;
        options = {uri, cluster, directory, edge.boxes, {}, 300ms, 1h};
        options.log = [this](LogLevel level, std::string_view line) {
            const std::lock_guard lock(mutex_);
            if (level != LogLevel::kDebug) log_.append(line).append("\n");
        };
    }
    ~Machine() override { end(); }

    // A new process.
    void follow()
    {
        end();
        disk_ = std::make_unique<PosixDisk>();
        strand_ = std::make_unique<StrandThread>("edge");
        keeper_ = ReplicaKeeper::follow(*disk_, options).value();
    }
    Status takeOver(std::uint64_t term)
    {
        if (!keeper_) follow();
        const auto end = std::chrono::steady_clock::now() + 90s;
        FS_TRY(edge.replica,
               keeper_->takeOver(term, [end] { return std::chrono::steady_clock::now() < end; }));
        return {};
    }
    Status lead(std::uint64_t term)
    {
        FS_TRY_STATUS(takeOver(term));
        Status started;
        onStrand([&] {
            env_.emplace(Env{*strand_, *disk_, *this, random_});
            driver_ = std::make_unique<EdgeDriver>(*env_, edge);
            started = driver_->start();
        });
        FS_TRY_STATUS(started);
        RouteTable routes;
        routes.version = term;
        for (std::uint32_t i = 0; i < kShards; ++i) {
            const SlotRange slots{kSlotCount * i / kShards, kSlotCount * (i + 1) / kShards};
            routes.shards.push_back({ShardId{i},
                                     {slots},
                                     NodeId{0},
                                     BoxId{i % edge.boxes.boxes},
                                     Epoch{term},
                                     0,
                                     {},
                                     {},
                                     {}});
        }
        tell("control", "edge", routes);
        return {};
    }
    void end()
    {
        if (!strand_) return;
        onStrand([this] { driver_.reset(); });
        edge.replica.reset();
        keeper_.reset();
        strand_->stop();
        disk_.reset();
        strand_.reset();
        report_ = {};
    }

    void tell(const std::string& from, const std::string& to, const Message& message)
    {
        onStrand([&] { handlers_.at(to)(from, encode(message)); });
    }
    void push(std::uint64_t n, std::uint64_t oldest, const Bytes& lines)
    {
        tell("peer:p", kSourceDoor, Produce{0xAB, n, oldest, lines});
    }
    void truncateAll()
    {
        for (const EdgeShardReport& shard : report().shards)
            tell("control", "edge", Truncate{shard.tick.shard, shard.lastN, shard.lastN, 0});
    }
    EdgeReport report() const
    {
        const std::lock_guard lock(mutex_);
        return report_;
    }
    bool reaches(Offset next) const
    {
        eventually([&] { return report().source.nextOffset >= next || report().failure; });
        const EdgeReport now = report();
        if (now.failure) qWarning() << now.failure->message.c_str();
        if (now.source.nextOffset != next) qWarning() << now.source.nextOffset << log().c_str();
        return now.source.nextOffset == next;
    }
    std::string log() const
    {
        const std::lock_guard lock(mutex_);
        return log_;
    }
    bool logs(const std::string& part) const
    {
        if (eventually([&] { return log().find(part) != std::string::npos; })) return true;
        qWarning() << log().c_str();
        return false;
    }

    // Box and bytes of every frame, by batch and part; as far as they can be read just now.
    using Frames = std::map<std::pair<std::uint64_t, std::uint32_t>, Bytes>;
    Frames frames() const
    {
        PosixDisk disk;
        Frames all;
        for (std::uint32_t box = 0; box < 4; ++box) {
            const std::string folder = edge.dataDirectory + "/box/" + std::to_string(box);
            const auto note = [&](JournalPosition, BytesView sealed) {
                const FrameHeader header = decodeFrameHeader(sealed).value();
                all[{header.batch, header.part}] = std::to_string(box) + Bytes(sealed);
                return Status{};
            };
            const auto segments = listSegments(disk, folder);
            for (const SegmentFile& file : segments.ok() ? *segments : std::vector<SegmentFile>())
                static_cast<void>(
                    scanSegment(disk, segmentPath(folder, file.number), file.number, note));
        }
        return all;
    }
    std::string segment(std::uint32_t box, std::uint64_t number) const
    {
        return segmentPath(edge.dataDirectory + "/box/" + std::to_string(box), number);
    }

    ReplicaOptions options;
    EdgeOptions edge;
    std::atomic<std::uint64_t> acknowledged = 0;  // the producer's newest chunk

private:
    void onStrand(const std::function<void()>& task)
    {
        std::promise<void> done;
        strand_->post([&] {
            task();
            done.set_value();
        });
        done.get_future().wait();
    }
    Status open(const std::string& name, Strand& /*strand*/, Handler handler) override
    {
        handlers_[name] = std::move(handler);
        return {};
    }
    void close(const std::string& name) override { handlers_.erase(name); }
    void send(const std::string& /*from*/, const std::string& /*to*/, SharedBytes bytes) override
    {
        const Message message = decode(bytes).value();
        const std::lock_guard lock(mutex_);
        if (const auto* one = std::get_if<EdgeReport>(&message)) report_ = *one;
        if (const auto* one = std::get_if<Produced>(&message)) acknowledged = one->n;
    }

    mutable std::mutex mutex_;
    std::string log_;
    EdgeReport report_;
    std::map<std::string, Handler> handlers_;
    SystemRandom random_;
    std::unique_ptr<StrandThread> strand_;
    std::unique_ptr<PosixDisk> disk_;
    std::optional<Env> env_;
    std::unique_ptr<ReplicaKeeper> keeper_;
    std::unique_ptr<EdgeDriver> driver_;
};

}  // namespace foreshard::test
