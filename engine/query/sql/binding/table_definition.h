#pragma once
// A CREATE TABLE statement. Queries decide whether the table is a source, a lookup table or a sink.
#include "engine/query/sql/binding/relation.h"

namespace foreshard::sql::planner {

struct Catalog;

class TableDefinition {
public:
    static Result<TableDefinition> declare(const Syntax& statement, Catalog& catalog);

    bool isDatabase() const;
    // The option time_zone; empty if there is none.
    std::string timeZone() const;
    // With the stored columns. If none are declared, a sink gets `queried`, and others are
    // inferred.
    Result<SourceTable> open(TableUse use, const CompileOptions& options,
                             const Fields& queried = {}) const;
    // The rows of the table as a source, with its computed columns.
    Result<Relation> scan(Catalog& catalog) const;

private:
    Status addOption(const Syntax& option);
    Status chooseEnvelope();
    Status addElements(const Syntax& statement);
    Status addCatalogColumns(const CompileOptions& options, SqlDialect dialect);
    void applyZoneToEventTime(Fields& columns) const;
    Status addColumn(const Syntax& column);
    Status addConstraint(const Syntax& constraint, const Syntax& column);
    Result<Relation> scanOf(SourceTable table, Catalog& catalog) const;
    Status addMetadata(const Syntax& call);
    // `values`: the computed columns, from which a computed time is taken.
    Status bindWatermark(Node& source, Relation& rows, Definitions& values, Catalog& catalog) const;
    std::string option(const std::string& name) const;

    SourceTable table_;
    TextPosition at_;
    std::string jobZone_;
    bool keepsLocalTime_ = false;  // see applyZoneToEventTime()
    bool hasFixedIntervals_ = false;
    std::vector<std::uint8_t> timeDigits_;  // see ChangeRules
    std::vector<Syntax> key_;
    std::vector<Syntax> watermark_;                // the column and the expression
    std::map<std::size_t, Syntax> computed_;       // by position among all columns
    std::map<std::size_t, std::string> metadata_;  // likewise: the field that the column reads
    std::optional<TextPosition> writesMetadata_;   // of such a column without VIRTUAL
};

}  // namespace foreshard::sql::planner
