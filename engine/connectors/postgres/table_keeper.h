#pragma once
// TableKeeper looks after a job's tables during one connection: it describes, publishes and copies
// them.
#include "engine/connectors/postgres/change_decoder.h"
#include "engine/connectors/postgres/reader_state.h"
#include "engine/connectors/postgres/table_queries.h"

namespace foreshard::cdc {

class TableKeeper {
public:
    TableKeeper(ReaderState& state, Session& catalog)
        : state_(state), catalog_(catalog), tables_(state.tables.size())
    {
    }

    // The elements keep their addresses.
    const std::vector<DatabaseTable>& all() const { return tables_; }

    // Like survey(), but only logs that a table must be copied.
    Status open();
    // Reads the catalog again. kStale: a table's copy was reset; kInvalid: it cannot be read.
    Status survey();
    Status publish();
    // Gives the decoder the rows of all tables without a copy, from the snapshot of `session`.
    Status copy(Session& session, Lsn lsn, ChangeDecoder& decoder,
                const std::function<void(const std::string&)>& report);

private:
    TableLookup lookupOf(std::size_t table) const;
    Status describe();
    void warn();
    Result<DatabaseTable> describeOne(Session& session, std::size_t table);
    Status checkUnaltered(std::size_t table);
    Status select(Session& session, std::size_t table, const char* limit,
                  const std::function<Status(const Tuple&)>& take);

    ReaderState& state_;
    Session& catalog_;
    std::vector<TableCopy>& copies_ = state_.position.copies;
    std::vector<DatabaseTable> tables_;
    bool ownsPublication_ = false;
};

}  // namespace foreshard::cdc
