#pragma once
// Notices rows that wait for a watermark which a quiet input does not advance. Pure.
#include "engine/common/model/status/row_account.h"
#include "ui/bridge/health/health.h"
#include "ui/theme/formatting.h"

#include <QObject>

namespace foreshard::ui {

// Whether the rows of this table reach the stage with this index.
inline bool reachesStage(const std::string& table, std::span<const StageSnapshot> stages,
                         std::size_t index)
{
    std::vector<bool> reached(index + 1);
    for (std::size_t i = 0; i <= index; ++i)
        for (const StageInputSnapshot& input : stages[i].inputs)
            if (input.stage == 0 ? input.name == table
                                 : input.stage <= i && reached[input.stage - 1])
                reached[i] = true;
    return reached[index];
}

// The quiet tables without the option `idle` that hold back the stage's watermark.
inline QStringList stallingTables(const ClusterSnapshot& snapshot, std::size_t index)
{
    constexpr std::int64_t kQuietMs = 10'000;
    const SourceSnapshot& source = snapshot.source;
    QStringList names;
    for (std::size_t i = 0; i < source.tables.size(); ++i) {
        const TableSnapshot& table = source.tables[i];
        // A data directory has no times.
        const std::vector<TableTime>& times = source.sight.times;
        const bool isQuiet =
            i < times.size() ? times[i].quietMs >= kQuietMs : snapshot.state == EngineState::kDone;
        if (table.idleMs == 0 && isQuiet && reachesStage(table.name, snapshot.stages, index))
            names << plainText(table.name, 40);
    }
    return names;
}

inline QString idleAdvice(const QStringList& tables)
{
    return QObject::tr(
               "The input is quiet, so the watermark stands still. Add idle = '5s' to the options "
               "of %1 to close windows without new input.")
        .arg(tables.join(QStringLiteral(", ")));
}

inline std::optional<HealthPart> stalledRowsOf(const ClusterSnapshot& snapshot)
{
    std::uint64_t rows = 0;
    QStringList tables;
    for (std::size_t i = 0; i < snapshot.stages.size(); ++i) {
        const StageSnapshot& stage = snapshot.stages[i];
        const std::uint64_t own = accountOf(stage.figures).held;
        const bool waits = hasAccount(stage) ? own > rows : stage.figures.nextTimerMs != kNeverMs;
        const QStringList quiet =
            stage.holdsOutput && waits ? stallingTables(snapshot, i) : QStringList();
        if (quiet.isEmpty()) continue;
        rows = own;
        tables = quiet;
    }
    if (tables.isEmpty()) return std::nullopt;
    return HealthPart{rows > 1 ? QObject::tr("%1 rows wait in open windows").arg(formatCount(rows))
                               : QObject::tr("Rows wait in open windows"),
                      HealthTone::kHigh,
                      true,
                      {.page = QStringLiteral("rows")},
                      QStringLiteral("waiting"),
                      idleAdvice(tables)};
}

}  // namespace foreshard::ui
