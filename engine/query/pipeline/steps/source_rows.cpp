#include "engine/query/pipeline/steps/source_rows.h"

#include "engine/common/base/append_computed.h"
#include "engine/common/model/connectors/connector.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/steps/border_values.h"
#include "engine/query/pipeline/steps/cell_reader.h"
#include "engine/query/pipeline/steps/change_events.h"
#include "engine/query/pipeline/steps/debezium_events.h"
#include "engine/query/pipeline/steps/decoded_values.h"

#include <atomic>

namespace foreshard::sql {
namespace {

bool isKeyColumn(const SourceTable& table, std::size_t column)
{
    return std::ranges::count(table.primaryKey, column) > 0;
}

TableFields::Kind fieldKindOf(const SourceTable& table, std::size_t column)
{
    using Kind = TableFields::Kind;
    if (table.envelope == Envelope::kUpsert && isKeyColumn(table, column)) return Kind::kEnvelope;
    const DataType type = table.columns[column].type;
    if (type.kind == TypeKind::kJson) return Kind::kJson;
    return type.isNumber() ? Kind::kNumber : Kind::kText;
}

void gatherField(const SparseColumn<BytesView>& from, RowList rows, TextColumn& to)
{
    to.clear();
    from.withReader(rows.back() + std::size_t{1}, [&](auto textAt) {
        appendComputed(to, rows.size(), [=](std::size_t i) { return textAt(rows[i]); });
    });
}

// Makes empty texts NULL, and returns the rows that are not one JSON value.
std::vector<std::size_t> checkJsonTexts(TextColumn& texts)
{
    JsonScan scan({"v"}, {false, {true}});
    std::vector<std::size_t> invalid;
    Bytes wrapped;
    for (std::size_t row = 0; row < texts.size(); ++row) {
        BytesView& text = texts[row];
        const std::size_t first = text.find_first_not_of(" \t\r\n");
        text = first == BytesView::npos
                   ? kNullText
                   : text.substr(first, text.find_last_not_of(" \t\r\n") + 1 - first);
        if (isNull(text)) continue;
        if (!scan.read(wrapped.assign("{\"v\":").append(text) += '}') || scan.at(0).text != text)
            invalid.push_back(row);
    }
    return invalid;
}

// The record keeps its time, which has already ordered the merge and advanced the stream time.
void rejectInBlock(std::size_t row, RejectReason reason, ParsedBatch& block)
{
    RecordView record;
    record.raw = block.records.raw[row];
    record.reason = reason;
    if (!record.raw.empty()) countRejected(record, true, block);
    block.records.kinds.set(row, RecordKind::kRejected);
    block.records.reasons.set(row, reason);
}

std::string placeOfRecord(const ParsedBatch& block, std::size_t row)
{
    // The broker's source writes these members first, so even a damaged record has them.
    JsonScan scan({kMessagePlaceFields.begin(), kMessagePlaceFields.end()});
    scan.read(block.records.raw[row]);
    if (scan.at(0).isPlain() && scan.at(1).isPlain() && scan.at(2).isPlain())
        return "topic " + readable(scan.at(0).text, 256) + ", partition "
               + readable(scan.at(1).text) + ", offset " + readable(scan.at(2).text);
    const std::string& origin = block.originOf(row);
    return "line " + std::to_string(block.lines.at(row))
           + (origin.empty() ? "" : " of " + readable(origin, 256));
}

// The user has already accepted a loss of input, and `null` is a tombstone in a topic's dump.
bool losesChange(const RecordColumns& records, std::size_t row)
{
    const RejectReason reason = records.reasons[row];
    return isFault(reason) && reason != RejectReason::kLostInput
           && trimmed(withoutLineEnd(records.raw[row])) != "null";
}

}  // namespace

struct SourceRows::Tables {
    enum SeenEvent : std::size_t {
        kAnyRow,
        kOwnTable,
        kOtherTable,
        kSeenEvents
    };

