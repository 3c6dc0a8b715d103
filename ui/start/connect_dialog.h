#pragma once
// Asks for an invitation, or for an address and its keys, and tests the connection.
#include "ui/bridge/insight.h"
#include "ui/bridge/saved_clusters.h"

#include <QDialog>

class QComboBox;
class QLabel;
class QLineEdit;

namespace foreshard::ui {

struct ConnectRequest {
    SavedCluster cluster;
    std::string invitation = {};  // a secret; if set, it replaces the address and the keys
};

struct ConnectHost {
    // The work returns a sentence about what has responded, and stores nothing.
    std::function<Work<QString>(const ConnectRequest&)> test;
    // Saves and opens the connection.
    std::function<Status(const ConnectRequest&)> open;
};

class ConnectDialog final : public QDialog {
    Q_OBJECT

public:
    ConnectDialog(ConnectHost host, const SavedCluster& cluster, QWidget* parent);

private:
    QLayout* buildForm();
    ConnectRequest request() const;
    void followInput();
    void test();

    ConnectHost host_;
    QLineEdit* invitation_;
    QLineEdit* where_;
    QLineEdit* keys_;
    QPushButton* browse_;
    QLineEdit* name_;
    QComboBox* mode_;
    QComboBox* colour_;
    QLabel* outcome_;
    QPushButton* test_;
    QPushButton* connect_;
    int edits_ = 0;  // a test's result applies only to the input that it was given
};

}  // namespace foreshard::ui
