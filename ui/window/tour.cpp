#include "ui/window/tour.h"

#include "ui/inspector/why_sheet.h"

#include <QBoxLayout>
#include <QLabel>
#include <QPushButton>

#include <algorithm>

namespace foreshard::ui {

namespace {

LogIndex newestPlan(const EngineBridge& bridge)
{
    const SnapshotPtr& newest = bridge.newest();
    return newest && !newest->plans.empty() ? newest->plans.back().index : 0;
}

bool saysWhy(const QWidget& window)
{
    const auto sheets = window.findChildren<WhySheet*>();
    return std::any_of(sheets.begin(), sheets.end(),
                       [](const WhySheet* one) { return one->isVisible(); });
}

}  // namespace

Tour::Tour(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QFrame(parent),
      bridge_(bridge),
      text_(new QLabel(this)),
      next_(new QPushButton(tr("Next"), this))
{
    const auto selected = [this] { return bridge_.selectedShard().has_value(); };
    steps_ = {
        {tr("Right of the “now” line is the forecast. In the demo, nodes start before the evening "
            "peak, and one fails during it. Watch for a minute, then press Next."),
         QStringLiteral("forecast"),
         {}},
        {tr("Each card is a shard, shown in its node's column. The higher its line, the higher its "
            "load. Click the busiest one."),
         QStringLiteral("board"), selected},
        {tr("The inspector on the right shows why the shard is busy and how long it would take to "
            "recover. Press Y for a full explanation."),
         QStringLiteral("board"), [this] { return saysWhy(*window()); }},
        {tr("Drag the card to another node, or press M, choose a node with the arrow keys and "
            "press Enter. Ctrl+Z undoes the move."),
         QStringLiteral("board"), [this] { return newestPlan(bridge_) != plansBefore_; }},
        {tr("Each bar is a checkpoint. Busy shards checkpoint more often, so less is replayed "
            "after a failure."),
         QStringLiteral("timeline"),
         {}},
        {tr("Drag the time strip below to the left to rewind every page, or to the right to see "
            "the forecast. End returns to live."),
         QStringLiteral("board"), [this] { return bridge_.rewound() || bridge_.showsFuture(); }},
    };
    setProperty("role", QStringLiteral("message"));
    text_->setWordWrap(true);
    text_->setFont(theme.body());
    auto* end = new QPushButton(tr("End the tour"), this);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel,
                            space::kInCard);
    row->addWidget(text_, 1);
    row->addWidget(next_);
    row->addWidget(end);
    connect(next_, &QPushButton::clicked, this, [this] { show(step_ + 1); });
    connect(end, &QPushButton::clicked, this, &QWidget::hide);
    hide();
}

void Tour::begin() { show(0); }

void Tour::look()
{
    if (!running()) return;
    const auto& done = steps_[static_cast<std::size_t>(step_)].done;
    if (done && done()) show(step_ + 1);
}

void Tour::show(int step)
{
    const int count = static_cast<int>(steps_.size());
    if (step >= count) return hide();
    step_ = step;
    plansBefore_ = newestPlan(bridge_);
    const Step& now = steps_[static_cast<std::size_t>(step)];
    text_->setText(tr("%1 of %2: %3").arg(step + 1).arg(count).arg(now.text));
    next_->setText(step + 1 == count ? tr("Done") : tr("Next"));
    setVisible(true);
    Q_EMIT pageWanted(now.page);
}

}  // namespace foreshard::ui
