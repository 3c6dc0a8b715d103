#pragma once
// The draft of a change of the shard map: what it would do, asked of the engine again and again,
// and whether to carry it out. Steps can be gathered, to be one plan, and rehearsed. Qt thread
// only.
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/commands/plan_effect.h"

#include <QFrame>
#include <QTimer>

#include <set>
#include <vector>

class QLabel;
class QPushButton;

namespace foreshard::ui {

class DraftEditor;
class RehearsalCard;

class PlanDraft final : public QFrame {
    Q_OBJECT

public:
    explicit PlanDraft(EngineBridge& bridge, QWidget* parent = nullptr);

    // In place of what was drafted before. `text` says what it is.
    void propose(CommandBody body, const QString& text);
    // A plan that gives its shards to the others.
    void drain(NodeId node);
    // These steps too.
    void gather(const std::vector<PlanStep>& steps) { stage({steps}); }
    void stage(const ClusterPlanCommand& more);
    // An open proposal of any kind. Applied unchanged, the proposal is accepted; otherwise it is
    // rejected after the engine has taken the alternative.
    void edit(const ProposalSnapshot& proposal);
    bool open() const { return !isHidden(); }
    QString text() const;
    // As drafted, or as the engine would take them.
    const std::vector<PlanStep>& steps() const { return plan_.steps; }
    const ClusterPlanCommand& plan() const { return plan_; }
    // On the loads of the moment that is shown.
    const PlanEffect& effect() const { return effect_; }

public Q_SLOTS:
    // On the loads of the last minute; only of a draft whose steps are known.
    void rehearse();
    void carryOut();
    void discard();

Q_SIGNALS:
    void changed();
    void closed();

protected:
    void keyPressEvent(QKeyEvent* event) override;

private:
    void ask();
    void take(const CommandReply& reply);
    void draw(CommandBody body, const QString& text);
    void revise(const CommandBody& body);
    void showSteps();
    void judge();
    // The form that can be edited and rehearsed.
    CommandBody editable() const;

    EngineBridge& bridge_;
    QLabel* title_ = nullptr;
    QLabel* warning_ = nullptr;
    QLabel* forecast_ = nullptr;
    DraftEditor* editor_ = nullptr;
    RehearsalCard* rehearsal_ = nullptr;
    QPushButton* rehearse_ = nullptr;
    QPushButton* carryOut_ = nullptr;
    QTimer timer_;
    CommandBody body_;
    QString what_;
    ClusterPlanCommand plan_;
    PlanEffect effect_;
    QString harm_;  // how the result is worse; empty: it is not
    std::set<std::uint64_t> asked_;       // recent dry runs of this revision; empty: none was sent
    std::optional<CommandReply> dryRun_;  // the newest one of this draft
    std::uint64_t revision_ = 0;          // grows with each edit
    struct {
        std::uint64_t id = 0;        // 0: the draft is not from a proposal
        std::uint64_t revision = 0;  // at which the draft equals the proposal
    } proposal_;
    struct {
        std::uint64_t command = 0;
        std::uint64_t proposal = 0;  // to reject when the command succeeds
    } alternative_;
};

}  // namespace foreshard::ui
