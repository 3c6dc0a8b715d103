#include "ui/board/plan_draft.h"

#include "ui/board/draft_editor.h"
#include "ui/board/move_plan.h"
#include "ui/bridge/commands/command_change.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/commands/proposal_command.h"
#include "ui/bridge/commands/shard_changes.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/theme/tokens.h"
#include "ui/widgets/rehearsal_card.h"

#include <QHBoxLayout>
#include <QKeyEvent>
#include <QLabel>
#include <QPointer>
#include <QPushButton>
#include <QStyle>
#include <QVBoxLayout>

#include <algorithm>
#include <chrono>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kAskEvery{1000};
constexpr std::size_t kNodesNamed = 4;

QLabel* makeLine(QWidget* parent, const char* role)
{
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    label->setWordWrap(true);
    label->setMinimumWidth(1);  // a long line never widens the window
    if (role != nullptr) label->setProperty("role", QString::fromLatin1(role));
    return label;
}

QString countText(const ClusterPlanCommand& plan)
{
    const std::vector<PlanStep>& steps = plan.steps;
    const bool moves = std::all_of(steps.begin(), steps.end(), [](const PlanStep& step) {
        return step.kind == PlanStepKind::kMove;
    });
    if (stepCount(plan) == 1) return moves ? QObject::tr("1 move") : QObject::tr("1 step");
    return (moves ? QObject::tr("%1 moves") : QObject::tr("%1 steps")).arg(stepCount(plan));
}

QString costText(const PlanForecast& forecast)
{
    return QObject::tr(
               "Duration: %1   Pause per shard: %2   State to load: %3   Replay: %4 records")
        .arg(formatMillis(forecast.durationMs), formatMillis(forecast.pauseMs),
             formatBytes(forecast.bytes), formatCount(forecast.records));
}

// Of many nodes, the busiest; the board has the bars of all.
QString changesText(std::vector<NodeChange> changes)
{
    if (changes.size() > kNodesNamed)
        std::stable_sort(changes.begin(), changes.end(),
                         [](const auto& a, const auto& b) { return a.after > b.after; });
    QStringList nodes;
    for (std::size_t i = 0; i < std::min(changes.size(), kNodesNamed); ++i)
        nodes.append(nodeChangeText(changes[i]));
    if (changes.size() > kNodesNamed)
        nodes.append(QObject::tr("and %1 more").arg(changes.size() - kNodesNamed));
    return nodes.join(QStringLiteral("   "));
}

bool isEditedAsSteps(const CommandBody& body)
{
    return !std::holds_alternative<IsolateCommand>(body)
           && !std::holds_alternative<StandbyCommand>(body);
}

void setDraftRole(QWidget& widget, const char* role)
{
    if (widget.property("role").toString() == QLatin1String(role)) return;
    widget.setProperty("role", QString::fromLatin1(role));
    widget.style()->unpolish(&widget);
    widget.style()->polish(&widget);
}

}  // namespace

PlanDraft::PlanDraft(EngineBridge& bridge, QWidget* parent) : QFrame(parent), bridge_(bridge)
{
    setProperty("role", QStringLiteral("message"));
    setFocusPolicy(Qt::StrongFocus);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kBetweenCards, space::kInCard, space::kInCard, space::kUnit);
    column->setSpacing(space::kUnit);
    auto* row = new QHBoxLayout;
    column->addLayout(row);
    title_ = makeLine(this, nullptr);
    row->addWidget(title_, 1);
    warning_ = makeLine(this, "failed");
    forecast_ = makeLine(this, "soft");
    editor_ = new DraftEditor(bridge_, this);
    rehearsal_ = new RehearsalCard(bridge_, this);
    for (QWidget* part : QWidgetList{warning_, forecast_, editor_, rehearsal_})
        column->addWidget(part);
    rehearse_ = new QPushButton(tr("Rehearse"), this);
    rehearse_->setToolTip(tr("Simulates the steps on the last minute's load (R)"));
    carryOut_ = new QPushButton(tr("Apply"), this);
    carryOut_->setProperty("role", QStringLiteral("primary"));
    carryOut_->setAutoDefault(true);
    auto* discardButton = new QPushButton(tr("Discard"), this);
    for (QPushButton* button : {rehearse_, carryOut_, discardButton})
        row->addWidget(button, 0, Qt::AlignTop);
    connect(rehearse_, &QPushButton::clicked, this, &PlanDraft::rehearse);
    connect(carryOut_, &QPushButton::clicked, this, &PlanDraft::carryOut);
    connect(discardButton, &QPushButton::clicked, this, &PlanDraft::discard);
    connect(&bridge_, &EngineBridge::replyArrived, this, &PlanDraft::take);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, &PlanDraft::discard);
    connect(editor_, &DraftEditor::edited, this, &PlanDraft::revise);
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] {
        if (isVisible()) judge();
    });
    connect(&timer_, &QTimer::timeout, this, &PlanDraft::ask);
    timer_.setInterval(kAskEvery);
    hide();
}

