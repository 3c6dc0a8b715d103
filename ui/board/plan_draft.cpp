#include "ui/board/plan_draft.h"

#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"
#include "ui/widgets/rehearsal_card.h"

#include <QGridLayout>
#include <QHBoxLayout>
#include <QKeyEvent>
#include <QLabel>
#include <QPushButton>
#include <QVBoxLayout>

#include <algorithm>
#include <chrono>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kAskEvery{1000};
constexpr std::size_t kNodesNamed = 6;
constexpr int kStepsAbreast = 4;
constexpr std::size_t kStepsNamed = 12;

QLabel* makeLine(QWidget* parent, const char* role)
{
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    label->setWordWrap(true);
    label->setMinimumWidth(1);  // a long line never widens the window
    if (role != nullptr) label->setProperty("role", QString::fromLatin1(role));
    return label;
}

QString stepText(const PlanStep& step)
{
    const QString to = nodeName(step.to);
    switch (step.kind) {
        case PlanStepKind::kMove:
            return QObject::tr("%1 \u2192 %2").arg(shardName(step.shard), to);
        case PlanStepKind::kSplit:
            return QObject::tr("split %1 \u2192 %2").arg(shardName(step.shard), to);
        case PlanStepKind::kMerge:
            return QObject::tr("%1 into %2").arg(shardName(step.ends), shardName(step.shard));
    }
    return {};
}

QString countText(const std::vector<PlanStep>& steps)
{
    const bool moves = std::all_of(steps.begin(), steps.end(), [](const PlanStep& step) {
        return step.kind == PlanStepKind::kMove;
    });
    if (steps.size() == 1) return moves ? QObject::tr("1 move") : QObject::tr("1 step");
    return (moves ? QObject::tr("%1 moves") : QObject::tr("%1 steps")).arg(steps.size());
}

QString stateText(const PlanForecast& forecast)
{
    const QString steps =
        forecast.steps == 1 ? QObject::tr("1 step") : QObject::tr("%1 steps").arg(forecast.steps);
    return QObject::tr(
               "%1 in about %2 ms, each shard pauses about %3 ms, %4 of state to load, %5 records "
               "to replay")
        .arg(steps)
        .arg(forecast.durationMs)
        .arg(forecast.pauseMs)
        .arg(formatBytes(forecast.bytes), formatCount(forecast.records));
}

}  // namespace

QString forecastText(const NodeForecast& node)
{
    const auto number = [](Ppm share) {
        return formatPercent(share).section(QLatin1Char(' '), 0, 0);
    };
    return QStringLiteral("%1: %2 \u2192 %3 (%4 \u2013 %5)")
        .arg(nodeName(node.node), number(node.before), formatPercent(node.after),
             number(node.afterP10), formatPercent(node.afterP90));
}

PlanDraft::PlanDraft(EngineBridge& bridge, QWidget* parent) : QFrame(parent), bridge_(bridge)
{
    setProperty("role", QStringLiteral("message"));
    setFocusPolicy(Qt::StrongFocus);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(space::kBetweenCards, 8, space::kInCard, 8);
    auto* lines = new QVBoxLayout;
    lines->setSpacing(2);
    title_ = makeLine(this, nullptr);
    forecast_ = makeLine(this, "soft");
    nodes_ = makeLine(this, "soft");
    for (QLabel* line : {title_, forecast_, nodes_})
        lines->addWidget(line);
    stepButtons_ = new QGridLayout;
    stepButtons_->setSpacing(space::kUnit);
    stepButtons_->setColumnStretch(kStepsAbreast, 1);
    lines->addLayout(stepButtons_);
    rehearsal_ = new RehearsalCard(bridge_, this);
    lines->addWidget(rehearsal_);
    row->addLayout(lines, 1);
    rehearse_ = new QPushButton(tr("Rehearse"), this);
    rehearse_->setToolTip(tr("Simulates the steps on the last minute's load (R)"));
    carryOut_ = new QPushButton(tr("Apply"), this);
    carryOut_->setProperty("role", QStringLiteral("primary"));
    carryOut_->setAutoDefault(true);
    discard_ = new QPushButton(tr("Discard"), this);
    for (QPushButton* button : {rehearse_, carryOut_, discard_})
        row->addWidget(button, 0, Qt::AlignTop);
    connect(rehearse_, &QPushButton::clicked, this, &PlanDraft::rehearse);
    connect(carryOut_, &QPushButton::clicked, this, &PlanDraft::carryOut);
    connect(discard_, &QPushButton::clicked, this, &PlanDraft::discard);
    connect(&bridge_, &EngineBridge::replyArrived, this, &PlanDraft::take);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, &PlanDraft::discard);
    connect(&timer_, &QTimer::timeout, this, &PlanDraft::ask);
    timer_.setInterval(kAskEvery);
    hide();
}

QString PlanDraft::text() const
{
    return open() ? title_->text() + u'\n' + forecast_->text() + u'\n' + nodes_->text() : QString();
}

void PlanDraft::propose(CommandBody body, const QString& text)
{
    edited_ = {};
    draw(std::move(body), text);
}

void PlanDraft::drain(NodeId node)
{
    propose(DrainCommand{node}, tr("drain %1").arg(nodeName(node)));
}

void PlanDraft::draw(CommandBody body, const QString& text)
{
    if (!bridge_.takesCommands()) return;
    steps_.clear();
    body_ = std::move(body);
    what_ = text;
    title_->setText(tr("Draft: %1").arg(text));
    setAccessibleName(title_->text());
    forecast_->setText(tr("waiting for the engine\u2026"));
    nodes_->clear();
    carryOut_->setEnabled(false);
    rehearsal_->forget();
    rehearse_->setVisible(rehearsal_->can(body_));
    showSteps();
    show();
    setFocus();
    timer_.start();
    ask();
}

