#pragma once
// The machines of a cluster as a table. It hides itself when the engine is one process.
#include "engine/model/snapshot.h"
#include "ui/theme/theme.h"

#include <QFrame>

class QLabel;
class QTableView;

namespace foreshard::ui {

class TextRowsModel;

class MachinePanel final : public QFrame {
public:
    explicit MachinePanel(const Theme& theme, QWidget* parent = nullptr);

    // `live`: it is known who is heard.
    void observe(const ClusterSnapshot& snapshot, bool live);

private:
    const Theme& theme_;
    QLabel* title_;
    TextRowsModel* rows_;
    QTableView* table_;
};

}  // namespace foreshard::ui
