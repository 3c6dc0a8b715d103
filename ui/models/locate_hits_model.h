#pragma once
// The answer to "where is this record, or this key": one row per frame that holds it for certain
// or, by its filter, perhaps. A plain table, set whole with each answer.
#include "engine/common/model/command.h"

#include <QAbstractTableModel>

#include <vector>

namespace foreshard::ui {

QString certaintyText(bool verified);  // "✔ verified" or "? maybe"

class LocateHitsModel final : public QAbstractTableModel {
    Q_OBJECT
public:
    enum Column {
        kCertainty,
        kShard,
        kOffsets,
        kRecords,
        kLine,  // the first of them, as it was read
        kCheckpoint,
        kFrame,
        kBox,
        kFile,
        kColumns
    };

    explicit LocateHitsModel(QObject* parent = nullptr);
    // Verified ones first, then by shard and frame.
    void setHits(std::vector<LocateHit> hits);
    const std::vector<LocateHit>& hits() const { return hits_; }

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;
    QVariant data(const QModelIndex& index, int role) const override;

private:
    std::vector<LocateHit> hits_;
};

}  // namespace foreshard::ui