    struct Table : SourceTable {
        bool isJson() const
        {
            return format == RecordFormatKind::kJsonl || format == RecordFormatKind::kJson;
        }
        // Of `texts.records`. Rows with a fault are still in the result.
        RowBatch read(ParsedBatch& block, TableTexts& texts) const;
        // Returns the rows whose text is not a value. `from` may be the column's own texts.
        std::vector<std::size_t> readColumn(std::size_t i, TextColumn& from, ParsedBatch& block,
                                            TableTexts& texts, Column& column) const;
        // The option that would make the text a value, after a colon; may be empty.
        std::string adviceOn(BytesView text, DataType type) const;
        void checkNotNull(const RowBatch& rows, std::size_t column, TableTexts& texts) const;
        void noteAbsent(const TableTexts& texts, ParsedBatch& block) const;

        RecordFormatKind format = RecordFormatKind::kCsv;
        Dialect dialect = {};
        CellReader cells = {};
        // By column, and then for each SeenEvent: an event of this run has had it.
        std::shared_ptr<std::vector<std::atomic<bool>>> seen = {};
        bool hasRegistry = false;
        bool acceptsNonFinite = false;
        bool failsOnErrors = false;
    };

    Status checkChanges(const ParsedBatch& block, const std::vector<TableTexts>& texts) const;

    StreamSchema schema;
    std::vector<Table> all;
};

RowBatch SourceRows::Tables::Table::read(ParsedBatch& block, TableTexts& texts) const
{
    RowBatch rows(columns);
    if (texts.records.empty()) return rows;
    const RecordColumns& records = block.records;
    texts.columns.resize(columns.size());
    if (envelope == Envelope::kDebezium && rules)
        readDebeziumEvents(*this, *rules, dialect, block, texts);
    else if (envelope == Envelope::kDebezium)
        readDebezium(*this, dialect, block, texts);
    if (envelope == Envelope::kUpsert) {
        for (std::size_t i = 0; i < columns.size(); ++i)
            gatherField(records.texts[i], texts.records, texts.columns[i]);
        readUpserts(*this, block, texts);
    }
    rows.retracts = texts.retracts;
    appendComputed(rows.origins, texts.records.size(),
                   [&](std::size_t i) { return records.offset(texts.records[i]); });
    TextColumn scratch;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        Column& column = rows.columns[i];
        TextColumn& from =
            isStoredAsWritten(column.type) && column.type.modifier == 0 ? column.texts : scratch;
        if (envelope == Envelope::kNone)
            gatherField(records.texts[i], texts.records, from);
        else
            from.swap(texts.columns[i]);
        for (const std::size_t row : readColumn(i, from, block, texts, column))
            texts.rejectValue(row, RejectReason::kColumnType,
                              "column " + columns[i].name + ": '" + readable(from[row])
                                  + "' is not a valid " + declaredTypeText(column.type)
                                  + adviceOn(from[row], column.type));
        checkNotNull(rows, i, texts);
    }
    return rows;
}

