#pragma once
// The sources or sinks that a job names by address, each with its connection test.
#include "ui/bridge/insight.h"
#include "ui/workbench/connector_row.h"

namespace foreshard::ui {

class ConnectorList final : public QWidget {
    Q_OBJECT

public:
    using Test = std::function<Work<bool>(const std::string& uri)>;
    ConnectorList(ConnectorRole role, Test test, QWidget* parent);

    void setUris(const std::vector<std::string>& uris);
    std::vector<std::string> uris() const;

Q_SIGNALS:
    void changed();

private:
    void addRow(const std::string& uri);
    void test(ConnectorRow& row);

    ConnectorRole role_;
    Test test_;
};

}  // namespace foreshard::ui
