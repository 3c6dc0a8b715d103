#include "engine/server/pgwire/changes.h"

#include "engine/common/base/letter_case.h"
#include "engine/query/pipeline/sql_state.h"

namespace foreshard::pg {

bool Changes::handles(const Tokens& statement)
{
    return isAnyOf(statement[0], {"insert", "update", "delete", "merge", "truncate", "create",
                                  "alter", "drop", "grant", "revoke", "refresh", "comment"});
}

bool Changes::shows(const Tokens& statement) const
{
    return session_ != nullptr && statement[0].is("show")
           && isAnyOf(statement[1], {"jobs", "objects", "create", "versions"});
}

Status Changes::checkAllowed(const std::string& verb, const Settings& settings) const
{
    const Error refused{Errc::kReadOnly, "cannot execute " + upperCase(verb)};
    if (session_ == nullptr)
        return refused.withSuffix(": the server is read-only: change the job or its input");
    if (!isOperator_)
        return refused.withSuffix(": this login is read-only")
            .withAdvice("log in as a user of --pg-operators");
    if (settings.values().at("transaction_read_only") == "on")
        return refused.withSuffix(": the transaction is read-only").withAdvice("omit READ ONLY");
    return {};
}

// A statement that has lost a race runs again on the newer rows.
Status Changes::runAlone(const std::function<Status()>& change, const ChangeContext& context)
{
    if (context.isInTransaction) return change();
    while (true) {
        Status status = change();
        if (status.ok()) status = session_->commit(context.mayWait);
        session_->rollBack(0);
        tables_.endTransaction();
        if (status.ok() || status.error().code != Errc::kStale) return status;
        FS_TRY_STATUS(context.mayWait());
    }
}

Result<std::string> Changes::run(const Tokens& statement, const ChangeContext& context)
{
    FS_TRY_STATUS(checkAllowed(statement[0].text, context.settings));
    std::string tag;
    const auto change = [&]() -> Status {
        FS_TRY(tag, session_->change(statement, context));
        return {};
    };
    FS_TRY_STATUS(runAlone(change, context));
    return tag;
}

Result<std::uint64_t> Changes::push(const RowInput& input, BytesView data,
                                    const ChangeContext& context)
{
    FS_TRY_STATUS(checkAllowed("COPY", context.settings));
    std::uint64_t rows = 0;
    const auto change = [&]() -> Status {
        FS_TRY(rows, session_->push(input, data, context));
        return {};
    };
    FS_TRY_STATUS(runAlone(change, context));
    return rows;
}

Status Changes::useSavepoint(const Tokens& statement)
{
    constexpr std::size_t kSavepointsMax = 10'000;
    if (!isOperator_ || session_ == nullptr) return {};
    const std::string name = objectName(tokenAt(statement, statement.size() - 2));
    if (statement[0].is("savepoint")) {
        if (savepoints_.size() == kSavepointsMax)
            return Error{Errc::kBusy, "the transaction has too many savepoints: release some"};
        savepoints_.emplace_back(name, session_->mark());
        return {};
    }
    const auto found = std::find_if(savepoints_.rbegin(), savepoints_.rend(),
                                    [&name](const auto& one) { return one.first == name; });
    if (found == savepoints_.rend())
        return sql::withState(
            sql::SqlState::kUndefinedSavepoint,
            Error{Errc::kInvalid, "there is no savepoint \"" + name + "\": correct the name"});
    const bool releases = statement[0].is("release");
    if (!releases) session_->rollBack(found->second);
    savepoints_.erase(found.base() - (releases ? 1 : 0), savepoints_.end());
    return {};
}

Status Changes::endTransaction(bool commits, const MayWait& mayWait)
{
    savepoints_.clear();
    if (session_ == nullptr) return {};
    Status status = commits ? session_->commit(mayWait) : Status{};
    session_->rollBack(0);
    return status;
}

}  // namespace foreshard::pg
