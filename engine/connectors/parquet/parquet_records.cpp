#include "engine/connectors/parquet/parquet_records.h"

#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/format/value_fields.h"
#include "engine/connectors/parquet/column_text.h"

#include <numeric>

namespace foreshard {

// Fills the fields of records from the job's columns. For one thread.
struct ParquetRecords::FieldReader {
    struct Input {
        std::size_t column = 0;
        bool keepsQuotes = false;
    };

    void read(const ParquetChunk& chunk, std::size_t firstRecord, ParsedBatch& out)
    {
        constexpr std::size_t kRunRows = 1024;
        ParquetColumns columns = chunk.columns();
        RowBlock block;
        block.firstRecord = firstRecord;
        std::vector<RowPath> paths;
        for (std::size_t first = 0; first < chunk.rows; first += kRunRows) {
            paths.assign(std::min(kRunRows, chunk.rows - first), RowPath::kFast);
            rejectLongRows(columns, first, paths, firstRecord, out);
            for (std::size_t i = 0; i < inputs.size(); ++i) {
                TextColumn& texts = shaper.inputs()[i];
                texts.resize(paths.size());
                readColumnTexts(columns[inputs[i].column], first, inputs[i].keepsQuotes, paths,
                                texts.data(), out.arena);
            }
            shaper.shape({block, first, paths}, out);
            for (std::size_t row = 0; row < paths.size(); ++row) {
                if (paths[row] == RowPath::kFast) continue;
                const std::size_t record = firstRecord + first + row;
                if (paths[row] == RowPath::kSlow) {
                    readSlowRow(columns, first + row, record, out);
                    continue;
                }
                out.records.kinds.set(record, RecordKind::kRejected);
                out.records.reasons.set(record, RejectReason::kFiltered);
                ++out.filtered;
            }
        }
    }

    // Their values become NULL, so that nothing copies them.
    void rejectLongRows(ParquetColumns& columns, std::size_t first, std::span<RowPath> paths,
                        std::size_t firstRecord, ParsedBatch& out) const
    {
        if (valueBytesOf(columns, first, first + paths.size()) <= recordBytesMax) return;
        for (std::size_t row = first; row < first + paths.size(); ++row) {
            if (valueBytesOf(columns, row, row + 1) <= recordBytesMax) continue;
            paths[row - first] = RowPath::kSlow;
            out.records.reasons.set(firstRecord + row, RejectReason::kTooLong);
            for (ParquetColumn& column : columns) {
                column.nulls.resize(kRowsMax);
                column.nulls[row] = 1;
            }
        }
    }

    void readSlowRow(const ParquetColumns& columns, std::size_t row, std::size_t place,
                     ParsedBatch& out)
    {
        Bytes line;
        appendRowJson(line, columns, row);
        BytesView& raw = out.records.raw[place];
        const BytesView reference = std::exchange(raw, out.arena.store(line));
        json.readSlowRow(place, true, out);
        raw = reference;
        if (out.records.reasons[place] == RejectReason::kTooLong)
            out.rejects.details[place] = "raise --record-max, or leave the large column out";
        else if (isFault(out.records.reasons[place]))
            out.rejects.details[place] = readable(withoutLineEnd(line));
    }

