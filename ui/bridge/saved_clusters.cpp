#include "ui/bridge/saved_clusters.h"

#include "ui/bridge/console_settings.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QObject>

#include <algorithm>

namespace foreshard::ui {
namespace {

const char* const kList = "clusters";
const char* const kOpenList = "open";

template <class Enum>
Enum enumOf(const QVariant& value, Enum last)
{
    const int number = value.toInt();
    return number < 0 || number > static_cast<int>(last) ? Enum{} : static_cast<Enum>(number);
}

void write(const char* list, const std::vector<SavedCluster>& clusters)
{
    QSettings kept = consoleSettings();
    kept.remove(QLatin1String(list));
    kept.beginWriteArray(QLatin1String(list));
    for (std::size_t i = 0; i < clusters.size(); ++i) {
        const SavedCluster& one = clusters[i];
        kept.setArrayIndex(static_cast<int>(i));
        kept.setValue(QStringLiteral("kind"), static_cast<int>(one.kind));
        kept.setValue(QStringLiteral("where"), one.where);
        kept.setValue(QStringLiteral("name"), one.name);
        kept.setValue(QStringLiteral("mode"), static_cast<int>(one.mode));
        kept.setValue(QStringLiteral("colour"), static_cast<int>(one.colour));
        if (!one.keys.isEmpty()) kept.setValue(QStringLiteral("keys"), one.keys);
    }
    kept.endArray();
}

std::vector<SavedCluster> read(const char* list)
{
    std::vector<SavedCluster> clusters;
    QSettings kept = consoleSettings();
    constexpr int kEntriesReadMax = 1000;
    const int count = std::min(kept.beginReadArray(QLatin1String(list)), kEntriesReadMax);
    for (int i = 0; i < count; ++i) {
        kept.setArrayIndex(i);
        SavedCluster one;
        one.kind = enumOf(kept.value(QStringLiteral("kind")), ClusterKind::kLocalCluster);
        one.where = kept.value(QStringLiteral("where")).toString();
        one.name = kept.value(QStringLiteral("name")).toString();
        one.mode = enumOf(kept.value(QStringLiteral("mode")), ClusterMode::kReadOnly);
        one.colour = enumOf(kept.value(QStringLiteral("colour")), ClusterColour::kTest);
        one.keys = kept.value(QStringLiteral("keys")).toString();
        if (one.kind != ClusterKind::kDemo && !one.where.isEmpty()) clusters.push_back(one);
    }
    kept.endArray();
    return clusters;
}

// A file is remembered once, as it was read last.
bool isSame(const SavedCluster& a, const SavedCluster& b)
{
    if (a.kind == ClusterKind::kStream && b.kind == ClusterKind::kStream)
        return streamOf(a.where).source == streamOf(b.where).source;
    return a.kind == b.kind && a.where == b.where;
}

}  // namespace

QString titleOf(const SavedCluster& cluster)
{
    if (!cluster.name.isEmpty()) return cluster.name;
    if (cluster.kind == ClusterKind::kStream)
        return streamOf(cluster.where).source.section(QLatin1Char('/'), -1);
    return cluster.kind == ClusterKind::kDemo ? QObject::tr("Sample") : cluster.where;
}

StreamWords streamOf(const QString& text)
{
    const QJsonArray all = QJsonDocument::fromJson(text.toUtf8()).array();
    const auto word = [&all](qsizetype i) { return all.at(i).toString().toStdString(); };
    JobWords job{.where = word(5),
                 .key = word(2),
                 .time = word(6),
                 .aggregates = word(7),
                 .operation = word(8)};
    for (qsizetype i = 9; all.at(i).isString(); ++i)
        job.lets.push_back(word(i));
    std::vector<std::string> dialect;
    for (const auto& one : all.at(all.size() - 1).toArray())
        dialect.push_back(one.toString().toStdString());
    return {all.at(0).toString(),
            all.at(1).toString(),
            all.at(3).toString(),
            all.at(4).toString(),
            job,
            dialect};
}

std::vector<SavedCluster> savedClusters() { return read(kList); }

std::vector<SavedCluster> clustersLeftOpen() { return read(kOpenList); }

void noteLeftOpen(std::vector<SavedCluster> clusters)
{
    std::erase_if(clusters, [](const SavedCluster& one) {
        return one.kind == ClusterKind::kDemo || one.kind == ClusterKind::kStream;
    });
    write(kOpenList, clusters);
}

SavedCluster asRemembered(SavedCluster cluster)
{
    for (const SavedCluster& one : savedClusters()) {
        if (!isSame(one, cluster)) continue;
        if (cluster.name.isEmpty()) cluster.name = one.name;
        if (cluster.keys.isEmpty()) cluster.keys = one.keys;
        if (cluster.mode == ClusterMode::kFree) cluster.mode = one.mode;
        if (cluster.colour == ClusterColour::kNone) cluster.colour = one.colour;
    }
    return cluster;
}

void saveCluster(const SavedCluster& cluster)
{
    // The tree always has these.
    if (cluster.kind == ClusterKind::kDemo || cluster.kind == ClusterKind::kJob) return;
    std::vector<SavedCluster> clusters = savedClusters();
    std::erase_if(clusters, [&](const SavedCluster& one) { return isSame(one, cluster); });
    clusters.insert(clusters.begin(), cluster);
    // Keys and modes cannot be found again, so only other entries make room.
    const auto oldest = std::find_if(clusters.rbegin(), clusters.rend() - 1, [](const auto& one) {
        return one.keys.isEmpty() && one.kind != ClusterKind::kLocalCluster
               && (one.kind != ClusterKind::kConnect || one.mode == ClusterMode::kFree);
    });
    if (clusters.size() > kSavedClustersMax && oldest != clusters.rend() - 1)
        clusters.erase(oldest.base() - 1);
    write(kList, clusters);
}

void forgetCluster(const SavedCluster& cluster)
{
    std::vector<SavedCluster> clusters = savedClusters();
    std::erase_if(clusters, [&](const SavedCluster& one) { return isSame(one, cluster); });
    write(kList, clusters);
}

}  // namespace foreshard::ui