QString PlanDraft::text() const
{
    return open() ? title_->text() + u'\n' + harm_ + u'\n' + forecast_->text() : QString();
}

void PlanDraft::propose(CommandBody body, const QString& text)
{
    proposal_ = {};
    draw(std::move(body), text);
}

void PlanDraft::drain(NodeId node)
{
    if (const SnapshotPtr now = bridge_.newest())
        propose(DrainCommand{node}, tr("drain %1").arg(nodeName(*now, node)));
}

void PlanDraft::draw(CommandBody body, const QString& text)
{
    if (!bridge_.takesCommands() || !bridge_.newest()) return;
    const std::optional<ClusterPlanCommand> plan = planIn(body);
    plan_ = plan.value_or(ClusterPlanCommand{});
    body_ = plan ? planBody(*plan) : std::move(body);
    asked_.clear();
    what_ = text;
    ++revision_;
    dryRun_.reset();
    title_->setText(tr("Draft: %1").arg(text));
    setAccessibleName(title_->text());
    rehearsal_->forget();
    show();
    setFocus();
    showSteps();
    timer_.start();
    ask();
    judge();
}

void PlanDraft::revise(const CommandBody& body)
{
    const std::optional<ClusterPlanCommand> plan = planIn(body);
    if (!bridge_.newest() || (plan && stepCount(*plan) == 0)) return discard();
    const QString text =
        plan ? countText(*plan) : describeChange(body, *bridge_.newest())->title;
    draw(body, proposal_.id == 0
                   ? text
                   : tr("%1, from proposal %2").arg(text, QString::number(proposal_.id)));
}

void PlanDraft::stage(const ClusterPlanCommand& more)
{
    if (!isEditedAsSteps(body_) && plan_.steps.empty()) proposal_ = {};
    revise(joinSteps(plan_, more));
}

void PlanDraft::edit(const ProposalSnapshot& proposal)
{
    const std::optional<CommandBody> command = proposedCommand(proposal);
    if (!command || !bridge_.takesCommands()) return;
    proposal_.id = proposal.id;
    revise(*command);
    proposal_.revision = revision_;
}

CommandBody PlanDraft::editable() const
{
    return isEditedAsSteps(body_) ? planBody(plan_) : body_;
}

void PlanDraft::showSteps()
{
    editor_->edit(editable());
    rehearse_->setVisible(rehearsal_->can(editable()));
}

void PlanDraft::rehearse()
{
    if (open()) rehearsal_->rehearse(editable());
}

void PlanDraft::ask()
{
    // A cluster may first start a worker for a guest, and reply after the next request.
    constexpr std::size_t kAwaitedMax = 16;
    if (asked_.size() >= kAwaitedMax) asked_.erase(asked_.begin());
    if (*asked_.insert(bridge_.send(body_, {}, {.preview = true})).first != 0) return;
    asked_.clear();
    dryRun_.reset();
    judge();
}

void PlanDraft::take(const CommandReply& reply)
{
    if (reply.id == 0) return;
    if (reply.id == alternative_.command && reply.ok) {
        const std::uint64_t replaced = std::exchange(alternative_, {}).proposal;
        bridge_.send(DecideCommand{replaced, false}, tr("Alternative to proposal %1").arg(replaced),
                     {.confirmed = true});
    }
    if (!asked_.contains(reply.id) || !open()) return;
    asked_.erase(asked_.begin(), asked_.find(reply.id));
    const ClusterPlanCommand planned{reply.steps, reply.partitions};
    // Asked again, the engine would balance the loads of then: its first answer is the draft.
    if (reply.ok && std::holds_alternative<RebalanceCommand>(body_)) {
        if (stepCount(planned) > 0) return draw(planned, what_);
        if (reply.forecast.steps == 0) timer_.stop();
    }
    dryRun_ = reply;
    // A plain split lists only its follow-up move, which is not a plan that can be drawn.
    const auto* isolate = std::get_if<IsolateCommand>(&body_);
    const bool listed = !planIn(body_) && (isolate == nullptr || isolate->over > 1);
    if (listed && (planned.steps != plan_.steps || planned.partitions != plan_.partitions)) {
        plan_ = planned;
        showSteps();
    }
    judge();
}

