#pragma once
// What the loads of the last minute would have done with a plan, beside what they do without it.
// The figures are worked out on another thread; it hides itself until it is asked. Qt thread only.
#include "ui/bridge/engine_bridge.h"

#include <QFrame>

#include <array>
#include <stop_token>

class QLabel;
class QProgressBar;
class QPushButton;

namespace foreshard::ui {

class RehearsalCard final : public QFrame {
    Q_OBJECT

public:
    explicit RehearsalCard(EngineBridge& bridge, QWidget* parent = nullptr);
    ~RehearsalCard() override;

    bool can(const CommandBody& command) const;
    bool can(const ProposalSnapshot& proposal) const;
    // Cancels the previous rehearsal.
    void rehearse(const CommandBody& command);
    void rehearse(const ProposalSnapshot& proposal);
    // Cancels a running rehearsal and hides the card.
    void forget();

private:
    static constexpr std::size_t kRows = 3;     // titles, without the plan, with the plan
    static constexpr std::size_t kColumns = 6;  // the row's name, then the figures

    void showNote(const QString& text);
    void show(const Rehearsal& result);

    EngineBridge& bridge_;
    QLabel* note_;
    QProgressBar* progress_;
    QPushButton* cancel_;
    std::array<std::array<QLabel*, kColumns>, kRows> cells_{};
    std::stop_source stop_;  // of the newest rehearsal
};

}  // namespace foreshard::ui
