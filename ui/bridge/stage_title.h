#pragma once
// The titles of a SQL job's stages: the view that a stage works for, and what it does. Pure.
#include "ui/theme/formatting.h"

namespace foreshard::ui {

// The first view or sink table that the stage's rows reach.
inline std::string viewOfStage(std::span<const StageSnapshot> stages, std::size_t index)
{
    for (std::size_t next = index + 1; stages[index].output.empty() && next < stages.size(); ++next)
        for (const StageInputSnapshot& input : stages[next].inputs)
            if (input.stage == index + 1) index = next;
    return stages[index].output;
}

// The planner names a stage KIND-NUMBER, and appends a word for a stage that only sends.
inline QString workOfStage(const StageSnapshot& stage)
{
    const QStringList words = plainText(stage.name, 40).split(u'-');
    if (words.size() < 3) return words.front();
    const bool readsTable = stage.inputs.size() == 1 && stage.inputs.front().stage == 0;
    return QStringLiteral("shuffle ")
           + (readsTable ? plainText(stage.inputs.front().name, 24)
                         : QStringLiteral("to ") + words.front());
}

// "daily: window", "paid: shuffle orders". Stage n is at index n - 1. No two titles are equal.
inline QStringList stageTitles(std::span<const StageSnapshot> stages)
{
    constexpr qsizetype kTitleMax = 26;  // what the tables have room for
    const bool hasOneView =
        std::ranges::count_if(stages, [](const auto& one) { return !one.output.empty(); }) == 1;
    QStringList plain;
    for (std::size_t i = 0; i < stages.size(); ++i) {
        const QString view = plainText(viewOfStage(stages, i), 32);
        const QString work = workOfStage(stages[i]);
        const QString title = view + QStringLiteral(": ") + work;
        const bool isTooLong = hasOneView && stages[i].output.empty() && title.size() > kTitleMax;
        plain << (view.isEmpty() || isTooLong ? work : title);
    }
    QStringList titles = plain;
    for (qsizetype i = 0; i < plain.size(); ++i)
        if (plain.count(plain[i]) > 1)
            titles[i] += QStringLiteral(" %1").arg(plain.first(i + 1).count(plain[i]));
    return titles;
}

}  // namespace foreshard::ui