std::vector<std::size_t> SourceRows::Tables::Table::readColumn(std::size_t i, TextColumn& from,
                                                               ParsedBatch& block,
                                                               TableTexts& texts,
                                                               Column& column) const
{
    const DataType type = column.type;
    std::vector<std::size_t> invalid;
    if (type.form == TypeForm::kArray && !isJson())
        for (BytesView& text : from) {
            if (cells.isInputArray(text, type)) continue;
            if (const auto array = json::arrayOfLiteral(text)) text = block.arena.store(*array);
        }
    if (type.kind == TypeKind::kJson && (!isJson() || envelope != Envelope::kNone))
        invalid = checkJsonTexts(from);
    if (!isJson())
        std::erase_if(invalid, [&](auto row) { return cells.isInputArray(from[row], type); });
    if (!type.isText())
        invalid = cells.read(from, block.records, texts.records, timeColumn == i, column);
    else if (!isStoredAsWritten(type))
        std::ranges::copy(cells.readTexts(from, isJson(), block.arena, column),
                          std::back_inserter(invalid));
    // The table's operator must still recognise Debezium's placeholder.
    if (type.isTypedArray() && envelope == Envelope::kUpsert && rules)
        for (std::size_t row = 0; row < from.size(); ++row) {
            if (!isPlaceholder(from[row], rules->placeholders)) continue;
            column.texts[row] = from[row];
            if (from[row].starts_with('[')) std::erase(invalid, row);
        }
    if (isInferred) addChangedValues(from, type, isJson(), invalid);
    // Only release 0.3.0 made traces of such a source, and it rejected these values.
    const bool isDecoded = hasRegistry && !block.trace;
    if (acceptsNonFinite || (isDecoded && type.isNumber()))
        texts.nonFinite += readNonFiniteValues(from, invalid, column);
    if (isDecoded) readDecodedValues(from, invalid, column, block.arena);
    if (!cells.needsFit(type)) return invalid;
    if (isStoredAsWritten(type)) column.texts = from;
    // A database has checked its own types, which may have been widened since.
    for (std::size_t row = 0; envelope != Envelope::kDebezium && row < from.size(); ++row) {
        if (rules && isPlaceholder(from[row], rules->placeholders)) continue;
        if (!cells.fit(column, row, from[row], timeColumn == i)) invalid.push_back(row);
    }
    return invalid;
}

std::string SourceRows::Tables::Table::adviceOn(BytesView text, DataType type) const
{
    const auto has = [text](const char* any) { return text.find_first_of(any) != BytesView::npos; };
    if (type.form == TypeForm::kLocal && type.modifier != 0 && writtenOffsetMs(text) != 0)
        return ": declare a time with an offset as TIMESTAMPTZ";
    if (envelope != Envelope::kNone || (type.isString() && type.detail == nullptr)) return {};
    if (isInferred) return ", which was inferred: declare the table's columns";
    if (type.isString()) return {};
    if (!has("0123456789")) return ": if it means no value, set the option 'null' to it";
    if (type.isNumber() && !isJson() && has(", '")) return ": set the option decimal or thousands";
    const bool isTime = type.kind == TypeKind::kTimestamp || type.kind == TypeKind::kDate;
    return isTime ? ": set the option time_format" : ": change the column's type";
}

void SourceRows::Tables::Table::checkNotNull(const RowBatch& rows, std::size_t column,
                                             TableTexts& texts) const
{
    const bool isKey = isKeyColumn(*this, column);
    if (!isKey && std::ranges::count(required, column) == 0) return;
    const bool retractionsNeedIt = isKey || primaryKey.empty();
    for (std::size_t row = 0; row < rows.size(); ++row) {
        if (rows.columns[column].isNullAt(row) && (retractionsNeedIt || rows.retracts[row] == 0)
            && !texts.isUnchanged(row, column))
            texts.rejectValue(row, RejectReason::kColumnNull,
                              "column " + columns[column].name + " has no value, but is "
                                  + (isKey ? "part of the primary key" : "NOT NULL"));
    }
}

void SourceRows::Tables::Table::noteAbsent(const TableTexts& texts, ParsedBatch& block) const
{
    for (std::size_t i = 0; i < texts.present.size(); ++i)
        if (texts.present[i]) (*seen)[i] = true;
    const auto events = std::span(*seen).last(kSeenEvents);
    if (!texts.present.empty()) events[kAnyRow] = true;
    if (texts.hasOwnTable) events[kOwnTable] = true;
    if (texts.hasOtherTable) events[kOtherTable] = true;
    if (rules && events[kOtherTable] && !events[kOwnTable])
        block.absentField = "source.table = " + rules->tables;
    for (std::size_t i = 0; events[kAnyRow] && i < columns.size(); ++i) {
        if ((*seen)[i]) continue;
        block.absentField += (block.absentField.empty() ? "" : "' or '") + columns[i].name;
    }
}

