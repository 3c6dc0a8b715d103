#include "ui/views/save_page.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/model/spreadsheet_text.h"
#include "ui/board/all_jobs_view.h"
#include "ui/board/board_view.h"
#include "ui/heatmap/heatmap_view.h"
#include "ui/theme/formatting.h"
#include "ui/timeline/timeline_view.h"

#include <QAbstractItemModel>
#include <QBuffer>
#include <QPainter>
#include <QSaveFile>
#include <QSvgGenerator>
#include <QTableView>
#include <QWidget>

namespace foreshard::ui {
namespace {

QString csvField(const QString& text)
{
    // A key comes from outside, and a spreadsheet would run it as a formula.
    QString quoted = QString::fromStdString(escapeFormula(text.toStdString()));
    quoted.replace(u'"', QStringLiteral("\"\""));
    return u'"' + quoted + u'"';
}

QByteArray pngOf(QWidget& page)
{
    QByteArray bytes;
    QBuffer buffer(&bytes);
    buffer.open(QIODevice::WriteOnly);
    page.grab().save(&buffer, "PNG");
    return bytes;
}

QByteArray svgOf(QWidget& page)
{
    QByteArray bytes;
    QBuffer buffer(&bytes);
    QSvgGenerator generator;
    generator.setOutputDevice(&buffer);
    generator.setSize(page.size());
    generator.setViewBox(page.rect());
    generator.setTitle(page.accessibleName());
    QPainter painter(&generator);
    page.render(&painter);
    painter.end();
    return bytes;
}

Status write(const QString& path, const QByteArray& bytes)
{
    QSaveFile file(path);
    if (file.open(QIODevice::WriteOnly) && file.write(bytes) == bytes.size() && file.commit())
        return {};
    return errorOf(ErrorReason::kSaveFailed,
                   {path.toStdString(), file.errorString().toStdString()});
}

}  // namespace

QByteArray csvOf(const QAbstractItemModel& model)
{
    QStringList lines;
    for (int row = -1; row < model.rowCount(); ++row) {
        QStringList fields;
        for (int column = 0; column < model.columnCount(); ++column)
            fields << csvField(row < 0 ? model.headerData(column, Qt::Horizontal).toString()
                                       : withPoint(model.index(row, column).data().toString()));
        lines << fields.join(u',');
    }
    return lines.join(QStringLiteral("\r\n")).toUtf8() + "\r\n";
}

const QTableView* tableOf(const QWidget& page)
{
    const QTableView* hidden = nullptr;
    for (const auto* table : page.findChildren<const QTableView*>()) {
        if (table->isVisible()) return table;
        if (hidden == nullptr) hidden = table;
    }
    return hidden;
}

Status savePage(QWidget& page, const QString& path)
{
    const auto ends = [&path](const char* ending) {
        return path.endsWith(QLatin1String(ending), Qt::CaseInsensitive);
    };
    if (ends(".png")) return write(path, pngOf(page));
    if (ends(".svg")) return write(path, svgOf(page));
    if (!ends(".csv"))
        return errorOf(ErrorReason::kUnknownExtension, {path.toStdString()});
    if (auto* heatmap = qobject_cast<HeatmapView*>(&page)) heatmap->fillTable();
    if (const auto* board = qobject_cast<BoardView*>(&page); board && !board->showsTable()) {
        // The hidden table follows no snapshots, so it takes the current one here.
        auto* shards = board->findChild<ShardTableModel*>();
        shards->setFollowing(true);
        shards->setFollowing(false);
        return write(path, csvOf(*shards));
    }
    if (const auto* jobs = qobject_cast<AllJobsView*>(&page))
        return write(path, csvOf(*jobs->partitionRows()));
    if (auto* timeline = qobject_cast<TimelineView*>(&page))
        return write(path, csvOf(timeline->checkpointRows()));
    const QTableView* table = tableOf(page);
    if (table == nullptr)
        return errorOf(ErrorReason::kNoTable, {path.toStdString()});
    return write(path, csvOf(*table->model()));
}

}  // namespace foreshard::ui
