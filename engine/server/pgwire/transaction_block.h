#pragma once
// TransactionBlock runs a connection's statements of transactions, and SET, by PostgreSQL's rules.
// Outside BEGIN and COMMIT, statements form an implicit transaction, which the protocol ends.
#include "engine/query/sql/syntax.h"
#include "engine/server/pgwire/changes.h"
#include "engine/server/pgwire/session_settings.h"

namespace foreshard::pg {

class TransactionBlock {
public:
    // The status in ReadyForQuery.
    enum class State : char {
        kIdle = 'I',
        kOpen = 'T',
        kFailed = 'E'
    };

    // Borrows all. `onEnd` is called at the end of each transaction.
    TransactionBlock(SessionSettings& settings, Changes& changes, TableReader& tables,
                     std::function<void()> onEnd)
        : settings_(settings), changes_(changes), tables_(tables), onEnd_(std::move(onEnd))
    {
    }

    State state() const { return state_; }
    static bool handles(const Tokens& statement);
    // Returns the command's tag.
    Result<std::string> run(const Tokens& statement, const ChangeContext& context);
    // SET or RESET.
    Status set(const Tokens& statement);

    // Commits an implicit transaction.
    Status endImplicit(const ChangeContext& context);
    // Rolls an implicit transaction back, and lets any other one fail.
    void noteError();

private:
    using Syntax = sql::planner::Syntax;
    struct Savepoint {
        std::string name;
        std::size_t mark = 0;
        SessionSettings::Saved settings;
    };

    Status begin(const Syntax& statement, const ChangeContext& context);
    Result<std::string> finish(bool commits, bool chains, const ChangeContext& context);
    void end(bool isCommitted);
    Status addSavepoint(const std::string& name);
    Status leaveSavepoint(const std::string& name, bool rollsBack);
    // `prefix` is "default_" for those of the session.
    Status setModes(const Syntax& options, const std::string& prefix = {});
    Status assign(const std::string& name, const std::optional<std::string>& value, bool isLocal);

    SessionSettings& settings_;
    Changes& changes_;
    TableReader& tables_;
    std::function<void()> onEnd_;
    State state_ = State::kIdle;
    std::vector<Savepoint> savepoints_;
};

}  // namespace foreshard::pg
