#pragma once
// RowBuilder makes the packed rows of a table without a connector from what a statement gives:
// literals, expressions, input or a query. It fills in defaults, and checks what jobs require.
#include "engine/server/catalog/statement_scope.h"

namespace foreshard::catalog {

// The expression in the column's type. A text keeps its length, so that a long one is refused.
Tokens castTo(const ColumnDefinition& column, const Tokens& expression);

// The script of a backup keeps rows and constants as they are, also those that are refused today.
bool restoresBackup(const StatementScope& scope);

class RowBuilder {
public:
    // `columns` are those for which values are given; empty: all. `scope` outlives the builder.
    static Result<RowBuilder> of(const CatalogObject& table,
                                 const std::vector<std::string>& columns, const Token& at,
                                 const StatementScope& scope);

    const RowCodec& codec() const { return codec_; }
    const ColumnDefinition& definitionOf(std::size_t column) const { return columns_[column]; }
    const sql::ColumnList& given() const { return given_; }
    Result<std::size_t> columnNamed(const std::string& name, const Token& at) const;

    // Without a list of columns, the last ones may have no value.
    Status addValues(const std::vector<Tokens>& values, const Token& at);
    Status addInput(const std::vector<pg::InputValue>& values);
    Status addQuery(const Tokens& query);
    // The insertions so far, numbered from 1.
    Result<RowEdits> take();
    Result<Bytes> rowOf(const std::vector<Bytes>& cells) const;

private:
    struct Expression {
        std::size_t row = 0;  // in open_
        std::size_t column = 0;
        Tokens tokens = {};
    };

    RowBuilder(const CatalogObject& table, const Token& at, const StatementScope& scope)
        : scope_(&scope), at_(at), codec_(shapeOf(table))
    {
    }

    Status checkCount(std::size_t values, const Token& at) const;
    std::optional<Result<Bytes>> cellOfLiteral(std::size_t column, const Tokens& value) const;
    Result<Bytes> cellOfText(std::size_t column, BytesView text) const;
    Status checkEventTime(std::size_t column, BytesView cell) const;
    Status endRow();
    Status evaluate();

    const StatementScope* scope_;
    Token at_;
    RowCodec codec_;
    std::vector<ColumnDefinition> columns_;
    sql::ColumnList given_;
    bool isListed_ = false;
    std::optional<std::size_t> eventTime_;  // if jobs reject a row for its time
    std::vector<Bytes> defaults_;           // by column; empty: not known, or new for each row
    std::vector<std::vector<Bytes>> open_;  // an empty cell awaits its expression or default
    std::vector<Expression> expressions_;
    RowEdits rows_;
    std::size_t bytes_ = 0;
};

}  // namespace foreshard::catalog
