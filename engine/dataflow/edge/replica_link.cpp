#include "engine/dataflow/edge/replica_link.h"

#include "engine/common/base/mutant.h"
#include "engine/common/env/forwarding_disk.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

// Notes the files that a source saves. The source is read on workers, so `saved` is changed by a
// task of `strand`, which runs before the block that was being read is appended.
class NotingDisk final : public ForwardingDisk {
public:
    NotingDisk(Disk& disk, Strand& strand, std::vector<SourceAid>& saved)
        : ForwardingDisk(disk), strand_(strand), saved_(saved)
    {
    }

    Status writeWhole(const std::string& path, BytesView data) override
    {
        FS_TRY_STATUS(inner().writeWhole(path, data));
        const std::string name = path.substr(path.rfind('/') + 1);
        if (!SourceAid::isOne(name)) return {};
        strand_.post(lifetime_.guard([this, aid = SourceAid{name, Bytes(data)}] {
            std::erase_if(saved_, [&aid](const SourceAid& file) { return file.name == aid.name; });
            saved_.push_back(aid);
        }));
        return {};
    }

private:
    Strand& strand_;
    std::vector<SourceAid>& saved_;
    Lifetime lifetime_;
};

}  // namespace

ReplicaLink::ReplicaLink(Env& env, const EdgeOptions& options, BoxStore& boxes,
                         std::function<void(const Error&)> fail)
    : options_(options),
      boxes_(boxes),
      fail_(std::move(fail)),
      sourceDisk_(std::make_unique<NotingDisk>(env.disk, env.strand, saved_)),
      sourceEnv_{env.strand, *sourceDisk_, env.network, env.random}
{
}

ReplicaLink::~ReplicaLink() { options_.replica->end(); }

void ReplicaLink::begin(bool pushed)
{
    boxes_.copyTo([this](std::uint64_t batch, std::vector<SealedFrame> frames) {
        options_.replica->publish(
            {batch, std::move(frames), std::exchange(saved_, {}), std::exchange(recipe_, {})});
        if (mutant(Mutant::kReleaseBeforeCommit))
            sourceEnv_.strand.post(lifetime_.guard([this, batch] { boxes_.copied(batch); }));
    });
    const auto onStrand = lifetime_.guard([this](const Result<std::uint64_t>& copied) {
        if (!copied.ok()) return fail_(copied.error().during("replicate the buffer boxes"));
        boxes_.copied(*copied);
    });
    options_.replica->begin(
        [&strand = sourceEnv_.strand, onStrand](const Result<std::uint64_t>& copied) {
            strand.post([task = onStrand, copied]() mutable { task(copied); });
        },
        pushed);
}

void ReplicaLink::passRetentionOn()
{
    const std::uint64_t whole = boxes_.span().wholeFrom;
    // One box may have lost a part of a batch whose part in another one recovery still needs.
    if (whole <= 1) return;
    const std::uint64_t held = boxes_.retention().holds().oldestBatch();
    options_.replica->retain({std::min({whole, held, boxes_.core().oldestBatch()}), whole});
}

void ReplicaLink::describe(SourceSnapshot& source) const
{
    BoxReplica::Sight sight = options_.replica->sight();
    source.acknowledgement =
        "An acknowledged record is in " + sight.keeper
        + ": it survives the loss of any machine, but not of the broker's data.";
    source.replicaNews = std::move(sight.news);
    if (sight.trouble.empty() || !source.problem.empty()) return;
    source.problemCode = ProblemCode::kReplicaUnavailable;
    source.problem =
        "the buffer box replica cannot be written, so no record is acknowledged or applied: "
        + sight.trouble;
}

}  // namespace foreshard
