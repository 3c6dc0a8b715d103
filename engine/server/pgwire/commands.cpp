#include "engine/server/pgwire/commands.h"

#include "engine/common/base/letter_case.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/catalog/system_tables.h"

namespace foreshard::pg {
namespace {

using sql::planner::refusedAt;

constexpr std::size_t kPreparedBytesMax = 16U << 20U;
constexpr std::size_t kPortalsMax = 32;
// A subscriber may fall behind by this fraction of the query memory.
constexpr std::size_t kLagShare = 8;

const Token& lastWord(const Tokens& words) { return tokenAt(words, words.size() - 2); }

std::string joinedWords(const Tokens& words, std::size_t first, std::size_t end = SIZE_MAX)
{
    std::string text;
    for (const Token& word : statementOf(words, first, end))
        text.append(word.text).append(word.is(",") ? " " : "");
    return text;
}

// Without an enclosing DECLARE, EXPLAIN or COPY.
Tokens queryWithin(const Tokens& words)
{
    if (words[0].is("declare")) return statementOf(words, findWord(words, 0, {"for"}) + 1);
    if (words[0].is("copy")) return statementOf(words, 1, findWord(words, 0, {"to"}));
    return statementOf(words, words[0].is("explain") ? 1 : 0);
}

Error refusalOf(const Token& verb)
{
    if (!isAnyOf(verb, {"analyze", "analyse", "call", "checkpoint", "cluster", "do", "execute",
                        "import", "listen", "load", "lock", "move", "notify", "prepare", "reassign",
                        "reindex", "security", "vacuum"}))
        return sql::withState(
            sql::SqlState::kSyntaxError,
            sql::planner::invalidAt(verb.at, "syntax error at '" + verb.text + "'")
                .withAdvice("begin with SELECT, SUBSCRIBE, COPY, EXPLAIN, SET or SHOW"));
    return refusedAt(verb.at, "the statement " + upperCase(verb.text),
                     "use SELECT, SUBSCRIBE, COPY, EXPLAIN, SET or SHOW");
}

}  // namespace

Commands::Commands(Context context, const Settings& settings)
    : context_(std::move(context)),
      settings_(settings),
      catalog_(context_.store, context_.changes),
      tables_(context_.store, settings_.current(), context_.memory, context_.mayContinue),
      selects_({context_.store, catalog_, settings_.current(), tables_, context_.mayContinue,
                context_.memory.bytesMax / kLagShare,
                [this](const Tokens& words) { return block_.set(words); }}),
      changes_(context_.changes, context_.isOperator, tables_),
      block_(settings_, changes_, tables_, [this] {
          std::erase_if(portals_, [](const auto& entry) { return !entry.second->isHeld; });
      })
{
}

bool Commands::returnsRows(const Tokens& statement)
{
    return Selects::handles(statement) || isAnyOf(statement[0], {"show", "fetch"});
}

Status Commands::run(Portal& portal, bool withRows)
{
    if (portal.tokens.size() == 1) return {};
    if (transaction() == TransactionBlock::State::kFailed
        && !isAnyOf(portal.tokens[0], {"rollback", "abort", "commit", "end"}))
        return Error{Errc::kStale, "the transaction is aborted: a statement failed: send ROLLBACK"};
    if (portal.hasRun) return {};
    if (!Changes::handles(portal.tokens) && withRows) changes_.noteOtherStatement();
    Status status = dispatch(portal, withRows);
    endStatement();
    if (!status.ok()) return status;
    portal.hasRun = true;
    portal.notices.append_range(tables_.takeNotices());
    if (changes_.session() != nullptr)
        std::ranges::move(changes_.session()->takeNotices(), std::back_inserter(portal.notices));
    return {};
}

Status Commands::dispatch(Portal& portal, bool withRows)
{
    const Tokens& words = portal.tokens;
    const Token& verb = words[0];
    portal.tag = "SELECT ";
    if (Selects::handles(words)) return selects_.open(words, portal.rows, withRows);
    portal.tag = upperCase(verb.text) + (isAnyOf(verb, {"declare", "close"}) ? " CURSOR" : "");
    if (TransactionBlock::handles(words)) {
        FS_TRY(portal.tag, block_.run(words, changeContext(&portal)));
        return {};
    }
    if (verb.is("unlisten")) return {};
    if (Changes::handles(words)) {
        FS_TRY(portal.tag, changes_.run(words, portal.isLast, changeContext(&portal)));
        return {};
    }
    if (changes_.shows(words)) return changes_.session()->show(words, changeContext(), portal.rows);
    if (isAnyOf(verb, {"set", "reset"})) return block_.set(words);
    if (verb.is("show")) return show(portal);
    if (verb.is("declare")) return declare(words);
    if (verb.is("fetch")) return fetch(portal, withRows);
    if (verb.is("copy")) return copy(portal);
    if (verb.is("lock")) return selects_.lock(words);
    if (!isAnyOf(verb, {"close", "deallocate", "discard"})) return refusalOf(verb);
    return discard(portal);
}

void Commands::endStatement() const
{
    if (changes_.session() != nullptr && !settings().readsRepeatably())
        changes_.session()->releaseMoment();
}

ChangeContext Commands::changeContext(Portal* portal)
{
    const auto notice = [portal](const std::string& text) {
        if (portal != nullptr) portal->notices.push_back(text);
    };
    return {selects_,
            context_.memory,
            settings(),
            context_.mayContinue,
            transaction() != TransactionBlock::State::kIdle,
            notice};
}

Result<std::uint64_t> Commands::push(const RowInput& input, BytesView data, bool isLast)
{
    Result<std::uint64_t> rows = changes_.push(input, data, isLast, changeContext());
    endStatement();
    return rows;
}

Status Commands::show(Portal& portal) const
{
    std::string name = lowerCase(joinedWords(portal.tokens, 1));
    if (mentions(portal.tokens, "isolation")) name = "transaction_isolation";
    const sql::DataType text{sql::TypeKind::kText};
    sql::Fields columns = {{name, text}};
    if (name == "all") columns = {{"name", text}, {"setting", text}};
    TextRows rows;
    for (const auto& [setting, value] : settings().values()) {
        if (name == "all")
            rows.push_back({setting, value});
        else if (name == setting)
            rows.push_back({value});
    }
    if (!rows.empty()) return portal.rows.setRows(columns, pagesOfTexts(columns, rows));
    return sql::withState(
        sql::SqlState::kUndefinedObject,
        sql::planner::invalidAt(portal.tokens[1].at,
                                "unknown setting '" + name + "': list them with SHOW ALL"));
}

Status Commands::declare(const Tokens& words)
{
    const std::size_t query = findWord(words, 0, {"for"}) + 1;
    const Tokens options = statementOf(words, 2, query);
    const auto portal = std::make_shared<Portal>(context_.memory, statementOf(words, query));
    if (!Selects::handles(portal->tokens) || mentions(options, "binary"))
        return refusedAt(words[0].at, "this cursor", "write DECLARE name CURSOR FOR SELECT ...");
    portal->isHeld = mentions(options, "with");
    FS_TRY_STATUS(run(*portal));
    return addPortal(objectName(words[1]), portal);
}

Status Commands::fetch(Portal& portal, bool withRows) const
{
    std::int64_t left = 1;
    for (std::size_t i = 1; i + 2 < portal.tokens.size(); ++i) {
        const Token& word = portal.tokens[i];
        if (isAnyOf(word, {"forward", "next", "from", "in"})) continue;
        left = word.is("all") ? INT64_MAX
                              : sql::parseCell(word.text, {sql::TypeKind::kBigint}).value_or(-1);
        if (left < 0) return refusedAt(word.at, "this direction", "use FETCH FORWARD");
    }
    FS_TRY(const auto source, portalNamed(objectName(lastWord(portal.tokens))));
    if (withRows) FS_TRY_STATUS(source->rows.awaitRows(context_.mayIdle));
    sql::PageWriter rows;
    for (; withRows && left > 0; --left) {
        const std::optional<BytesView> row = source->rows.next();
        if (!row) break;
        rows.add(sql::CountedRow{0, *row});
    }
    portal.tag = "FETCH ";
    return portal.rows.setRows(source->rows.columns(), rows.take());
}

Status Commands::copy(Portal& portal)
{
    const Tokens& words = portal.tokens;
    if (!words[findWord(words, 0, {"to"})].is("to")) {
        FS_TRY_STATUS(changes_.checkAllowed(words[0].text, settings()));
        FS_TRY(portal.input, readCopyFromStatement(words));
        FS_TRY(sql::Fields columns, changes_.session()->columnsOf(*portal.input, changeContext()));
        return portal.rows.setRows(std::move(columns), {});
    }
    FS_TRY(const CopyStatement statement, readCopyStatement(words));
    portal.copy = statement.format;
    portal.isBinary = {statement.format.isBinary};
    portal.tag = "COPY ";
    return selects_.open(statement.query, portal.rows, true);
}

Status Commands::discard(Portal& portal)
{
    const Token& verb = portal.tokens[0];
    if (!lastWord(portal.tokens).is("all")) {
        if (!verb.is("discard")) close(verb.is("close"), objectName(lastWord(portal.tokens)));
        return {};
    }
    portal.tag += " ALL";
    if (verb.is("discard") && transaction() != TransactionBlock::State::kIdle)
        return sql::withState(
            sql::SqlState::kActiveTransaction,
            Error{Errc::kInvalid, "DISCARD ALL cannot run inside a transaction block"}.withAdvice(
                "send COMMIT or ROLLBACK first"));
    if (verb.is("discard")) FS_TRY_STATUS(settings_.resetAll());
    if (!verb.is("deallocate")) portals_.clear();
    if (verb.is("close")) return {};
    statements_.clear();
    statementBytes_ = 0;
    return {};
}

Status Commands::addStatement(const std::string& name, Prepared statement)
{
    const Tokens& words = statement.tokens;
    FS_TRY_STATUS(addParameters(words, statement.parameters));
    if (!std::ranges::all_of(statement.parameters, &Parameter::isDeclared)) {
        const bool isChange = Changes::handles(words) && changes_.checkAllowed({}, settings()).ok();
        FS_TRY(const Tokens query,
               isChange ? changes_.session()->queryOf(words, changeContext()) : queryWithin(words));
        FS_TRY_STATUS(selects_.inferParameters(query, statement.parameters));
    }
    close(false, name);
    statement.bytes = sizeof(Prepared) + name.size() + 3 * statement.text.size()
                      + sizeof(Token) * (statement.tokens.size() + statement.parameters.size());
    if (!name.empty() && statementBytes_ + statement.bytes > kPreparedBytesMax)
        return Error{Errc::kBusy, "the connection has too many prepared statements: close some"};
    statementBytes_ += statement.bytes;
    statements_[name] = std::make_shared<Prepared>(std::move(statement));
    return {};
}

Status Commands::addPortal(const std::string& name, std::shared_ptr<Portal> portal)
{
    if (!name.empty() && portals_.size() >= kPortalsMax)
        return Error{Errc::kBusy, "the connection has too many open cursors: close some"};
    portals_[name] = std::move(portal);
    return {};
}

Result<std::shared_ptr<Prepared>> Commands::statementNamed(const std::string& name) const
{
    if (const auto found = statements_.find(name); found != statements_.end()) return found->second;
    return Error{Errc::kNotFound, "there is no statement \"" + name + "\": prepare it again"};
}

Result<std::shared_ptr<Portal>> Commands::portalNamed(const std::string& name) const
{
    if (const auto found = portals_.find(name); found != portals_.end()) return found->second;
    return Error{Errc::kGap, "there is no cursor \"" + name + "\": declare it in a transaction"};
}

void Commands::close(bool isPortal, const std::string& name)
{
    if (isPortal)
        portals_.erase(name);
    else if (const auto closed = statements_.extract(name))
        statementBytes_ -= closed.mapped()->bytes;
}

}  // namespace foreshard::pg
