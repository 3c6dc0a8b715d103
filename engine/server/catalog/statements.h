#pragma once
// The statements of the catalog. Each reads from `in`, which is after its first word, adds its
// changes to the transaction, and returns its command tag.
#include "engine/server/catalog/statement_scope.h"

namespace foreshard::catalog {

Result<std::string> runCreate(StatementReader& in, const StatementScope& scope);
// INSERT INTO a table with a connector starts a sink, as in a deployed file.
Result<std::string> createSinkInto(const CatalogObject& table, StatementReader& in,
                                   const StatementScope& scope);

Result<std::string> runDrop(StatementReader& in, const StatementScope& scope);
Result<std::string> runAlter(StatementReader& in, const StatementScope& scope);
Result<std::string> runRefresh(StatementReader& in, const StatementScope& scope);
Result<std::string> runTruncate(StatementReader& in, const StatementScope& scope);
Status runShow(StatementReader& in, const StatementScope& scope, pg::Cursor& rows);

// `statement` is all that `in` reads.
Result<std::string> runInsert(const Tokens& statement, StatementReader& in,
                              const StatementScope& scope);
Result<std::string> runUpdate(StatementReader& in, const StatementScope& scope);
Result<std::string> runDelete(StatementReader& in, const StatementScope& scope);
// See ChangeSession for these three.
Result<sql::Fields> columnsOfInput(const pg::RowInput& input, const StatementScope& scope);
Result<std::uint64_t> pushRows(const pg::RowInput& input, BytesView data,
                               const StatementScope& scope);
Result<Tokens> queryOfChange(const Tokens& statement, const StatementScope& scope);

}  // namespace foreshard::catalog
