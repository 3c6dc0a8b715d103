#include "engine/server/machine/machine_node.h"

#include "engine/server/host/engine_doors.h"
#include "engine/server/host/state_memory.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/process_stats.h"
#include "engine/common/env/real/time_account.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/addresses.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/operator/operator_set.h"
#include "engine/storage/spill/spill_store.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kTroubleLasts = 3;  // seconds, before it is said
constexpr std::uint64_t kTroubleRepeats = 10;  // seconds

void followQuota(QuotaStrand& strand)
{
    strand.readQuota();
    strand.postAfter(3s, [&strand] { followQuota(strand); });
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
    return node;
}

void MachineNode::begin(NodeDoor door, NodeStart start)
{
    strand_.post([this, door = std::move(door), start = std::move(start)] {
        if (!node_) {
            watchEnv_.emplace(Env{watchStrand_, disk_, *door.mailboxes, random_});
            node_.emplace(Env{metered_, disk_, *door.mailboxes, random_}, door,
                          std::bind_front(&MachineNode::optionsFor, this));
        }
        troubledFor_ = 0;
        const Status started = node_->begin(start);
        if (started.ok()) return failure_.clear();
        // Control hears nothing of it, gives its shards to others, and lets it try again.
        if (options_.failed) options_.failed(started.error());
        if (std::exchange(failure_, started.error().message) != started.error().message)
            options_.log(LogLevel::kError, nameOf(options_.id) + " cannot start: " + failure_);
    });
}

// Once: a stream keeps its operators for life.
Status MachineNode::prepare(const NodeJob& job)
{
    FS_CHECK(disk_.repository() != nullptr);
    FS_TRY(compiled_, compileJob(job.schema));
    witness_->clear();
    WitnessSlot* const slot = &witness_->slot(options_.id);
    CrashHandler::watchThisThread(slot);
    watchStrand_.post([this, slot, limit = Nanos{job.operatorTimeoutNanos}] {
        hangs_ = std::make_unique<HangWatch>(*watchEnv_, std::vector{slot}, limit,
                                             CrashHandler::endHung);
        hangs_->start();
    });
    watchRepository();
    followQuota(metered_);
    return {};
}

// Control sees only its own way to the repository: a wrong login here would stall shards silently.
void MachineNode::watchRepository()
{
    strand_.postAfter(1s, [this] { watchRepository(); });
    const std::string trouble = disk_.repository()->trouble();
    troubledFor_ = trouble.empty() || node_->port() == nullptr ? 0 : troubledFor_ + 1;
    if (troubledFor_ % kTroubleRepeats != kTroubleLasts) return;
    if (troubledFor_ == kTroubleLasts)
        options_.log(LogLevel::kError,
                     nameOf(options_.id) + " is waiting for the repository: " + trouble);
    node_->port()->send(nodeAddress(options_.id), kTroubleDoor, Bytes(trouble));
}

Result<NodeOptions> MachineNode::optionsFor(const NodeJob& job)
{
    if (!compiled_) FS_TRY_STATUS(prepare(job));
    NodeOptions options;
    options.node = options_.id;
    options.dataDirectory = options_.dataDirectory;
    options.operatorSpec = job.operatorSpec;
    options.job = compiled_.get();
    options.watch = operatorWatchOf(witness_->slot(options_.id));
    options.beat = &beat_;
    options.outputs = {job.stream != 0, job.sinkMode, job.stream, job.outputBytesMax};
    options.rssBytes = readRssBytes;
    options.readTime = timeOfGuest();
    options.spill = makeSpillStore(job.stateMemory, options_.dataDirectory);
    if (options.spill) options.spill->setEnabled(false);  // until a frame shows the data format
    if (options_.adjust) options_.adjust(options);
    return options;
}

}  // namespace foreshard
