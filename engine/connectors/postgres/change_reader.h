#pragma once
// Reads the tables of one database: prepares the publication and the slot, copies the tables that
// need it, follows the stream, and reconnects. docs/internals/postgres-source.md has the design.
#include "engine/connectors/postgres/change_queue.h"
#include "engine/connectors/postgres/table_address.h"

namespace foreshard::cdc {

struct ReaderSetup {
    std::vector<TableAddress> tables = {};  // the first one has the login
    StreamOptions options = {};
    StreamPosition position = {};
    bool finishAtEnd = false;
    bool runsAlone = false;  // see SourceDoors
};

// Blocks until the queue is closed, or has been given an error that no retry would cure.
void readChanges(ReaderSetup setup, ChangeQueue& queue);

}  // namespace foreshard::cdc
