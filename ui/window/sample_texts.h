#pragma once
// What the sample's guide says at each step. Every figure is the engine's. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/sample_story.h"

namespace foreshard::ui {

struct SampleCaption {
    QString title;
    QString text;
};

SampleCaption sampleCaption(const SampleState& state, const ClusterSnapshot& now);

}  // namespace foreshard::ui
