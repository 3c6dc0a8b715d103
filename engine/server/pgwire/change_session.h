#pragma once
// ChangeSession is one connection's access to the catalog of a cluster. As a ViewStore, it has the
// deployed job's views and the catalog's relations, with the connection's own changes.
#include "engine/server/pgwire/row_input.h"
#include "engine/server/pgwire/selects.h"

namespace foreshard::pg {

// Borrows from the connection, for one statement.
struct ChangeContext {
    Selects& selects;
    QueryMemory& memory;
    const Settings& settings;
    const MayWait& mayWait;
    bool isInTransaction = false;  // after BEGIN
    std::function<void(const std::string&)> notice = {};
};

class ChangeSession : public ViewStore {
public:
    // The pointer stays the same until the catalog changes.
    virtual Result<SharedCatalog> catalog(const MayWait& mayWait) = 0;
    // SHOW JOBS, SHOW OBJECTS or SHOW CREATE.
    virtual Status show(const Tokens& statement, const ChangeContext& context, Cursor& rows) = 0;
    // Those of the views that were read since the last call.
    virtual std::vector<std::string> takeNotices() = 0;
    // A query in which the statement's parameters have the same types.
    virtual Result<Tokens> queryOf(const Tokens& statement, const ChangeContext& context) = 0;
    // Those that the input fills.
    virtual Result<sql::Fields> columnsOf(const RowInput& input, const ChangeContext& context) = 0;

    // These two add to the transaction, and return the command's tag and the number of rows.
    virtual Result<std::string> change(const Tokens& statement, const ChangeContext& context) = 0;
    virtual Result<std::uint64_t> push(const RowInput& input, BytesView data,
                                       const ChangeContext& context) = 0;
    // A place in the transaction; 0 is its beginning.
    virtual std::size_t mark() const = 0;
    virtual void rollBack(std::size_t mark) = 0;
    // Until this call, all pushed tables are read as of the moment of the first read.
    virtual void releaseMoment() = 0;
    // Call rollBack(0) afterwards. kStale: another session was faster, and nothing has changed.
    virtual Status commit(const MayWait& mayWait) = 0;
};

// Any thread.
class CatalogAccess {
public:
    virtual ~CatalogAccess() = default;
    // `deployed` and `memory` outlive the session. The name is empty for a read-only login.
    virtual std::unique_ptr<ChangeSession> openSession(ViewStore& deployed, QueryMemory& memory,
                                                       const std::string& operatorName) = 0;
};

}  // namespace foreshard::pg
