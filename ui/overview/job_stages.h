#pragma once
// The stages of a job and the links between them, as texts for the job graph. Pure.
#include "engine/common/model/status/snapshot.h"

#include <QStringList>

#include <cstdint>
#include <vector>

namespace foreshard::ui {

struct StageFigure {
    QString label;
    QString value;
    bool warning = false;
    friend bool operator==(const StageFigure&, const StageFigure&) = default;
};

struct JobStage {
    QString title;
    QStringList details;  // paragraphs
    QString state;
    bool failed = false;
    std::vector<StageFigure> figures;
    QString view;            // that has more on this stage
    double heat = 0;         // 0 to 1: its share of the time, weighted by how busy it is
    std::uint32_t line = 0;  // of its SQL; set: the last figure is the link to it
    friend bool operator==(const JobStage&, const JobStage&) = default;
};

struct StageLink {
    QString rate;
    QString lag;
    bool flowing = false;
    bool blocked = false;
};

struct JobStages {
    static constexpr std::size_t kOperatorsMax = 3;  // the last stage sums up any further ones

    JobStage source;
    StageLink input;
    std::vector<JobStage> operators;  // never empty
    StageLink output;
    JobStage sink;
};

// A card in the graph of a SQL job.
struct PipelineNode {
    JobStage card;
    StageLink output = {};
    std::vector<std::size_t> inputs = {};  // earlier nodes
    int column = 0;
};

// Determines which figures a snapshot really contains.
enum class StageMoment : std::uint8_t {
    kNow,
    kPast,
    kStored  // read from a data directory
};

JobStages stagesOf(const ClusterSnapshot& snapshot, StageMoment moment);
// The source tables, the stages, and the sink if there is one. REQUIRES: the job has stages.
std::vector<PipelineNode> pipelineNodesOf(const ClusterSnapshot& snapshot, StageMoment moment);
bool writesToSink(const StageSnapshot& stage, const SinkSnapshot& sink);
// Everything that a stage shows, for screen readers and tool tips.
QString stageText(const JobStage& stage);

}  // namespace foreshard::ui
