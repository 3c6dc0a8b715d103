#pragma once
// The settings of a job on this computer that are not part of its query.
#include "ui/start/job_service.h"
#include "ui/workbench/connector_list.h"

#include <QScrollArea>

class QCheckBox;

namespace foreshard::ui {

class SettingsPanel final : public QScrollArea {
    Q_OBJECT

public:
    SettingsPanel(ConnectorList::Test testSink, QWidget* parent);

    void load(const JobDraft& job);
    // REQUIRES: `job` has the loaded settings. An empty data directory stands for the suggested
    // one.
    void applyTo(JobDraft& job) const;
    void suggestData(const std::string& folder);
    void setPlace(bool onCluster, bool active);

Q_SIGNALS:
    void changed();

private:
    QLabel* note_ = nullptr;
    QLineEdit* data_ = nullptr;
    QPushButton* browse_ = nullptr;
    QComboBox* end_ = nullptr;
    QComboBox* rate_ = nullptr;
    QCheckBox* guard_ = nullptr;
    ConnectorList* sinks_ = nullptr;
};

}  // namespace foreshard::ui
