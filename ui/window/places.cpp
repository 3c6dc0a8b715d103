#include "ui/window/places.h"

#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>
#include <QDateTime>
#include <QRegularExpression>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr std::size_t kPlacesMax = 6;

QString tr(const char* text) { return QCoreApplication::translate("places", text); }
QString boardPage() { return QStringLiteral("board"); }

void addObjects(const ClusterSnapshot& snapshot, const QString& words, std::vector<Place>& places)
{
    static const QRegularExpression kNumber{
        QStringLiteral("^(?:(shard)|(%1))?\\s*(\\d{1,9})$").arg(nodeWords().join(u'|')),
        QRegularExpression::CaseInsensitiveOption};
    for (const ShardSnapshot& shard : snapshot.shards) {
        if (words.contains(u'.') && words.section(u' ', -1) == shardNumber(snapshot, shard.id))
            places.push_back({tr("Go to %1").arg(shardName(snapshot, shard.id)),
                              {.shard = shard.id, .page = boardPage()}});
    }
    const auto match = kNumber.match(words);
    if (!match.hasMatch()) return;
    const bool isShard = !match.captured(1).isEmpty();
    const bool isNode = !match.captured(2).isEmpty();
    const std::uint32_t number = match.captured(3).toUInt();
    const auto has = [number](const auto& all) {
        return std::any_of(all.begin(), all.end(),
                           [number](const auto& one) { return one.id.value == number; });
    };
    if (!isNode && has(snapshot.shards))
        places.push_back({tr("Go to %1").arg(shardName(snapshot, ShardId{number})),
                          {.shard = ShardId{number}, .page = boardPage()}});
    if (!isShard && has(snapshot.nodes))
        places.push_back({tr("Go to %1").arg(nodeName(snapshot, NodeId{number})),
                          {.node = NodeId{number}, .page = boardPage()}});
}

void addMoment(const ClusterSnapshot& snapshot, const QString& words, std::vector<Place>& places)
{
    static const QRegularExpression kTime{QStringLiteral("^(\\d{1,2}):(\\d{2})(?::(\\d{2}))?$")};
    const auto match = kTime.match(words);
    if (!match.hasMatch()) return;
    const QTime time(match.captured(1).toInt(), match.captured(2).toInt(),
                     match.captured(3).toInt());
    if (!time.isValid()) return;
    const QDate day = QDateTime::fromMSecsSinceEpoch(snapshot.wallMs, Qt::UTC).date();
    const WallMillis at = QDateTime(day, time, Qt::UTC).toMSecsSinceEpoch();
    places.push_back({tr("Rewind to %1 UTC").arg(formatTime(at).left(8)), {.atMs = at}});
}

void addKeys(const ClusterSnapshot& snapshot, const QString& words, std::vector<Place>& places)
{
    const auto add = [&places](const Bytes& key) {
        places.push_back({tr("Find the records of the key %1").arg(plainText(key)), {}, key});
    };
    for (const ShardSnapshot& shard : snapshot.shards) {
        const QString key = plainText(shard.hottestKey);
        const bool fits = !key.isEmpty() && key.startsWith(words, Qt::CaseInsensitive);
        if (fits && key != words && places.size() < kPlacesMax) add(shard.hottestKey);
    }
    add(words.toStdString());
}

}  // namespace

std::vector<Place> placesFor(const ClusterSnapshot& snapshot, const QString& words)
{
    std::vector<Place> places;
    const QString wanted = words.simplified();
    if (wanted.isEmpty()) return places;
    addObjects(snapshot, wanted, places);
    addMoment(snapshot, wanted, places);
    addKeys(snapshot, wanted, places);
    return places;
}

}  // namespace foreshard::ui
