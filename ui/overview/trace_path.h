#pragma once
// TracePath runs a trace and draws its path from top to bottom. A card selects its shard.
#include "ui/bridge/engine_bridge.h"
#include "ui/overview/stage_card.h"
#include "ui/overview/trace_cards.h"

#include <QScrollArea>

namespace foreshard::ui {

class TracePath final : public QScrollArea {
    Q_OBJECT

public:
    using Done = std::function<void(const Result<Findings>&)>;

    TracePath(EngineBridge& bridge, const Theme& theme, QWidget* parent);

    // Replaces the trace in progress, whose `done` is then not called.
    void trace(Inquiry inquiry, const Done& done);
    void cancel() { next_.reset(); }

protected:
    void resizeEvent(QResizeEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    struct Request {
        Inquiry inquiry;
        Done done;
    };

    void start();
    void refresh();
    void paintLinks() const;

    EngineBridge& bridge_;
    const Theme& theme_;
    std::shared_ptr<const Request> next_;
    bool isRunning_ = false;
    std::vector<TraceStep> steps_;
    std::vector<TraceCard> texts_;
    std::vector<StageCard*> cards_;
};

}  // namespace foreshard::ui
