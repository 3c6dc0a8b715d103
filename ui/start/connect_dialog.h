#pragma once
// Asks for the address of an engine or cluster, and how the console may change it.
#include "ui/bridge/saved_clusters.h"

#include <QDialog>

class QComboBox;
class QLineEdit;

namespace foreshard::ui {

class ConnectDialog final : public QDialog {
    Q_OBJECT

public:
    ConnectDialog(const SavedCluster& cluster, QWidget* parent);

    SavedCluster cluster() const;

private:
    QLineEdit* where_;
    QLineEdit* name_;
    QComboBox* mode_;
    QComboBox* colour_;
};

}  // namespace foreshard::ui
