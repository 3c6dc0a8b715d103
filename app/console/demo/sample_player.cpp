#include "app/console/demo/sample_player.h"

#include "app/console/demo/sample_orders.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/local_cluster/local_folder.h"

namespace foreshard {
namespace {

// The shell's standard input closes when the console ends, however it does.
constexpr char kSampleClusterScript[] =
    R"("$0" start --sql "$1/job.sql" --partitions 3 --data "$1/cluster" || exit; read -r _; )"
    R"("$0" stop --timeout 5 --data "$1/cluster")";

Error sampleDiskFull()
{
    return {Errc::kIo,
            "write the sample's files: the disk is full: set TMPDIR to a folder with free space"};
}

}  // namespace

Result<std::shared_ptr<SamplePlayer>> SamplePlayer::start(const std::string& folder, bool onCluster)
{
    auto player = std::make_shared<SamplePlayer>();
    player->sql_ = QString::fromStdString(sample_orders::sql(folder));
    player->orders_.open(folder + "/orders.jsonl");
    std::ofstream job(folder + "/job.sql");
    if (!(job << player->sql_.toStdString()).flush() || !player->orders_) return sampleDiskFull();
    player->endpoint_ = "ipc://" + folder + "/ctl.sock";
    if (onCluster) FS_TRY_STATUS(player->startCluster(folder));
    FS_TRY(player->link_, NetworkLink::remote(player->endpoint_, false));
    player->strand_.post([self = player.get()] { self->tick(); });
    return player;
}

SamplePlayer::~SamplePlayer()
{
    strand_.stop();
    if (!cluster_) return;
    cluster_->closeInput();
    if (!cluster_->wait(20s)) cluster_->release();  // it stops the machines once they have started
}

Status SamplePlayer::startCluster(const std::string& folder)
{
    const LocalFolder cluster{folder + "/cluster"};
    endpoint_ = cluster.machine(0).localEndpoint() + ',' + cluster.machine(1).localEndpoint() + ','
                + cluster.machine(2).localEndpoint();
    const std::vector<std::string> words{"/bin/sh", "-c", kSampleClusterScript,
                                         commandLineProgram(), folder};
    FS_TRY(cluster_, ChildProcess::start(words, {}, folder + "/cluster.log"));
    return {};
}

ui::SampleState SamplePlayer::state() const
{
    const std::lock_guard lock(mutex_);
    ui::SampleState state = shown_;
    state.onCluster = cluster_ != nullptr;
    state.sql = sql_;
    return state;
}

void SamplePlayer::tick()
{
    const Status status = play();
    const std::lock_guard lock(mutex_);
    shown_ = script_.state();
    if (status.ok())
        strand_.postAfter(50ms, [this] { tick(); });
    else
        shown_.problem = status.error().message;
}

Status SamplePlayer::play()
{
    if (cluster_ && cluster_->wait(Nanos{0}))
        return Error{Errc::kUnavailable,
                     "start the sample's cluster: `start` " + cluster_->exitText()};
    const Instant now = strand_.now();
    // A computer that was suspended does not catch up.
    const Nanos elapsed = std::min<Nanos>(now - std::exchange(playedAt_, now), 1s);
    link_->takeReplies();
    if (const auto status = link_->latest())
        if (std::optional<CommandBody> body = script_.observe(now, *status))
            link_->send({.actor = "scenario", .body = *std::move(body)});
    ordersDue_ += script_.rate() * toSeconds(elapsed);
    for (; ordersWritten_ < static_cast<std::uint64_t>(ordersDue_); ++ordersWritten_)
        orders_ << sample_orders::line(ordersWritten_);
    return orders_.flush() ? Status() : sampleDiskFull();
}

}  // namespace foreshard
