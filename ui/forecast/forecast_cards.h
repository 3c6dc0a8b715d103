#pragma once
// The contents of the Forecast page's cards, as plain text. Lists are newest first. Pure.
#include "ui/widgets/forecast_scene.h"

#include <QStringList>

namespace foreshard::ui {

struct ForecastCard {
    QString title;
    QString state = {};
    bool active = false;
    std::vector<QStringList> rows = {};  // a name, a value, and a remark or a second value
    QStringList lines = {};
    QString footnote = {};
};

// The backtest of the forecast, then checkpoints and scaling beside their rivals.
std::vector<ForecastCard> effectCards(const ClusterSnapshot& now, const SnapshotHistory& history);
// Peaks, and shards that were prepared outside a peak.
std::vector<ForecastCard> incidentCards(const ClusterSnapshot& now);
std::vector<ForecastCard> proposalCards(const ClusterSnapshot& now);
std::vector<ForecastCard> modelCards(const ClusterSnapshot& now, const SnapshotHistory& history);

// The same proposals as a table, for export.
QStringList proposalHeaders();
QStringList proposalRow(const ProposalSnapshot& proposal);

}  // namespace foreshard::ui
