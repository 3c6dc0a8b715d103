#include "ui/overview/live_tail.h"

#include "ui/bridge/partition_texts.h"
#include "ui/theme/formatting.h"

#include <cstdlib>

namespace foreshard::ui {

LiveTail::LiveTail(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      input_(new TailPanel(theme, tr("Recent input"), this)),
      output_(new TailPanel(theme, tr("Recent output"), this))
{
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(space::kBetweenCards);
    row->addWidget(input_, 1);
    row->addWidget(output_, 1);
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
    if (!now.partitions.empty())
        return tr("Open a partition on the Shards page to see its records.");
    if (!bridge_.live() || now.flow.measured) return {};
    return now.recordsApplied == 0
               ? tr("No records yet.")
               : tr("This engine does not provide recent records. Upgrade the engine to see them.");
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
    // A preview stays out of the command ledger and the message bar.
    awaited_ = bridge_.send(TailCommand{}, {}, {.preview = true});
}

void LiveTail::takeReply(const CommandReply& reply)
{
    if (awaited_ == 0 || reply.id != awaited_) return;
    awaited_ = 0;
    if (bridge_.paused()) return;
    problem_ = reply.ok ? QString() : engineText(reply.message);
    // Restarted nodes have no rows, but the last ones seen are still the newest.
    if (!reply.ok || !reply.tail.input.empty()) tail_.input = reply.tail.input;
    if (!reply.ok || !reply.tail.output.empty()) tail_.output = reply.tail.output;
    refresh();
}

void LiveTail::refresh()
{
    if (!isVisible() || !bridge_.newest()) return;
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
    input_->showRows(inputTable(tail_.input),
                     bridge_.live()
                         ? tr("No new records since the job was last started or resumed.")
                         : tr("No records yet."));
    if (!bridge_.live())
        why =
            tr("Output is shown while connected to a running job. All results are on the Results "
               "page.");
    else if (bridge_.newest()->sink.uri.empty())
        why = isPartitioned(bridge_.newest().get())
                  ? tr("This job has no sink. Read its results with \u201Cforeshard results\u201D.")
                  : tr("This job has no sink. Its results are on the Results page.");
    else
        why = tr("No rows have been sent to the sink since the job started.");
    output_->showRows(outputTable(tail_.output), why);
}

}  // namespace foreshard::ui