Status SourceRows::Tables::checkChanges(const ParsedBatch& block,
                                        const std::vector<TableTexts>& texts) const
{
    const RecordColumns& records = block.records;
    for (std::uint32_t row = 0; !records.reasons.empty() && row < records.size(); ++row) {
        const std::size_t source = records.sources[row];
        if (!all[source].rules || !losesChange(records, row)) continue;
        const auto fault = texts[source].faults.find(row);
        std::string cause = fault != texts[source].faults.end()
                                ? fault->second.detail
                                : rejectReasonText(records.reasons[row]);
        if (records.reasons[row] == RejectReason::kTooLong) cause += ": raise --record-max";
        return Error{Errc::kInvalid, "table " + all[source].name + " cannot apply the change at "
                                         + placeOfRecord(block, row) + ": " + cause};
    }
    return {};
}

std::vector<std::string> sourceFields(const Plan& plan)
{
    std::vector<std::string> fields;
    for (std::size_t source = 0; source < plan.sources.size(); ++source) {
        const SourceTable& table = plan.sources[source];
        const auto addEnvelope = [&](const auto& names) {
            for (const auto& name : names)
                fields.push_back(TableFields::stored(source, TableFields::Kind::kEnvelope, name));
        };
        if (table.time) fields.push_back(TableFields::timeMark(source));
        if (table.envelope == Envelope::kDebezium) {
            table.rules ? addEnvelope(debeziumEventFields()) : addEnvelope(kDebeziumFields);
            if (table.rules) addEnvelope(kMessagePlaceFields);
            addEnvelope(messageFieldsOf(table));
            continue;
        }
        for (std::size_t i = 0; i < table.columns.size(); ++i)
            fields.push_back(
                TableFields::stored(source, fieldKindOf(table, i), table.columns[i].name));
        if (table.readsConnectJson) fields.push_back(TableFields::connectMark(source));
        if (table.envelope != Envelope::kUpsert) continue;
        addEnvelope(std::array<const char*, 2>{kMessageKeyField, kTombstoneField});
        if (table.readsConnectJson) addEnvelope(kMessagePlaceFields);
    }
    return fields;
}

bool readsTextsAsInsert(const Plan& plan, const StreamSchema& schema, std::size_t source)
{
    return plan.sources.at(source).readsAsInsert && !usesSchemaRegistry(sourceText(schema, source))
           && !std::ranges::contains(columnarSources(schema), source);
}

Result<SourceRows> SourceRows::make(const Plan& plan, const StreamSchema& schema)
{
    if (plan.sources.size() != std::max<std::size_t>(1, schema.sources.size())
        || !TableFields::of(schema, 0) || schema.operators.front().texts != sourceFields(plan))
        return Error{Errc::kCorrupt,
                     "the job's sources do not match its plan: stream.schema is damaged: restore "
                     "the data directory from a backup"};
    auto tables = std::make_shared<Tables>();
    tables->schema = schema;
    for (std::size_t i = 0; i < plan.sources.size(); ++i) {
        FS_TRY(const SourceUri uri, parseSourceUri(sourceText(schema, i)));
        Tables::Table table{plan.sources[i], uri.format};
        table.columns = declaredColumns(table);
        table.seen = std::make_shared<std::vector<std::atomic<bool>>>(table.columns.size()
                                                                      + Tables::kSeenEvents);
        // An input that is selected by name skips the offsets of all other names.
        if (uri.connector != nullptr
            && uri.connector->broker.value_or(BrokerTraits{}).dividedByRanges)
            table.options[kOffsetGapsOption] = kIgnoreOffsetGaps;
        table.acceptsNonFinite = plan.dialect == SqlDialect::kPostgres;
        table.failsOnErrors = plan.failsOnErrors();
        table.hasRegistry = usesSchemaRegistry(sourceText(schema, i));
        FS_TRY(table.dialect, dialectOf(schema, i));
        FS_TRY(table.cells, CellReader::of(table.dialect, readsTextsAsInsert(plan, schema, i)));
        if (table.envelope == Envelope::kDebezium && !table.isJson())
            return Error{Errc::kInvalid, "table " + table.name
                                             + " cannot be read: Debezium events are nested: use "
                                               "the format json, avro or protobuf"};
        tables->all.push_back(std::move(table));
    }
    SourceRows rows;
    rows.tables_ = std::move(tables);
    return rows;
}

