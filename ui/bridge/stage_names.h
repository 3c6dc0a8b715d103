#pragma once
// What the console calls the stages of a SQL job. Pure.
#include "ui/bridge/stage_title.h"

#include <QObject>

namespace foreshard::ui {

// By ShardSnapshot::stage. Empty for a job without stages.
inline QStringList stageNamesOf(const ClusterSnapshot& snapshot)
{
    if (snapshot.stages.empty()) return {};
    return QStringList{QObject::tr("source")} + stageTitles(snapshot.stages);
}

// A deployment renumbers the stages, and the stage names of earlier versions are not stored.
inline QStringList stageNamesAt(const ClusterSnapshot& newest, WallMillis at)
{
    QStringList names = stageNamesOf(newest);
    const bool isEarlier = std::ranges::any_of(newest.milestones, [at](const Milestone& one) {
        return one.kind == MilestoneKind::kDeployment && one.wallMs > at;
    });
    for (qsizetype stage = 1; isEarlier && stage < names.size(); ++stage)
        names[stage] = QObject::tr("earlier stage %1").arg(stage);
    return names;
}

inline QString stageInputsText(std::span<const StageSnapshot> stages, const StageSnapshot& stage)
{
    // A stage of constant rows reads no table and no other stage.
    if (stage.inputs.empty()) return QStringLiteral("VALUES");
    const QStringList titles = stageTitles(stages);
    QStringList names;
    for (const StageInputSnapshot& input : stage.inputs)
        names << titles.value(qsizetype{input.stage} - 1, plainText(input.name, 40));
    return names.join(QStringLiteral(", "));
}

inline QString stageWatermarkText(const StageSnapshot& stage)
{
    constexpr int kUpToSeconds = 19;
    if (!stage.timed) return unknownText();
    if (stage.watermarkMs < kNoTime / 2) return QObject::tr("none yet");
    return formatEventTime(stage.watermarkMs).left(kUpToSeconds);
}

// A further line for each table whose watermark is held back.
inline QString heldWatermarksText(const SourceSnapshot& source)
{
    QString text;
    for (const TableTime& time : source.sight.times) {
        if (!time.isHeldBack()) continue;
        const QString input = plainText(time.input, 120);
        text += u'\n';
        text += time.table.empty() ? QObject::tr("The watermark waits for %1.").arg(input)
                                   : QObject::tr("The watermark of %1 waits for %2.")
                                         .arg(plainText(time.table, 40), input);
    }
    return text;
}

}  // namespace foreshard::ui
