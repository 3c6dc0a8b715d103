#include "engine/query/lookup/postgres_query.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/value_text.h"

namespace foreshard::sql {
namespace {

// The settings are local because a pooler may give each transaction another session. They fix the
// text form of every type.
constexpr char kLookupSettings[] =
    "SELECT count(set_config(name, value, true)) FROM (VALUES ('statement_timeout', '30s'), "
    "('lock_timeout', '2s'), ('timezone', 'UTC'), ('datestyle', 'ISO, YMD'), "
    "('intervalstyle', 'postgres'), ('extra_float_digits', '3'), ('bytea_output', 'hex'), "
    "($1::text, $2::text)) s(name, value)";

class PostgresRows final : public DatabaseRows {
public:
    PostgresRows(LookupAddress address, LookupStep step)
        : address_(std::move(address)), step_(std::move(step))
    {
    }

    Status select(const std::string& keys, const TakeRow& take) override
    {
        const Result<std::string> answer = ask(keys);
        if (!answer) {
            connection_.reset();
            return forLookup(answer.error());
        }
        ValueContext context;
        std::vector<BytesView> texts(step_.columns.size());
        for (json::Items rows(*answer); rows.next();) {
            json::Items cells(rows.value());
            if (!cells.next()) continue;
            const auto key = parseCell(cells.value(), {TypeKind::kBigint});
            for (std::size_t i = 0; i < texts.size() && cells.next(); ++i) {
                const bool staysJson = query_.staysJson[i] && cells.value() != "null";
                texts[i] = staysJson ? cells.value() : json::textOf(cells.value(), context);
            }
            if (key) take(static_cast<std::size_t>(*key), texts);
        }
        return {};
    }

private:
    // The connection's advice is meant for a sink.
    static Error forLookup(const Error& error)
    {
        if (error.code == Errc::kGap)
            return {Errc::kUnavailable, "the table was altered or dropped: restore its columns"};
        if (error.code != Errc::kUnavailable) return error;
        return error.withAdvice("check that PostgreSQL is running and the table is not locked");
    }

    Result<std::string> ask(const std::string& keys)
    {
        const bool isNew = !connection_;
        if (isNew) {
            connection_ = postgresConnection(address_.connection);
            FS_TRY_STATUS(connection_->connect());
        }
        FS_TRY_STATUS(connection_->run({"BEGIN READ ONLY"}));
        FS_TRY_STATUS(connection_->run({kLookupSettings, {std::string(kLookupKeysSetting), keys}}));
        if (isNew) {
            FS_TRY(query_, PostgresLookupQuery::make(*connection_, address_.table, step_));
        }
        if (!query_.dropUnfitKeys.empty()) FS_TRY_STATUS(connection_->run({query_.dropUnfitKeys}));
        FS_TRY(std::string answer, connection_->run({query_.select, {json::itemCount(keys)}}));
        FS_TRY_STATUS(connection_->run({"COMMIT"}));
        return answer;
    }

    LookupAddress address_;
    LookupStep step_;
    std::unique_ptr<SqlConnection> connection_;
    PostgresLookupQuery query_;
};

}  // namespace

std::unique_ptr<DatabaseRows> postgresRows(LookupAddress address, LookupStep step)
{
    return std::make_unique<PostgresRows>(std::move(address), std::move(step));
}

}  // namespace foreshard::sql
