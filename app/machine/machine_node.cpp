#include "app/machine/machine_node.h"

#include "app/host/engine_doors.h"
#include "app/host/state_memory.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/process_stats.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/addresses.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/operator/operator_set.h"
#include "engine/storage/spill/spill_store.h"
#include "engine/common/wire/cluster_codec.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kTroubleLasts = 3;  // seconds, before it is said
constexpr std::uint64_t kTroubleRepeats = 10;  // seconds

Bytes settingsOf(NodeJob job)
{
    job.boxEnds.clear();
    job.outputBytesMax = 0;  // follows the number of shards
    Welcome welcome;
    welcome.job = {std::move(job)};
    return encodeMachineMessage({kProtocol, 0, std::move(welcome)});
}

}  // namespace

Result<std::unique_ptr<MachineNode>> MachineNode::open(PosixDisk& disk, Random& random,
                                                       Options options)
{
    std::unique_ptr<MachineNode> node(new MachineNode(disk, random, std::move(options)));
    const DataDirectory data = node->options_.dataDirectory;
    FS_TRY_STATUS(disk.createDirectories(data.deadLetters()));
    FS_TRY(node->witness_, MappedWitness::open(data.witness(), random.next() | 1U));
    node->marks_ = node->witness_->marks();
    // The first call takes the loader's lock, which LibTorch holds for seconds while it is loaded.
    node->strand_.post([] { CrashHandler::watchThisThread(nullptr); });
    return node;
}

void MachineNode::begin(MachineDoor& door, NodeLife life, NodeJob job)
{
    strand_.post([this, &door, life, job = std::move(job)] {
        const Status started = start(door, life, job);
        if (started.ok()) return failure_.clear();
        // Control hears nothing of it, gives its shards to others, and lets it try again.
        life_.reset();
        if (std::exchange(failure_, started.error().message) != started.error().message)
            options_.log(LogLevel::kError, nameOf(options_.id) + " cannot start: " + failure_);
    });
}

// Once: a stream keeps its operators and its repository for life.
Status MachineNode::prepare(MachineDoor& door, const NodeJob& job)
{
    if (disk_.repository() == nullptr)
        FS_TRY_STATUS(
            bindRepository(disk_, options_.dataDirectory, job.repository, options_.cluster));
    FS_TRY(compiled_, compileJob(job.schema));
    witness_->clear();
    WitnessSlot* const slot = &witness_->slot(options_.id);
    CrashHandler::watchThisThread(slot);
    watchEnv_.emplace(Env{watchStrand_, disk_, door, random_});
    watchStrand_.post([this, slot, limit = Nanos{job.operatorTimeoutNanos}] {
        hangs_ = std::make_unique<HangWatch>(*watchEnv_, std::vector{slot}, limit,
                                             CrashHandler::endHung);
        hangs_->start();
    });
    watchRepository();
    return {};
}

// Control sees only its own way to the repository: a wrong login here would stall shards silently.
void MachineNode::watchRepository()
{
    strand_.postAfter(1s, [this] { watchRepository(); });
    const std::string trouble = disk_.repository()->trouble();
    troubledFor_ = trouble.empty() || !life_ ? 0 : troubledFor_ + 1;
    if (troubledFor_ % kTroubleRepeats != kTroubleLasts) return;
    if (troubledFor_ == kTroubleLasts)
        options_.log(LogLevel::kError,
                     nameOf(options_.id) + " is waiting for the repository: " + trouble);
    life_->port.send(nodeAddress(options_.id), kTroubleDoor, Bytes(trouble));
}

Status MachineNode::start(MachineDoor& door, NodeLife life, const NodeJob& job)
{
    troubledFor_ = 0;
    Bytes settings = settingsOf(job);
    if (life_ && life_->port.life().term != life.term && life_->job == settings) {
        life_->port.enter(life);
        if (life_->driver->changeLeader(life.incarnation, job.boxEnds).ok()) return {};
    }
    life_.reset();
    if (!compiled_) FS_TRY_STATUS(prepare(door, job));
    NodeOptions options;
    options.node = options_.id;
    options.incarnation = life.incarnation;
    options.dataDirectory = options_.dataDirectory;
    options.operatorSpec = job.operatorSpec;
    options.job = compiled_.get();
    options.watch = operatorWatchOf(witness_->slot(options_.id));
    options.beat = &beat_;
    options.outputs = {job.stream != 0, job.sinkMode, job.stream, job.outputBytesMax};
    options.rssBytes = readRssBytes;
    options.spill = makeSpillStore(job.stateMemory, options_.dataDirectory);
    if (options.spill) options.spill->setEnabled(false);  // until a frame shows the data format
    options.edgeAhead = &door.edgeAhead();
    life_.reset(new Life{{door, life}, std::move(settings)});
    options.parked = &life_->parked;
    life_->env.emplace(Env{strand_, disk_, life_->port, random_});
    life_->driver = std::make_unique<NodeDriver>(*life_->env, std::move(options));
    return life_->driver->start();
}

}  // namespace foreshard
