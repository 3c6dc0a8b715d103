#include "ui/views/record_life.h"

#include "ui/theme/formatting.h"

#include <QObject>
#include <QStringList>

#include <algorithm>

namespace foreshard::ui {

QString lifeOf(const LocateHit& hit, const ClusterSnapshot& now)
{
    QStringList steps = {
        QObject::tr("read from the source as offset %1").arg(formatOffset(hit.lastOffset)),
        QObject::tr("stored in buffer box %1, frame %2 of %3")
            .arg(QString::number(hit.box.value), formatCount(hit.n), shardName(hit.shard))};
    const auto shard =
        std::find_if(now.shards.begin(), now.shards.end(),
                     [&hit](const ShardSnapshot& one) { return one.id == hit.shard; });
    // The shard may have been merged into another one since.
    if (shard != now.shards.end()) {
        steps << (shard->applied >= hit.n
                      ? QObject::tr("applied; current owner: %1").arg(nodeName(shard->node))
                      : QObject::tr("not applied yet: %1 is at frame %2")
                            .arg(nodeName(shard->node), formatCount(shard->applied)));
    }
    const bool safe = hit.checkpoint.value != 0;
    steps << (safe ? QObject::tr("in checkpoint %1 and all later ones").arg(hit.checkpoint.value)
                   : QObject::tr("not in a checkpoint yet: it would be replayed"));
    if (!now.sink.uri.empty() && now.sink.mode == SinkMode::kCommitted)
        steps << (safe ? QObject::tr("its result was sent to the sink with that checkpoint")
                       : QObject::tr("its result is waiting for a checkpoint"));
    return steps.join(QStringLiteral(" \u2192 "));
}

}  // namespace foreshard::ui
