#pragma once
// Turns the records of a Debezium table into rows and their RowChange. The result depends only on
// the block, because recovery rebuilds frames from the source. Pure.
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/query/pipeline/steps/table_texts.h"

namespace foreshard::sql {

// The fields that locate a message. They are the last texts of a changelog's record.
inline constexpr std::array kMessagePlaceFields = {"_topic", "_partition", "_offset"};

// The texts of a record, without kMessagePlaceFields.
std::vector<std::string> debeziumEventFields();
// The fields of the message that metadata columns read. They follow the message's place.
std::vector<std::string> messageFieldsOf(const SourceTable& table);

// Replaces `texts.records` with any number of rows for each of them, and fills `texts.changes`.
// `table` has only its declared columns. New texts go to the block's arena.
void readDebeziumEvents(const SourceTable& table, const ChangeRules& rules, const Dialect& dialect,
                        ParsedBatch& block, TableTexts& texts);

// Assigns each row to a bucket, and appends the columns of its change.
void addChangeColumns(const SourceTable& table, const ChangeRules& rules, const TableTexts& texts,
                      RowBatch& rows);

// Completes the message about a change that an insert-only table must not have.
inline std::string insertOnlyFault(const std::string& change)
{
    return change + ", but the table is insert-only: remove the option insert_only, "
"and run with --reprocess";
}

}  // namespace foreshard::sql
