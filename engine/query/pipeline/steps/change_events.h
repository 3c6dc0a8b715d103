#pragma once
// Turns the records of an upsert table into insertions and retractions, and also Debezium's events
// for plans before version 4, whose frames recovery must rebuild unchanged. Pure.
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/steps/table_texts.h"

namespace foreshard::sql {

// The texts of a Debezium record.
inline constexpr std::array kDebeziumFields = {
    "op", "before", "after", "payload.op", "payload.before", "payload.after", "schema"};

// Replaces `texts.records` with up to two rows for each of them. New texts go to the block's arena.
void readDebezium(const SourceTable& table, const Dialect& dialect, ParsedBatch& block,
                  TableTexts& texts);

// Marks tombstones, and takes missing key columns from the message key. REQUIRES: `texts` has the
// table's columns; the next two texts of each record are its key and its tombstone flag.
void readUpserts(const SourceTable& table, ParsedBatch& block, TableTexts& texts);

}  // namespace foreshard::sql
