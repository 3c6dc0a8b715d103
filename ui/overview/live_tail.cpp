#include "ui/overview/live_tail.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/work_aside.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <cstdlib>

namespace foreshard::ui {
namespace {

constexpr std::uint32_t kTailPartitionsMax = 4;

// Offsets of different partitions have no order, so the newest rows of each take turns.
std::vector<TailRow> interleavedRows(const std::vector<Tail>& tails,
                                     std::vector<TailRow> Tail::*list)
{
    std::vector<TailRow> rows;
    for (std::size_t age = 1; age <= Tail::kRowsMax && rows.size() < Tail::kRowsMax; ++age)
        for (const Tail& tail : tails)
            if (age <= (tail.*list).size()) rows.push_back((tail.*list)[(tail.*list).size() - age]);
    std::ranges::reverse(rows);
    return rows;
}

Result<Tail> tailOfPartitions(const AskEngine& ask, const std::vector<std::uint32_t>& partitions)
{
    std::vector<Tail> tails;
    for (const std::uint32_t partition : partitions) {
        const Result<CommandReply> reply = ask({.body = TailCommand{}, .partition = partition}, 3s);
        if (!reply.ok() && tails.empty() && partition == partitions.back()) return reply.error();
        if (!reply.ok()) continue;
        for (TailRow& row : tails.emplace_back(reply->tail).input)
            row.shard.value += partition * kNumbersPerPartition;
    }
    return Tail{interleavedRows(tails, &Tail::input), interleavedRows(tails, &Tail::output)};
}

}  // namespace

LiveTail::LiveTail(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      input_(new TailPanel(theme, tr("Recent input"), this)),
      output_(new TailPanel(theme, tr("Recent output"), this))
{
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(space::kBetweenCards);
    row->addWidget(input_, 4);
    row->addWidget(output_, 5);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &LiveTail::refresh);
    connect(&bridge_, &EngineBridge::replyArrived, this, &LiveTail::takeReply);
    connect(&bridge_, &EngineBridge::linkChanged, this, [this] { askedMs_.reset(); });
    connect(&bridge_, &EngineBridge::clusterReplaced, this, [this] {
        tail_ = {};
        askedMs_.reset();
        refresh();
    });
}

void LiveTail::showEvent(QShowEvent*) { refresh(); }

QString LiveTail::whyUnavailable() const
{
    if (bridge_.newestSight() == EngineSight::kRecorded)
        return tr("A recording contains no records.");
    if (bridge_.rewound() || bridge_.showsFuture())
        return tr("Records are shown only for the present. Go live to see them.");
    const ClusterSnapshot& now = *bridge_.newest();
    if (!bridge_.live() || now.flow.measured) return {};
    return tr("No records yet.");
}

void LiveTail::askIfDue()
{
    constexpr WallMillis kEveryMs = 1000;
    constexpr WallMillis kRetryMs = 5000;
    const ClusterSnapshot& now = *bridge_.newest();
    const WallMillis waitMs = awaited_ == 0 && bridge_.live() ? kEveryMs : kRetryMs;
    const bool due =
        !askedMs_ || now.state != askedIn_ || std::abs(now.wallMs - *askedMs_) >= waitMs;
    if (!due || bridge_.paused() || window()->isMinimized()) return;
    askedMs_ = now.wallMs;
    askedIn_ = now.state;
    if (isWholeCluster(&now)) return askPartitions();
    // A preview stays out of the command ledger and the message bar.
    awaited_ = bridge_.send(TailCommand{}, {}, {.preview = true});
}

// A large cluster's partitions take turns.
void LiveTail::askPartitions()
{
    const AskEngine ask = bridge_.link().asker();
    if (!ask || std::exchange(asksPartitions_, true)) return;
    const auto count = static_cast<std::uint32_t>(bridge_.newest()->partitions.size());
    std::vector<std::uint32_t> partitions(std::min(count, kTailPartitionsMax));
    std::ranges::generate(partitions, [&] { return nextPartition_++ % count; });
    if (bridge_.partitionFilter() != kNoPartition) partitions = {bridge_.partitionFilter()};
    const Work<Tail> work = [=](const WorkWatch&) { return tailOfPartitions(ask, partitions); };
    workAside(this, work, [this](const Result<Tail>& tail) {
        asksPartitions_ = false;
        take(tail);
    });
}

void LiveTail::takeReply(const CommandReply& reply)
{
    if (awaited_ == 0 || reply.id != awaited_) return;
    awaited_ = 0;
    take(reply.ok ? Result<Tail>(reply.tail) : reply.error());
}

void LiveTail::take(const Result<Tail>& tail)
{
    if (bridge_.paused()) return;
    problem_ = tail.ok() ? QString() : errorText(tail.error());
    if (!tail.ok()) tail_ = {};
    // Restarted nodes have no rows, but the last ones seen are still the newest.
    if (tail.ok() && !tail->input.empty()) tail_.input = tail->input;
    if (tail.ok() && !tail->output.empty()) tail_.output = tail->output;
    refresh();
}

void LiveTail::refresh()
{
    if (!isVisible() || !bridge_.newest()) return;
    // The graph of a SQL job names its views, and needs the room.
    output_->setVisible(bridge_.newest()->stages.empty() || !bridge_.newest()->sink.uri.empty());
    QString why = whyUnavailable();
    if (why.isEmpty()) {
        askIfDue();
        why = problem_;
    }
    if (!why.isEmpty()) {
        input_->showRows({}, why);
        output_->showRows({}, why);
        return;
    }
    input_->showRows(inputTable(tail_.input, isWholeCluster(bridge_.newest().get())),
                     bridge_.live()
                         ? tr("No new records since the job was last started or resumed.")
                         : tr("No records yet."));
    if (!bridge_.live())
        why =
            tr("Output is shown while connected to a running job. All results are on the Results "
               "page.");
    else if (bridge_.newest()->sink.uri.empty())
        why = tr("This job has no sink. Its results are on the Results page.");
    else
        why = tr("No rows have been sent to the sink since the job started.");
    output_->showRows(outputTable(tail_.output), why);
}

}  // namespace foreshard::ui
