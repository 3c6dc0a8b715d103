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
        kColumns,
        kStage = kColumns  // only a path has this column
    };

    explicit LocateHitsModel(QObject* parent = nullptr);
    // Verified ones first, then by stage, shard and frame.
    void setHits(std::vector<LocateHit> hits);
    const std::vector<LocateHit>& hits() const { return hits_; }
    // The hits follow one record through the stages of a SQL job.
    bool isPath() const { return !hits_.empty() && hits_.back().stage > 0; }

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;
    QVariant data(const QModelIndex& index, int role) const override;

private:
    std::vector<LocateHit> hits_;
};

}  // namespace foreshard::ui
