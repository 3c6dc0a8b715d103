#pragma once
// What the console calls shards and nodes, given the cluster that they belong to. Pure.
#include "engine/common/model/status/snapshot.h"
#include "ui/theme/formatting.h"

#include <QRegularExpression>

#include <algorithm>

namespace foreshard::ui {

// "3", or in a partitioned cluster "2.3" for shard 3 of partition 2.
inline QString shardNumber(const ClusterSnapshot& snapshot, ShardId shard)
{
    if (snapshot.partitions.empty()) return QString::number(shard.value);
    return QString::number(partitionOfShard(shard)) + u'.'
           + QString::number(shard.value % kNumbersPerPartition);
}

// "shard 3" or "shard 2.3".
inline QString shardName(const ClusterSnapshot& snapshot, ShardId shard)
{
    return shardName(ShardId{}).replace(u'0', shardNumber(snapshot, shard));
}

// The name of the node's machine, or "node 2" in an engine of one process.
inline QString nodeName(const ClusterSnapshot& snapshot, NodeId node)
{
    const auto found = std::ranges::find(snapshot.machines, node.value, &MachineSnapshot::node);
    return found == snapshot.machines.end() ? nodeName(node) : plainText(found->name);
}

// In a cluster, says "machine" for "node", and the machine's name for "member 2". Quoted keys,
// commands and options stay as they are.
inline QString withMachineWords(const ClusterSnapshot& snapshot, const QString& text)
{
    static const QRegularExpression kWord(
        QStringLiteral(R"((?<!\w)'[^']*'|`[^`]*`|(?<![\w-])(?:(node|member) (\d+)\b(?![.,]\d|\s%)|)"
                       R"((of a node)\b(?! fail)|([Nn])ode(s?)\b))"));
    if (snapshot.machines.empty()) return text;
    QString named;
    qsizetype done = 0;
    for (const QRegularExpressionMatch& match : kWord.globalMatch(text)) {
        QString word = match.captured();
        if (match.hasCaptured(1)) {
            const auto machine = std::ranges::find(
                snapshot.machines, match.captured(2).toLongLong(),
                match.captured(1) == u"node" ? &MachineSnapshot::node : &MachineSnapshot::member);
            if (machine != snapshot.machines.end()) word = plainText(machine->name);
        } else if (match.hasCaptured(3)) {
            word = QStringLiteral("of a processor");
        } else if (match.hasCaptured(4)) {
            word = QLatin1String(match.captured(4) == u"N" ? "Machine" : "machine")
                   + match.captured(5);
        }
        named += text.mid(done, match.capturedStart() - done) + word;
        done = match.capturedEnd();
    }
    return named + text.mid(done);
}

}  // namespace foreshard::ui
