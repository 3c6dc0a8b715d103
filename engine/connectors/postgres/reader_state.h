#pragma once
// What the reader of a database keeps from one connection to the next.
#include "engine/connectors/postgres/change_reader.h"

#include <algorithm>
#include <set>

namespace foreshard::cdc {

struct ReaderState : ReaderSetup {
    const PostgresSettings& server() const { return tables.front().server; }
    const std::string& publication() const
    {
        return options.publication.empty() ? position.slot : options.publication;
    }
    bool needsCopy() const { return std::ranges::count(position.copies, 0U, &TableCopy::lsn) > 0; }

    ChangeQueue& queue;
    SourceSight sight = {{{"slot", 0, 0, "connecting"}}, "bytes", ""};
    std::optional<Lsn> end = {};          // with finishAtEnd
    std::set<std::string> warnings = {};  // about the tables, as last logged
    bool hasLoggedIn = false;
    bool isStarting = false;  // the job's durable position has no snapshot, so it needs no slot
    int retriesLeft = 0;      // after a refusal of the tables
};

}  // namespace foreshard::cdc
