#pragma once
// Clusters that somebody has given a name, a colour and a way of handling them.
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"
#include "ui/bridge/job_words.h"

#include <QString>

#include <cstdint>
#include <vector>

namespace foreshard::ui {

enum class ClusterKind : std::uint8_t {
    kDemo = 0,
    kConnect = 1,  // an engine at an endpoint
    kOpen = 2,     // a data directory, read only
    kStream = 3,   // a file that an earlier console read; opening it creates a job
    kJob = 4,      // a job file
    kLocalCluster = 5  // the folder of `foreshard start`
};
enum class ClusterMode : std::uint8_t {
    kFree = 0,     // a dropped card moves at once
    kGuarded = 1,  // every change is a draft first
    kReadOnly = 2
};
enum class ClusterColour : std::uint8_t {
    kNone = 0,
    kProduction = 1,  // as what fails: be careful
    kStaging = 2,
    kTest = 3
};

struct SavedCluster {
    ClusterKind kind = ClusterKind::kDemo;
    QString where = {};  // endpoint, directory, job file, or the text for streamOf()
    QString name = {};   // empty: `where` says it
    ClusterMode mode = ClusterMode::kFree;
    ClusterColour colour = ClusterColour::kNone;
    QString keys = {};  // the key folder of kConnect; empty: that of --keys
    friend bool operator==(const SavedCluster&, const SavedCluster&) = default;
};
inline constexpr std::size_t kSavedClustersMax = 20;

QString titleOf(const SavedCluster& cluster);

// As `foreshard run` takes them.
struct StreamWords {
    QString source, pattern, value, rate;
    JobWords job;
    std::vector<std::string> dialect = {};
    friend bool operator==(const StreamWords&, const StreamWords&) = default;
};
StreamWords streamOf(const QString& text);

// The one used last first.
std::vector<SavedCluster> savedClusters();
// With the name, colour and mode that somebody has given it before; none of its own is changed.
SavedCluster asRemembered(SavedCluster cluster);
// Puts it first, in place of the one with the same kind and place.
void saveCluster(const SavedCluster& cluster);
void forgetCluster(const SavedCluster& cluster);

// The tabs of the window that was closed last. The demo has ended with it, and is left out.
std::vector<SavedCluster> clustersLeftOpen();
void noteLeftOpen(std::vector<SavedCluster> clusters);

}  // namespace foreshard::ui
