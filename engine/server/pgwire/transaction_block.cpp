#include "engine/server/pgwire/transaction_block.h"

#include "engine/query/pipeline/sql_state.h"
#include "engine/query/sql/session_syntax.h"

namespace foreshard::pg {
namespace {

using sql::planner::refusedAt;

constexpr std::size_t kSavepointsMax = 10'000;
constexpr std::size_t kSavedSettingsMax = 100;

Error outsideBlock(const std::string& statement)
{
    return sql::withState(
        sql::SqlState::kNoActiveTransaction,
        Error{Errc::kInvalid, statement + " can only be used in transaction blocks"}.withAdvice(
            "send BEGIN first"));
}

// Nothing unless the node is a constant.
std::optional<std::string> constantText(const sql::planner::Syntax& node)
{
    if (node.type != "A_Const" || node.items.empty()) return std::nullopt;
    const std::string& text = node.items.front().text;
    return node.has("ival") && text == "-0" ? "0" : text;
}

Result<std::string> valueOfSet(const std::string& name, const sql::planner::Syntax& arguments,
                               const Tokens& statement)
{
    std::vector<std::string> values;
    for (const sql::planner::Syntax& argument : arguments.items) {
        std::optional<std::string> text = constantText(argument);
        if (!text) return refusedAt(argument.at, "this value", "write a string or a number");
        // The parser has folded a name without quotes.
        const Token& last = tokenAt(statement, statement.size() - 2);
        if (name == "timezone" && last.is(*text)) text = last.text;
        values.push_back(name == "search_path" ? quotedName(*text) : *text);
    }
    return sql::planner::listText(values);
}

}  // namespace

bool TransactionBlock::handles(const Tokens& statement)
{
    return isAnyOf(statement[0], {"begin", "start", "commit", "end", "rollback", "abort",
                                  "savepoint", "release"});
}

Result<std::string> TransactionBlock::run(const Tokens& statement, const ChangeContext& context)
{
    FS_TRY(const Syntax parsed, sql::planner::parseSessionStatement(statement));
    const std::string& kind = parsed["kind"].text;
    const std::string& savepoint = parsed["savepoint_name"].text;
    if (kind == "TRANS_STMT_COMMIT" || kind == "TRANS_STMT_ROLLBACK")
        return finish(kind == "TRANS_STMT_COMMIT", parsed.has("chain"), context);
    if (kind == "TRANS_STMT_BEGIN" || kind == "TRANS_STMT_START") {
        FS_TRY_STATUS(begin(parsed, context));
        return std::string(kind == "TRANS_STMT_BEGIN" ? "BEGIN" : "START TRANSACTION");
    }
    if (savepoint.empty())
        return refusedAt(statement[0].at, "a prepared transaction", "use COMMIT or ROLLBACK");
    std::string tag = upperCase(statement[0].text);
    if (state_ == State::kIdle) return outsideBlock(tag == "ROLLBACK" ? "ROLLBACK TO" : tag);
    FS_TRY_STATUS(kind == "TRANS_STMT_SAVEPOINT"
                      ? addSavepoint(savepoint)
                      : leaveSavepoint(savepoint, kind == "TRANS_STMT_ROLLBACK_TO"));
    return tag;
}

// The changes of earlier statements in the same message become part of the transaction.
Status TransactionBlock::begin(const Syntax& statement, const ChangeContext& context)
{
    if (state_ == State::kIdle)
        tables_.endTransaction();
    else
        context.notice("there is already a transaction in progress");
    FS_TRY_STATUS(setModes(statement["options"]));
    state_ = State::kOpen;
    return {};
}

Result<std::string> TransactionBlock::finish(bool commits, bool chains,
                                             const ChangeContext& context)
{
    if (state_ == State::kIdle && chains) return outsideBlock("AND CHAIN");
    if (state_ == State::kIdle) context.notice("there is no transaction in progress");
    commits = commits && state_ != State::kFailed;
    Settings::Values modes;
    for (const char* const mode : {"transaction_isolation", "transaction_read_only"})
        if (chains) modes[mode] = settings_.current().values().at(mode);
    const Status committed = commits ? changes_.commit(context) : Status{};
    end(commits && committed.ok());
    if (!committed.ok()) return committed.error();
    for (const auto& [mode, value] : modes)
        FS_TRY_STATUS(assign(mode, value, false));
    if (chains) state_ = State::kOpen;
    return std::string(commits ? "COMMIT" : "ROLLBACK");
}

void TransactionBlock::end(bool isCommitted)
{
    state_ = State::kIdle;
    savepoints_.clear();
    changes_.endTransaction();
    settings_.endTransaction(isCommitted);
    onEnd_();
}

Status TransactionBlock::endImplicit(const ChangeContext& context)
{
    if (state_ != State::kIdle) return {};
    Status committed = changes_.commit(context);
    end(committed.ok());
    return committed;
}

void TransactionBlock::noteError()
{
    if (state_ == State::kIdle)
        end(false);
    else
        state_ = State::kFailed;
}

Status TransactionBlock::addSavepoint(const std::string& name)
{
    const SessionSettings::Saved settings = settings_.save();
    std::size_t copies = 0;
    if (!savepoints_.empty() && savepoints_.back().settings != settings)
        for (std::size_t i = 1; i < savepoints_.size(); ++i)
            copies += savepoints_[i].settings != savepoints_[i - 1].settings ? 1U : 0U;
    if (savepoints_.size() == kSavepointsMax || copies >= kSavedSettingsMax)
        return Error{Errc::kBusy, "the transaction has too many savepoints: release some"};
    savepoints_.push_back({name, changes_.mark(), settings});
    return {};
}

Status TransactionBlock::leaveSavepoint(const std::string& name, bool rollsBack)
{
    const auto found =
        std::ranges::find(savepoints_.rbegin(), savepoints_.rend(), name, &Savepoint::name);
    if (found == savepoints_.rend())
        return sql::withState(
            sql::SqlState::kUndefinedSavepoint,
            Error{Errc::kInvalid, "there is no savepoint \"" + name + "\": correct the name"});
    if (rollsBack) {
        changes_.rollBack(found->mark);
        settings_.restore(found->settings);
        state_ = State::kOpen;
    }
    savepoints_.erase(found.base() - (rollsBack ? 0 : 1), savepoints_.end());
    return {};
}

Status TransactionBlock::setModes(const Syntax& options, const std::string& prefix)
{
    for (const Syntax& option : options.items) {
        const std::string& name = option["defname"].text;
        const std::string value = constantText(option["arg"]).value_or("");
        if (name == "transaction_isolation") FS_TRY_STATUS(assign(prefix + name, value, false));
        // Other logins than an operator's only ever read.
        if (name == "transaction_read_only" && settings_.current().mayWrite())
            FS_TRY_STATUS(assign(prefix + name, value == "1" ? "on" : "off", false));
    }
    return {};
}

Status TransactionBlock::assign(const std::string& name, const std::optional<std::string>& value,
                                bool isLocal)
{
    const bool wasRepeatable = settings_.current().readsRepeatably();
    FS_TRY_STATUS(settings_.set(name, value, isLocal));
    if (!tables_.hasRead() || settings_.current().readsRepeatably() == wasRepeatable) return {};
    return Error{Errc::kUnsupported,
                 "the isolation level cannot change: the transaction has read rows: set the "
                 "level before the first query"};
}

Status TransactionBlock::set(const Tokens& statement)
{
    FS_TRY(const Syntax parsed, sql::planner::parseSessionStatement(statement));
    const std::string& kind = parsed["kind"].text;
    const std::string name = lowerCase(parsed["name"].text);
    const bool isLocal = parsed.has("is_local");
    if (kind == "VAR_RESET_ALL") return settings_.resetAll();
    if (kind == "VAR_RESET" || kind == "VAR_SET_DEFAULT") return assign(name, {}, isLocal);
    if (kind == "VAR_SET_MULTI" && name == "transaction") return setModes(parsed["args"]);
    if (kind == "VAR_SET_MULTI" && name == "session characteristics")
        return setModes(parsed["args"], "default_");
    if (kind != "VAR_SET_VALUE")
        return refusedAt(statement[0].at, "this form of SET", "write SET name = value");
    FS_TRY(const std::string value, valueOfSet(name, parsed["args"], statement));
    if (name == "role" && value != "none")
        return refusedAt(statement[0].at, "SET ROLE", "log in as that user");
    return assign(name, value, isLocal);
}

}  // namespace foreshard::pg
