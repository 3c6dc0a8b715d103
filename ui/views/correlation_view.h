#pragma once
// The Correlation page: where a record (by its offset) or the records of a key are. Hits are told
// apart: "maybe" is a segment's filter, "verified" was read and compared. A SQL job shows the path
// of one row through its stages instead.
#include "engine/common/model/inquiry.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QTimer>
#include <QWidget>

#include <cstdint>

class QComboBox;
class QFrame;
class QLabel;
class QLineEdit;
class QPushButton;
class QSpinBox;
class QStackedWidget;
class QTableView;

namespace foreshard::ui {

class HitLanes;
class LocateHitsModel;
class TracePath;

class CorrelationView final : public QWidget {
    Q_OBJECT
public:
    // The engine reads segments to verify; this long without an answer is reported.
    static constexpr int kAnswerMsMax = 30'000;

    explicit CorrelationView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    void searchKey(const foreshard::Bytes& key);
    // In a cluster, of the selected shard's partition.
    void searchOffset(Offset offset);
    void traceRow(const foreshard::Inquiry& row);

protected:
    void resizeEvent(QResizeEvent* event) override;

private:
    enum Page {
        kIdle,
        kLoading,
        kError,
        kNothing,
        kResult,
        kPath
    };

    void buildQuery();
    QWidget* buildMessage(QLabel** text);
    QWidget* buildError();
    QWidget* buildResult();
    QWidget* buildPath();
    void applyTheme();
    void modeChanged();
    void checkInput();
    void search();
    void locate(LocateCommand what);
    void take(const CommandReply& reply);
    void followJob();
    void trace(const Inquiry& inquiry);
    void tellLife(const LocateHit& hit);
    void fail(const QString& message);
    void copyRows() const;
    void shareHeight();

    EngineBridge& bridge_;
    const Theme& theme_;
    LocateHitsModel* model_;
    QWidget* query_ = nullptr;
    QComboBox* mode_ = nullptr;
    QSpinBox* partition_ = nullptr;
    QLineEdit* input_ = nullptr;
    QLabel* hint_ = nullptr;
    QPushButton* find_ = nullptr;
    QStackedWidget* pages_ = nullptr;
    struct {
        QLabel* loading = nullptr;
        QLabel* nothing = nullptr;
        QLabel* error = nullptr;
    } told_;
    struct {
        QLabel* summary = nullptr;
        QLabel* life = nullptr;  // of the chosen row's record
        QLabel* counts = nullptr;
        QWidget* owners = nullptr;  // of the shards, over time
        TracePath* record = nullptr;
        QLabel* traced = nullptr;
        TracePath* path = nullptr;
    } found_;
    HitLanes* lanes_ = nullptr;
    QTableView* table_ = nullptr;
    QTimer patience_;
    Bytes picked_;  // a key that the field can only show
    QString what_;  // what is or was searched for, in words
    std::uint64_t pending_ = 0;
    bool sending_ = false;  // an answer may come before the command's id is known
};

}  // namespace foreshard::ui
