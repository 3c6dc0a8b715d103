#include "engine/server/pgwire/changes.h"

#include "engine/common/base/letter_case.h"

namespace foreshard::pg {
namespace {

// A longer batch fails after a conflict.
constexpr std::size_t kRepeatedBytesMax = 16U << 20U;

}  // namespace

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
    while (true) {
        Status status = change();
        if (status.ok()) status = session_->commit(context.mayWait);
        endTransaction();
        if (status.ok() || status.error().code != Errc::kStale) return status;
        FS_TRY_STATUS(context.mayWait());
    }
}

Result<std::string> Changes::run(const Tokens& statement, bool isLast, const ChangeContext& context)
{
    FS_TRY_STATUS(checkAllowed(statement[0].text, context.settings));
    std::string tag;
    const auto change = [&]() -> Status {
        FS_TRY(tag, session_->change(statement, context));
        return {};
    };
    const bool isAlone = isLast && !context.isInTransaction && mark() == 0;
    FS_TRY_STATUS(isAlone ? runAlone(change, context) : change());
    if (isAlone) return tag;
    for (const Token& token : statement)
        batchBytes_ += sizeof(Token) + token.text.size() + token.sql.size();
    isRepeatable_ = isRepeatable_ && !context.isInTransaction && batchBytes_ <= kRepeatedBytesMax;
    if (isRepeatable_) batch_.push_back({statement, tag});
    return tag;
}

Result<std::uint64_t> Changes::push(const RowInput& input, BytesView data, bool isLast,
                                    const ChangeContext& context)
{
    FS_TRY_STATUS(checkAllowed("COPY", context.settings));
    std::uint64_t rows = 0;
    const auto change = [&]() -> Status {
        FS_TRY(rows, session_->push(input, data, context));
        return {};
    };
    const bool isAlone = isLast && !context.isInTransaction && mark() == 0;
    FS_TRY_STATUS(isAlone ? runAlone(change, context) : change());
    noteOtherStatement();
    return rows;
}

void Changes::rollBack(std::size_t mark)
{
    if (session_ != nullptr) session_->rollBack(mark);
}

Result<bool> Changes::repeatBatch(const ChangeContext& context)
{
    session_->rollBack(0);
    for (const Answered& one : batch_) {
        FS_TRY(const std::string tag, session_->change(one.statement, context));
        if (tag != one.tag) return false;
    }
    return true;
}

Status Changes::commit(const ChangeContext& context)
{
    if (mark() == 0) return {};
    const bool mayRepeat =
        isRepeatable_ && !context.isInTransaction && !context.settings.readsRepeatably();
    while (true) {
        Status status = session_->commit(context.mayWait);
        if (status.ok() || status.error().code != Errc::kStale || !mayRepeat) return status;
        FS_TRY_STATUS(context.mayWait());
        FS_TRY(const bool isSame, repeatBatch(context));
        if (!isSame) return status;
    }
}

void Changes::endTransaction()
{
    rollBack(0);
    if (session_ != nullptr) session_->releaseMoment();
    tables_.endTransaction();
    batch_.clear();
    batchBytes_ = 0;
    isRepeatable_ = true;
}

}  // namespace foreshard::pg