void PlanDraft::gather(const std::vector<PlanStep>& steps)
{
    std::vector<PlanStep> all = steps_;
    for (const PlanStep& step : steps) {
        // The last word on a shard counts.
        std::erase_if(all, [&step](const PlanStep& one) { return one.shard == step.shard; });
        all.push_back(step);
    }
    if (!open()) edited_ = {};
    draw(std::move(all));
}

void PlanDraft::draw(std::vector<PlanStep> steps)
{
    const QString text = countText(steps);
    draw(PlanCommand{steps},
         edited_.id == 0 ? text : tr("%1, from proposal %2").arg(text).arg(edited_.id));
    steps_ = std::move(steps);
}

void PlanDraft::edit(const ProposalSnapshot& proposal)
{
    if (proposal.steps.empty()) return;
    edited_ = proposal;
    draw(proposal.steps);
}

// Each step is a button that leaves it out.
void PlanDraft::showSteps()
{
    while (QLayoutItem* item = stepButtons_->takeAt(0)) {
        item->widget()->hide();
        item->widget()->deleteLater();
        delete item;
    }
    const std::vector<PlanStep> all = steps();
    const std::size_t named = std::min(all.size(), kStepsNamed);
    for (std::size_t i = 0; i < named; ++i) {
        const QString text = stepText(all[i]);
        auto* button = new QPushButton(tr("%1  \u2715").arg(text), this);
        button->setAccessibleName(tr("Remove: %1").arg(text));
        button->setToolTip(tr("Removes this step; Shift+drop on the board adds one"));
        connect(button, &QPushButton::clicked, this, [this, i] { leaveOut(i); });
        const int place = static_cast<int>(i);
        stepButtons_->addWidget(button, place / kStepsAbreast, place % kStepsAbreast);
    }
    if (named == all.size()) return;
    auto* more = makeLine(this, "soft");
    more->setText(tr("and %1 more").arg(all.size() - named));
    stepButtons_->addWidget(more, static_cast<int>(named) / kStepsAbreast, 0);
}

void PlanDraft::leaveOut(std::size_t step)
{
    std::vector<PlanStep> left = steps();
    left.erase(left.begin() + static_cast<std::ptrdiff_t>(step));
    if (left.empty()) return discard();
    draw(std::move(left));
}

// Of a command that names none, the engine draws them up.
std::vector<PlanStep> PlanDraft::steps() const
{
    const auto* plan = std::get_if<PlanCommand>(&body_);
    return plan == nullptr ? std::vector<PlanStep>{} : plan->steps;
}

void PlanDraft::rehearse()
{
    if (open()) rehearsal_->rehearse(body_);
}

void PlanDraft::ask()
{
    asked_ = bridge_.send(body_, {}, {.preview = true});
    if (asked_ != 0) return;
    carryOut_->setEnabled(false);
    forecast_->setText(tr("The engine is not responding: the draft is kept until it does."));
}

void PlanDraft::take(const CommandReply& reply)
{
    if (reply.id == carriedOut_ && carriedOut_ != 0) {
        carriedOut_ = 0;
        if (reply.ok)
            bridge_.send(DecideCommand{replaced_, false},
                         tr("Alternative to proposal %1").arg(replaced_), {.confirmed = true});
        return;
    }
    if (reply.id != asked_ || asked_ == 0 || !open()) return;
    version_ = reply.version;
    const bool changes = reply.ok && reply.forecast.steps > 0;
    carryOut_->setEnabled(reply.ok);
    // Asked again, the engine would balance the loads of then: its first answer is the draft.
    if (reply.ok && std::holds_alternative<RebalanceCommand>(body_)) {
        if (!reply.steps.empty()) {
            draw(PlanCommand{reply.steps}, what_);
            steps_ = reply.steps;
            return;
        }
        carryOut_->setEnabled(changes);
        if (!changes) timer_.stop();
    }
    if (!changes) {
        forecast_->setText(engineText(reply.message));
        nodes_->clear();
        return;
    }
    forecast_->setText(stateText(reply.forecast));
    QStringList nodes;
    for (const NodeForecast& node : reply.forecast.nodes) {
        if (static_cast<std::size_t>(nodes.size()) < kNodesNamed) nodes.append(forecastText(node));
    }
    if (reply.forecast.nodes.size() > kNodesNamed)
        nodes.append(tr("and %1 more").arg(reply.forecast.nodes.size() - kNodesNamed));
    nodes_->setText(nodes.join(QStringLiteral("   ")));
}

void PlanDraft::carryOut()
{
    if (!open() || !carryOut_->isEnabled()) return;
    std::uint64_t sent = 0;
    if (edited_.id != 0 && steps() == edited_.steps) {
        sent = bridge_.send(DecideCommand{edited_.id, true},
                            tr("Accept proposal %1").arg(edited_.id), {.confirmed = true});
    } else {
        sent = bridge_.send(body_, what_, {.expectVersion = version_, .confirmed = true});
        carriedOut_ = edited_.id == 0 ? 0 : sent;
        replaced_ = edited_.id;
    }
    if (sent != 0) discard();
}

void PlanDraft::discard()
{
    if (!open()) return;
    timer_.stop();
    steps_.clear();
    rehearsal_->forget();
    asked_ = 0;
    hide();
    Q_EMIT closed();
}

void PlanDraft::keyPressEvent(QKeyEvent* event)
{
    if (event->key() == Qt::Key_Escape) return discard();
    if (event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter) return carryOut();
    if (event->key() == Qt::Key_R) return rehearse();
    QFrame::keyPressEvent(event);
}

}  // namespace foreshard::ui
