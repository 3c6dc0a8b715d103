#pragma once
// The address of a source or sink, split into the fields of a form. It does not validate. Pure.
#include "engine/common/model/connectors/registry.h"

#include <QString>

#include <vector>

namespace foreshard::ui {

struct ConnectorKind {
    QString title;
    QString scheme;  // "file" stands for every file format of a source; empty: no sink
    QString placeHint = {};
    QString targetTitle = {};    // empty: the kind has no table, topic or subject
    QString optionsHint = {};    // empty: it has no options
    QString userParameter = {};  // empty: it has no login
    QString passwordParameter = {};
    bool onDisk = false;
    bool hasTable = false;  // the target is the parameter `table`, not the end of the path
    QString tokenParameter = {};
    ClientSettings loginDefaults = {};
};
// The last one takes any text as it is.
std::vector<ConnectorKind> connectorKinds(ConnectorRole role);

struct ConnectorAddress {
    int kind = 0;         // index into connectorKinds()
    QString name = {};    // of one of several sources
    QString format = {};  // of a file source; empty: not known yet
    QString place = {};
    QString target = {};
    QString options = {};
    QString user = {};
    QString password = {};
    friend bool operator==(const ConnectorAddress&, const ConnectorAddress&) = default;
};

ConnectorAddress splitAddress(ConnectorRole role, QString uri);
// Empty if there is no source yet, or no sink.
QString joinAddress(ConnectorRole role, const ConnectorAddress& address);

}  // namespace foreshard::ui
