#pragma once
// The state of one connection, and the statements that change it. Knows nothing of messages.
#include "engine/server/pgwire/changes.h"
#include "engine/server/pgwire/copy_format.h"
#include "engine/server/pgwire/parameters.h"
#include "engine/server/pgwire/selects.h"
#include "engine/server/pgwire/transaction_block.h"

namespace foreshard::pg {

struct Prepared {
    SharedBytes text = {};
    Tokens tokens = {};
    Parameters parameters = {};
    std::vector<std::int64_t> describedTypes = {};
    std::size_t bytes = 0;
};

// A statement with its parameters' values, or a cursor of DECLARE.
struct Portal {
    Portal(QueryMemory& memory, Tokens statement) : tokens(std::move(statement)), rows(memory) {}

    Tokens tokens;
    std::shared_ptr<Prepared> origin;  // null for a simple query
    std::vector<bool> isBinary;        // none, one for all columns, or one for each
    Cursor rows;
    bool hasRun = false;
    bool isLast = false;  // no statement follows in its implicit transaction
    bool isHeld = false;  // beyond its transaction
    std::optional<CopyFormat> copy;
    std::optional<RowInput> input;  // of COPY FROM, whose columns `rows` has
    std::vector<std::string> notices;
    std::string tag;  // the number of rows follows a final space
};

class Commands {
public:
    struct Context {
        ViewStore& store;
        QueryMemory& memory;
        MayWait mayContinue;
        MayWait mayIdle;                   // the same without the timeout
        ChangeSession* changes = nullptr;  // the same object as `store`; null without a catalog
        bool isOperator = false;
    };

    Commands(Context context, const Settings& settings);

    static bool returnsRows(const Tokens& statement);
    // Runs the statement, unless it has run. Without `withRows`, only finds its columns.
    Status run(Portal& portal, bool withRows = true);
    // Stores the rows of COPY FROM or of an HTTP request, and returns their number. `isLast` is as
    // in Portal.
    Result<std::uint64_t> push(const RowInput& input, BytesView data, bool isLast = true);
    void noteError() { block_.noteError(); }
    // Commits the statements so far and closes their portals, unless BEGIN has opened a block.
    Status endImplicitTransaction() { return block_.endImplicit(changeContext()); }

    // Also infers the types of its parameters.
    Status addStatement(const std::string& name, Prepared statement);
    Status addPortal(const std::string& name, std::shared_ptr<Portal> portal);
    Result<std::shared_ptr<Prepared>> statementNamed(const std::string& name) const;
    Result<std::shared_ptr<Portal>> portalNamed(const std::string& name) const;
    void close(bool isPortal, const std::string& name);

    const Settings& settings() const { return settings_.current(); }
    std::uint64_t settingsVersion() const { return settings_.version(); }
    TransactionBlock::State transaction() const { return block_.state(); }

private:
    Status dispatch(Portal& portal, bool withRows);
    ChangeContext changeContext(Portal* portal = nullptr);
    void endStatement() const;
    Status show(Portal& portal) const;
    Status declare(const Tokens& words);
    Status fetch(Portal& portal, bool withRows) const;
    Status copy(Portal& portal);
    Status discard(Portal& portal);

    Context context_;
    SessionSettings settings_;
    CatalogSource catalog_;
    TableReader tables_;
    Selects selects_;
    Changes changes_;
    TransactionBlock block_;
    std::map<std::string, std::shared_ptr<Prepared>> statements_;
    std::size_t statementBytes_ = 0;
    std::map<std::string, std::shared_ptr<Portal>> portals_;
};

}  // namespace foreshard::pg