// Runs on every dry run and snapshot, so that a draft that becomes harmful while it waits warns.
void PlanDraft::judge()
{
    const ClusterSnapshot& now = *bridge_.newest();
    const Change change = describeChange(body_, now).value_or(Change{});
    const bool accepted = dryRun_ && dryRun_->ok;
    const bool changes = accepted && dryRun_->forecast.steps > 0;
    effect_ = planEffect(now, plan_.steps, plan_.partitions);
    // The engine knows node speeds and standbys, but does not model a key that shards share.
    // A partition knows only its own part of a machine's load.
    if (changes && now.partitions.empty() && (isEditedAsSteps(body_) || plan_.steps.empty())) {
        effect_.changes.clear();
        for (const NodeForecast& node : dryRun_->forecast.nodes)
            effect_.changes.push_back(
                {node.node, node.before, node.after, nodeName(now, node.node)});
    }
    harm_ = loadWarning(effect_.changes);
    if (bridge_.showsFuture()) {
        effect_ = planEffect(*bridge_.wholeSnapshot(), plan_.steps, plan_.partitions);
        const QString later = loadWarning(effect_.changes);
        if (!harm_.isEmpty()) harm_ = tr("On the current load: %1").arg(harm_);
        if (!later.isEmpty()) harm_ = tr("On the forecast load: %1").arg(later);
    }
    harm_ = withSavepointWarning(harm_, plan_.steps, now);
    if (harm_.isEmpty() && !isEditedAsSteps(body_)) harm_ = change.warning;
    QString cost = asked_.empty()
                       ? tr("The engine is not responding: the draft is kept until it does.")
                       : tr("waiting for the engine\u2026");
    if (dryRun_)
        cost = changes ? costText(dryRun_->forecast)
                       : withClusterNames(now, replyText(*dryRun_));
    if (accepted && std::holds_alternative<StandbyCommand>(body_)) cost = change.cost;
    if (!effect_.changes.empty())
        cost += u'\n' + tr("Forecast load") + QStringLiteral("   ") + changesText(effect_.changes);
    forecast_->setText(cost);
    const bool harmful = !harm_.isEmpty();
    warning_->setText(QStringLiteral("\u26A0 ") + harm_);
    warning_->setVisible(harmful);
    setDraftRole(*this, harmful ? "error" : "message");
    setDraftRole(*carryOut_, harmful ? "danger" : "primary");
    carryOut_->setText(harmful                 ? tr("Apply anyway\u2026")
                       : bridge_.showsFuture() ? tr("Apply now")
                                               : tr("Apply"));
    carryOut_->setEnabled(accepted && bridge_.takesCommands()
                          && (changes || !std::holds_alternative<RebalanceCommand>(body_)));
    if (bridge_.rewound()) effect_ = {};
    Q_EMIT changed();
}

void PlanDraft::carryOut()
{
    if (!open() || !carryOut_->isEnabled()) return;
    const ProposalSnapshot* proposal = itemWithId(bridge_.newest()->proposals, proposal_.id);
    const bool undecided = proposal != nullptr && proposal->state == ProposalState::kOpen;
    const bool accepts = undecided && proposal_.revision == revision_;
    Sending how{.expectVersion = accepts ? 0 : dryRun_->version, .confirmed = harm_.isEmpty()};
    // The question keeps these figures while the draft's follow the load.
    const QString time = formatTime(bridge_.newest()->wallMs).left(8);
    if (!how.confirmed) how.warning = tr("%1 (As of %2 UTC.)").arg(harm_, time);
    how.onSent = [draft = QPointer(this), revision = revision_,
                  replaced = undecided && !accepts ? proposal_.id : 0](std::uint64_t id) {
        if (draft.isNull()) return;
        if (replaced != 0) draft->alternative_ = {id, replaced};
        if (draft->revision_ == revision) draft->discard();
    };
    bridge_.send(accepts ? DecideCommand{proposal_.id, true} : body_, accepts ? QString() : what_,
                 how);
}

void PlanDraft::discard()
{
    if (!open()) return;
    timer_.stop();
    plan_ = {};
    effect_ = {};
    proposal_ = {};
    rehearsal_->forget();
    asked_.clear();
    hide();
    Q_EMIT changed();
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
