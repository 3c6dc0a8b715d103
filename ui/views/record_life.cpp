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
    // The search knows only the checkpoints that are still retained, not the first one.
    const bool known = shard != now.shards.end();
    if (hit.checkpoint.value != 0
        || (known && shard->hasCheckpoint && shard->lastCheckpoint.n >= hit.n))
        steps << QObject::tr("covered by the shard's latest checkpoint");
    else if (known)
        steps << QObject::tr("not in a checkpoint yet: it would be replayed");
    else
        steps << QObject::tr("its shard was merged into another one");
    // A record in an open window has no output yet, so only its frame's outputs are known.
    if (!now.sink.uri.empty())
        steps << (known && shard->delivered >= hit.n
                      ? QObject::tr("the sink has confirmed the shard's outputs up to this frame")
                      : QObject::tr("delivery to the sink is not known"));
    return steps.join(QStringLiteral(" \u2192 "));
}

}  // namespace foreshard::ui
