#pragma once
// LiveTail shows a job's recent input and output side by side. It asks the engine once a second,
// and only while it is visible and shows the present.
#include "ui/bridge/engine_bridge.h"
#include "ui/overview/tail_panel.h"

#include <QWidget>

#include <optional>

namespace foreshard::ui {

class LiveTail final : public QWidget {
    Q_OBJECT

public:
    LiveTail(EngineBridge& bridge, const Theme& theme, QWidget* parent);

protected:
    void showEvent(QShowEvent* event) override;

private:
    void refresh();
    void askIfDue();
    void askPartitions();
    void takeReply(const CommandReply& reply);
    void take(const Result<Tail>& tail);
    // Empty if the tail can be shown.
    QString whyUnavailable() const;

    EngineBridge& bridge_;
    TailPanel* input_ = nullptr;
    TailPanel* output_ = nullptr;
    Tail tail_;
    QString problem_;
    std::uint64_t awaited_ = 0;  // the id of the open request
    bool asksPartitions_ = false;
    std::uint32_t nextPartition_ = 0;
    std::optional<WallMillis> askedMs_;
    EngineState askedIn_ = EngineState::kStarting;
};

}  // namespace foreshard::ui
