#pragma once
// Changes runs the statements of one connection that change a cluster's catalog or rows. It checks
// the login, and repeats an implicit transaction that has lost a race.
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

    // Both return as those of ChangeSession. `isLast`: the statement ends an implicit transaction.
    // If it is the only change, it commits at once.
    Result<std::string> run(const Tokens& statement, bool isLast, const ChangeContext& context);
    Result<std::uint64_t> push(const RowInput& input, BytesView data, bool isLast,
                               const ChangeContext& context);
    // Any other statement may depend on the changes so far, which then cannot be repeated.
    void noteOtherStatement() { isRepeatable_ = isRepeatable_ && mark() == 0; }

    std::size_t mark() const { return session_ == nullptr ? 0 : session_->mark(); }
    void rollBack(std::size_t mark);
    // Call endTransaction() afterwards.
    Status commit(const ChangeContext& context);
    void endTransaction();

private:
    struct Answered {
        Tokens statement;
        std::string tag;
    };

    Status runAlone(const std::function<Status()>& change, const ChangeContext& context);
    // False: a statement has another result than the client was given.
    Result<bool> repeatBatch(const ChangeContext& context);

    ChangeSession* session_;
    bool isOperator_;
    TableReader& tables_;
    std::vector<Answered> batch_;  // the changes of an implicit transaction
    std::size_t batchBytes_ = 0;
    bool isRepeatable_ = true;  // batch_ has all changes, and nothing came between them
};

}  // namespace foreshard::pg