std::vector<RowBatch> SourceRows::read(ParsedBatch& block, Status* badChange,
                                       std::span<ValueErrors> errors) const
{
    const RecordColumns& records = block.records;
    std::vector<TableTexts> texts(tables_->all.size());
    if (records.kinds.empty() && records.sources.empty()) {
        texts.front().records = allRows(records.size());
    } else {
        for (std::size_t row = 0; row < records.size(); ++row)
            if (records.isData(row))
                texts[records.sources[row]].records.push_back(static_cast<std::uint32_t>(row));
    }
    std::vector<RowBatch> batches;
    for (std::size_t i = 0; i < texts.size(); ++i) {
        const Tables::Table& table = tables_->all[i];
        texts[i].marksDeletedNonFinite = table.failsOnErrors;
        RowBatch& rows = batches.emplace_back(table.read(block, texts[i]));
        if (table.rules && table.rules->buckets > 0)
            addChangeColumns(table, *table.rules, texts[i], rows);
        table.noteAbsent(texts[i], block);
        for (std::size_t n = 0; !errors.empty() && n < texts[i].nonFinite; ++n)
            errors[i].add("NaN or infinity in table " + table.name);
        if (texts[i].faults.empty()) continue;
        for (const auto& [record, fault] : texts[i].faults) {
            rejectInBlock(record, fault.reason, block);
            if (fault.reason == RejectReason::kColumnType)
                block.rejects.details[record] = fault.detail;
        }
        std::vector<std::uint32_t> kept = allRows(rows.size());
        std::erase_if(kept, [&](auto row) { return !records.isData(texts[i].records[row]); });
        rows = rows.select(kept);
    }
    if (badChange != nullptr) *badChange = tables_->checkChanges(block, texts);
    return batches;
}

std::vector<std::optional<Bytes>> SourceRows::fieldsOf(const RowBatch& rows,
                                                       std::size_t source) const
{
    const Tables::Table& table = tables_->all.at(source);
    FS_CHECK(rows.size() == 1 && table.envelope == Envelope::kNone);
    std::vector<std::optional<Bytes>> fields;
    for (const Column& column : rows.columns) {
        std::optional<Bytes>& field = fields.emplace_back();
        if (column.isNullAt(0)) continue;
        appendValueText(field.emplace(), Operand::of(column), 0);
        if (column.type.kind == TypeKind::kTimestamp)
            field = isoTimestamp(column.cells[0], column.type);
        if (column.type.isNumber()) std::ranges::replace(*field, '.', table.dialect.decimal);
    }
    return fields;
}

std::string SourceRows::explain(const RecordView& rejected, BytesView header) const
{
    const Tables::Table& table = tables_->all.at(rejected.source);
    const RejectReason reason = rejected.reason;
    if (reason == RejectReason::kTimeNotATime && table.timeColumn)
        return "column " + table.columns[*table.timeColumn].name
               + " is the event time, but is missing or not a valid TIMESTAMP";
    if (reason == RejectReason::kTimeNotATime && table.time)
        return "the event time is NULL: " + scalarText(*table.time, table.columns);
    if (reason < RejectReason::kColumnType || reason > RejectReason::kInvalidChange) return {};
    StreamSchema schema = tables_->schema;
    schema.dialect.emplace_back("union-by-name=true");
    const auto parser = makeParser(schema, table.format, rejected.source);
    ParsedBatch block;
    if (!parser.ok() || !(*parser)->resumeAt({}, header, Before::kOtherLines).ok()
        || !(*parser)->feed(rejected.raw, true, block).ok() || block.records.empty()
        || !block.records.isData(0))
        return {};
    TableTexts texts{{0}};
    table.read(block, texts);
    return texts.faults.empty() ? "" : texts.faults.begin()->second.detail;
}

}  // namespace foreshard::sql
