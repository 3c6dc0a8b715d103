#pragma once
// A partition's card on the Partitions view, as a picture and as text.
#include "engine/common/model/scaling/partition_snapshot.h"
#include "ui/theme/theme.h"

#include <QPainter>

namespace foreshard::ui {

int partitionCardHeight(const Theme& theme);
void paintPartitionCard(QPainter& painter, const QRect& card, const PartitionSnapshot& partition,
                        const Theme& theme, bool selected);
// Includes the figures that do not fit on the card.
QString partitionDetails(const PartitionSnapshot& partition);

}  // namespace foreshard::ui
