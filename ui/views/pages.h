#pragma once
// The pages of the window and their tabs, in navigation order.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QKeySequence>
#include <QStringList>

#include <cstddef>
#include <vector>

class QWidget;

namespace foreshard::ui {

enum class ViewPlace : std::uint8_t {
    kTab,
    kTabWhileShown,
    kTabWithCatalog,  // also while the cluster has a catalog
    kBelowGraph  // on the Overview; these views come last
};

struct PageView {
    QString name;  // for --view
    QString title;
    QWidget* (*make)(EngineBridge& bridge, const Theme& theme, QWidget* parent) = nullptr;
    ViewPlace place = ViewPlace::kTab;
};

struct Page {
    QString name;  // for --view, which then opens the first tab
    QString title;
    std::vector<PageView> views;  // shown as tabs if there are several
    bool listsShards = true;      // so the partition filter applies

    const QString& iconName() const { return views.front().name; }
};
std::vector<Page> pages();

// The names of all pages and views, without duplicates.
QStringList pageAndViewNames();

// The shortcut of a page by its place.
QKeySequence keyOfPage(std::size_t place);

}  // namespace foreshard::ui
