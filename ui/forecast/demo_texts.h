#pragma once
// The demo's captions and chart. They state only what the snapshot shows. Pure.
#include "ui/bridge/demo_story.h"
#include "ui/widgets/forecast_scene.h"

namespace foreshard::ui {

QString demoStepTitle(DemoStep step);
QString demoCaption(DemoStep step, const DemoState& state, const ClusterSnapshot& now);
// Why the clock stands still, or what is running.
QString demoStatusText(const DemoState& state);
QString demoModelText(const ClusterSnapshot& now);
ForecastScene demoScene(const DemoState& state, const ClusterSnapshot& now);

}  // namespace foreshard::ui
