#pragma once
// Changes runs the statements of one connection that change a cluster's catalog or rows. It checks
// the login, and commits at once outside a transaction.
#include "engine/server/pgwire/change_session.h"

namespace foreshard::pg {

class Changes {
public:
    // `session` is null without a catalog. Borrows all.
    Changes(ChangeSession* session, bool isOperator, TableReader& tables)
        : session_(session), isOperator_(isOperator), tables_(tables)
    {
    }

    static bool handles(const Tokens& statement);
    // Whether it is a SHOW statement of the catalog.
    bool shows(const Tokens& statement) const;
    ChangeSession* session() const { return session_; }
    // kReadOnly, with the reason.
    Status checkAllowed(const std::string& verb, const Settings& settings) const;

    // Both return as those of ChangeSession.
    Result<std::string> run(const Tokens& statement, const ChangeContext& context);
    Result<std::uint64_t> push(const RowInput& input, BytesView data, const ChangeContext& context);

    // SAVEPOINT, RELEASE or ROLLBACK TO.
    Status useSavepoint(const Tokens& statement);
    Status endTransaction(bool commits, const MayWait& mayWait);

private:
    Status runAlone(const std::function<Status()>& change, const ChangeContext& context);

    ChangeSession* session_;
    bool isOperator_;
    TableReader& tables_;
    std::vector<std::pair<std::string, std::size_t>> savepoints_;
};

}  // namespace foreshard::pg