    ColumnShaper shaper;
    RowReader json;
    std::vector<Input> inputs;  // of the shaper
    std::size_t recordBytesMax;
};

Result<ParquetRecords> ParquetRecords::make(const StreamSchema& schema, std::size_t source,
                                            std::size_t deferBytesMin)
{
    FS_TRY(SourceUri uri, parseSourceUri(sourceText(schema, source)));
    FS_TRY(const ValueFields values, ValueFields::of(schema, source, EmptyFields::kMissing));
    FS_TRY(std::unique_ptr<RecordFormat> format, makeJsonlFormat(schema, source));
    ParquetRecords records;
    records.json_.emplace(format->copy());
    FS_TRY(auto declared, declaredFieldsOf(schema, source));
    records.declared_ = std::make_shared<std::vector<DeclaredField>>(std::move(declared));
    records.deferBytesMin_ = deferBytesMin;
    records.recordBytesMax_ = schema.recordBytesMax;
    std::optional<ColumnShaper> shaper = values.columnShaper(schema, EmptyFields::kMissing);
    if (!shaper) return records;
    // The operators of flags emit whole rows, and only the JSON parser follows paths.
    bool copies =
        uri.parameters["copy-rows"] == "true" || (!values.isTable() && !schema.operators.empty());
    std::vector<FieldReader::Input> inputs;
    for (const std::string& name : shaper->inputNames()) {
        if (name.find_first_of(".[") != std::string::npos
            || values.isTableField(name, TableFields::Kind::kEnvelope))
            copies = true;
        else
            inputs.push_back({placeField(records.columns_, name),
                              values.isTableField(name, TableFields::Kind::kJson)});
    }
    if (!copies)
        records.fields_ = std::make_shared<FieldReader>(
            FieldReader{std::move(*shaper), RowReader(std::move(format)), std::move(inputs),
                        schema.recordBytesMax});
    return records;
}

Result<std::size_t> ParquetRecords::read(ParquetFile& file, std::uint64_t first,
                                         std::size_t rowsMax, std::size_t bytesMax,
                                         ParsedBatch& out)
{
    FS_CHECK(first < file.rows() && rowsMax > 0);
    FS_TRY(ParquetChunk chunk, file.read(fields_ ? columns_ : file.columnNames(), first,
                                         std::min(rowsMax, kRowsMax), bytesMax));
    chunk.columns = [decode = std::move(chunk.columns), declared = declared_] {
        ParquetColumns columns = decode();
        applyDeclaredTypes(columns, *declared);
        return columns;
    };
    fields_ ? appendReferences(chunk, first, out) : appendCopies(chunk, first, out);
    return chunk.rows;
}

void ParquetRecords::appendCopies(const ParquetChunk& chunk, std::uint64_t first, ParsedBatch& out)
{
    const ParquetColumns columns = chunk.columns();
    Bytes text;
    std::vector<RowCut> cuts(chunk.rows);
    for (std::size_t row = 0; row < chunk.rows; ++row) {
        const std::size_t begin = text.size();
        const bool fits = valueBytesOf(columns, row, row + 1) <= recordBytesMax_;
        if (fits)
            appendRowJson(text, columns, row);
        else
            text += "{}\n";
        if (!fits || text.size() - begin > recordBytesMax_) {
            text.resize(std::min(text.size(), begin + recordBytesMax_));
            text.back() = '\n';
            cuts[row].reason = RejectReason::kTooLong;
        }
        cuts[row].length = text.size() - begin;
    }
    SourcePosition position{.line = first};
    json_->read(out.pieces.emplace_back(out.arena.store(text)), cuts, position, out);
}

void ParquetRecords::appendReferences(const ParquetChunk& chunk, std::uint64_t first,
                                      ParsedBatch& out)
{
    const std::size_t firstRecord = out.records.size();
    const BytesView text =
        out.pieces.emplace_back(out.arena.store(Bytes(chunk.rows, kRowReference.front())));
    out.records.setFields(json_->format().fields());
    out.records.raw.resize(firstRecord + chunk.rows);
    out.lines.resize(firstRecord + chunk.rows);
    std::ranges::transform(text, &out.records.raw[firstRecord],
                           [](const char& byte) { return BytesView(&byte, 1); });
    std::iota(&out.lines[firstRecord], out.lines.data() + out.lines.size(), first + 1);
    out.letBytes += chunk.bytes;  // counts towards the size of the batch
    out.borrowed.push_back(std::make_shared<ParquetChunk>(chunk));
    if (chunk.bytes < deferBytesMin_) return fields_->read(chunk, firstRecord, out);
    const auto reader = std::make_shared<FieldReader>(FieldReader{
        fields_->shaper, RowReader(json_->format().copy()), fields_->inputs, recordBytesMax_});
    out.deferred.emplace_back([=](ParsedBatch& batch) { reader->read(chunk, firstRecord, batch); });
}

}  // namespace foreshard
