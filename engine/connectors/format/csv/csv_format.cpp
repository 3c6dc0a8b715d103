// RFC 4180 and its dialects: quoted fields, doubled quotes, line ends inside quotes,
// CRLF or LF. A quote that does not open its field is a plain character; blanks around a quoted
// field are ignored. What else stands behind a closing quote is refused, and so is a row that has
// not as many fields as the header (an empty one more may stand at its end).
//
// A quote that never closes, or that seems to close only within a later row, costs the lines up to
// its own; reading goes on with the line behind. So the bytes from the row's start decide, whatever
// the chunks.
#include "engine/connectors/format/csv/csv_columns.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/format/record_format.h"
#include "engine/connectors/format/value_fields.h"

#include <algorithm>
#include <bitset>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr std::size_t kNone = BytesView::npos;

// A header of one name most often has another delimiter.
std::string delimiterAdvice(const std::vector<std::string>& names)
{
    const std::size_t at = names.size() == 1 ? names[0].find_first_of(",;\t|") : kNone;
    const auto isNumber = [](const std::string& name) { return parseNumber(name).has_value(); };
    if (std::any_of(names.begin(), names.end(), isNumber))
        return "; if that line is data, use --no-header and --columns (in SQL: header = 'false' "
               "and columns)";
    if (at == kNone) return {};
    return ": use --delimiter "
           + (names[0][at] == '\t' ? "tab" : "'" + names[0].substr(at, 1) + "'");
}

class CsvFormat final : public RecordFormat {
public:
    CsvFormat(const StreamSchema& schema, std::vector<std::string> keyFields,
              const Dialect& dialect, ValueFields values)
        : schema_(schema),
          keyFields_(std::move(keyFields)),
          dialect_(dialect),
          syntax_(dialect),
          values_(std::move(values)),
          wanted_(values_.sourceFields(schema)),
          shaper_(values_.columnShaper(schema, EmptyFields::kEmptyText))
    {
    }

    RowEnd findEnd(BytesView pending, ScanState& state, Beyond beyond) const override;
    bool hasHeader() const override { return dialect_.header || dialect_.columns.empty(); }
    Status takeColumns(const std::vector<std::string>& names);
    std::optional<std::size_t> headerEnd(BytesView text, Beyond beyond) const override;
    std::vector<std::string> missingColumns() const override { return missing_; }
    Status readHeader(BytesView raw) override;
    RejectReason parse(BytesView raw, RecordView& record, ParsedBatch& out) override;
    FieldCounts fields() const override { return values_.fields(); }
    std::optional<RowSyntax> rowSyntax() const override;
    bool mayBeHeader(BytesView row) const override;
    std::size_t headerBytesMax() const override { return header_.size() + 2; }
    void parseColumns(const RowRun& run, ParsedBatch& out) override;
    RowShaper* rowShaper() override { return values_.shaper(); }
    std::unique_ptr<RecordFormat> copy() const override
    {
        return std::make_unique<CsvFormat>(*this);
    }

private:
    using Column = std::optional<std::size_t>;

    // `state` is in a quoted field. Nothing: go on scanning at state.at. Else what findEnd()
    // returns.
    std::optional<RowEnd> leaveQuotes(BytesView pending, ScanState& state, Beyond beyond) const;
    RowEnd wholeRow(BytesView row, const ScanState& state) const;
    bool isOtherHeader(BytesView line) const;
    bool holdsRows(BytesView row) const;
    bool resemblesRows(BytesView row) const;
    Result<Column> find(const std::string& wanted, const std::vector<std::string>& names) const;
    // kAbsentCsvField where the file may lack the column, and does.
    Result<std::size_t> findValue(const std::string& wanted, const std::vector<std::string>& names);
    Status findValues(const std::vector<std::string>& names);

    StreamSchema schema_;
    std::vector<std::string> keyFields_;
    Dialect dialect_;
    CsvSyntax syntax_;
    Bytes header_;  // its line, where no row could look the same
    std::bitset<256> headerBytes_;
    std::size_t columns_ = 0;
    std::size_t key_ = 0;
    Column time_, type_;
    Column value_;  // the first number
    ValueFields values_;
    std::vector<std::string> wanted_;        // every column that the job reads
    std::vector<std::string> missing_;       // of those
    std::vector<std::size_t> valueColumns_;  // of values_
    std::vector<bool> ofKey_;                // likewise
    std::vector<CsvField> fields_;           // of the row being parsed
    std::optional<ColumnShaper> shaper_;
    std::vector<std::size_t> inputColumns_;  // of shaper_
};

// The row end when a quote never closes: behind the line that holds the quote, if that has come.
RowEnd upToQuote(BytesView pending, const ScanState& state)
{
    const std::size_t line = pending.find('\n', state.opened);
    if (line == kNone) return {};
    return {line + 1, RejectReason::kUnclosedQuote};
}

std::optional<RowEnd> CsvFormat::leaveQuotes(BytesView pending, ScanState& state,
                                             Beyond beyond) const
{
    const std::size_t quote = syntax_.findQuote(pending, state.at);
    if (quote == kNone) {
        state.at = pending.size();
        return beyond == Beyond::kUnknown ? RowEnd{} : upToQuote(pending, state);
    }
    if (syntax_.quoteAt(pending, quote + 1)) {
        state.at = quote + 2;
        return std::nullopt;
    }
    // The quote closes its field if a comma or the row's end follows.
    const std::size_t next = syntax_.behindBlanks(pending, quote + 1);
    const bool return_ = next < pending.size() && pending[next] == '\r';
    if (next + (return_ ? 1 : 0) >= pending.size() && beyond != Beyond::kNothing) {
        state.at = quote;
        return beyond == Beyond::kUnknown ? RowEnd{} : upToQuote(pending, state);
    }
    const bool spansLines = pending.substr(state.opened, quote - state.opened).find('\n') != kNone;
    state.lines = state.lines || spansLines;
    const std::size_t end = next + (return_ ? 1 : 0);
    if (end >= pending.size()) return wholeRow(pending, state);
    if (pending[end] == '\n') return wholeRow(pending.substr(0, end + 1), state);
    if (pending[next] != syntax_.delimiter()) {
        if (spansLines) return upToQuote(pending, state);
        state.broken = true;
    }
    state.quoted = false;
    state.at = next + (state.broken ? 0 : 1);
    return std::nullopt;
}

RowEnd CsvFormat::findEnd(BytesView pending, ScanState& state, Beyond beyond) const
{
    std::size_t line = 0;  // searched once per line, not once per quoted field
    while (true) {
        if (state.quoted) {
            if (const auto end = leaveQuotes(pending, state, beyond)) return *end;
            continue;
        }
        if (line <= state.at) line = syntax_.find(pending, '\n', state.at);
        const std::size_t at =
            state.broken ? kNone : syntax_.findQuote(pending.substr(0, line), state.at);
        if (at != kNone) {
            state.at = at + 1;
            state.quoted = syntax_.opensField(pending, at);
            state.opened = at;
            continue;
        }
        const std::size_t end = line == kNone ? pending.size() : line + 1;
        state.at = end;
        if (line == kNone && (beyond != Beyond::kNothing || pending.empty())) return {};
        if (state.broken) return {end, RejectReason::kTextBehindQuote};
        return wholeRow(pending.substr(0, end), state);
    }
}

RowEnd CsvFormat::wholeRow(BytesView row, const ScanState& state) const
{
    if (state.lines && (row.size() > schema_.recordBytesMax ? resemblesRows(row) : holdsRows(row)))
        return {row.find('\n') + 1, RejectReason::kQuoteHoldsRows};
    if (row.size() - header_.size() <= 2 && isOtherHeader(withoutLineEnd(row)))
        return {row.size(), kOtherHeader};
    return {row.size(), RejectReason::kNone};
}

bool CsvFormat::isOtherHeader(BytesView line) const
{
    if (line.empty() || line == header_ || line.find_first_not_of(header_) != kNone) return false;
    std::vector<CsvField> ours, theirs;
    syntax_.split(header_, ours);
    syntax_.split(line, theirs);
    return std::is_permutation(
        ours.begin(), ours.end(), theirs.begin(), theirs.end(),
        [](const CsvField& a, const CsvField& b) { return a.text == b.text; });
}

// Is each line of the row, taken by itself, a row with a number in the value column? Then the
// quotes that join the lines are plain characters of two rows, as in 12" and 9".
bool CsvFormat::holdsRows(BytesView row) const
{
    if (!value_ || columns_ < 2) return false;
    while (!row.empty()) {
        const std::size_t end = row.find('\n');
        BytesView line = withoutLineEnd(row.substr(0, end));
        if (std::count(line.begin(), line.end(), syntax_.delimiter()) + 1
            != std::ptrdiff_t(columns_))
            return false;
        for (std::size_t i = 0; i < *value_; ++i)
            line.remove_prefix(line.find(syntax_.delimiter()) + 1);
        if (!parseNumber(line.substr(0, line.find(syntax_.delimiter())))) return false;
        row.remove_prefix(end == kNone ? row.size() : end + 1);
    }
    return true;
}

// The same for two quotes that are further apart than the record limit, with some bad rows between
// them: the first line, the last line and most others have as many fields as the header.
bool CsvFormat::resemblesRows(BytesView row) const
{
    std::size_t lines = 0;
    std::size_t fitting = 0;
    for (; !row.empty(); ++lines) {
        const BytesView line = row.substr(0, row.find('\n'));
        row.remove_prefix(std::min(line.size() + 1, row.size()));
        if (std::ranges::count(line, syntax_.delimiter()) + 1 == std::ptrdiff_t(columns_))
            ++fitting;
        else if (lines == 0 || row.empty())
            return false;
    }
    return columns_ > 1 && fitting * 10 >= lines * 9;
}

Result<CsvFormat::Column> CsvFormat::find(const std::string& wanted,
                                          const std::vector<std::string>& names) const
{
    const std::vector<std::size_t> found = columnsNamed(wanted, names);
    if (found.empty())
        return Error{Errc::kInvalid, "csv column '" + wanted + "' not found: the file "
                                         + nameAdvice(wanted, names) + delimiterAdvice(names)};
    if (found.size() > 1)
        return Error{Errc::kInvalid,
                     "csv column '" + wanted
                         + "' is ambiguous: it appears twice in the header, as columns "
                         + std::to_string(found[0] + 1) + " and " + std::to_string(found[1] + 1)
                         + ": rename one of them in the file or with --columns"};
    return Column(found[0]);
}

Result<std::size_t> CsvFormat::findValue(const std::string& wanted,
                                         const std::vector<std::string>& names)
{
    const bool essential = std::ranges::count(keyFields_, wanted) > 0 || wanted == schema_.timeField
                           || wanted == schema_.valueField || wanted == schema_.typeField;
    if (values_.isTableField(wanted, TableFields::Kind::kEnvelope)
        && columnsNamed(wanted, names).empty())
        return kAbsentCsvField;
    if (dialect_.unionByName && !essential && columnsNamed(wanted, names).empty()) {
        placeField(missing_, wanted);
        return kAbsentCsvField;
    }
    FS_TRY(const Column column, find(wanted, names));
    return *column;
}

Status CsvFormat::findValues(const std::vector<std::string>& names)
{
    missing_.clear();
    valueColumns_.clear();
    ofKey_.clear();
    for (std::size_t i = 0; i < values_.count(); ++i) {
        FS_TRY(valueColumns_.emplace_back(), findValue(values_.name(i), names));
        ofKey_.push_back(
            values_.isTable()
            || (values_.shapes() && std::ranges::count(keyFields_, values_.name(i)) > 0));
    }
    inputColumns_.clear();
    for (std::size_t i = 0; shaper_ && i < shaper_->inputNames().size(); ++i) {
        FS_TRY(inputColumns_.emplace_back(), findValue(shaper_->inputNames()[i], names));
    }
    return {};
}

std::optional<std::size_t> CsvFormat::headerEnd(BytesView text, Beyond beyond) const
{
    if (!dialect_.detectsLayout) return std::nullopt;
    const auto header = findCsvHeader(text, beyond == Beyond::kNothing, dialect_, wanted_);
    if (header) return header->end;
    return beyond == Beyond::kUnknown ? std::optional<std::size_t>(0) : std::nullopt;
}

Status CsvFormat::readHeader(BytesView raw)
{
    if (const auto header =
            dialect_.detectsLayout ? findCsvHeader(raw, true, dialect_, wanted_) : std::nullopt) {
        raw.remove_prefix(header->begin);
        dialect_.delimiter = header->delimiter;
        dialect_.padded = header->padded;
        syntax_ = CsvSyntax(dialect_);
    }
    const BytesView line = withoutLineEnd(raw);
    if (syntax_.split(line, fields_) != RejectReason::kNone)
        return Error{
            Errc::kInvalid,
            "csv header cannot be read: a quoted column name is not closed, or text follows its "
            "closing quote: check the first line of the source, and --delimiter"};
    if (trimmed(line).empty())
        return Error{Errc::kInvalid,
                     "csv header cannot be read: the first line is blank: start the source with "
                     "its column names"};
    if (dialect_.header && line.find('\r') != kNone)
        return Error{Errc::kInvalid,
                     "csv header cannot be read: its lines end with carriage returns only: convert "
                     "them with tr '\\r' '\\n'"};
    ByteArena arena;
    std::vector<std::string> names;
    for (const CsvField& field : fields_)
        names.push_back(dialect_.header ? Bytes(trimmed(syntax_.text(field, arena)))
                                        : "column" + std::to_string(names.size() + 1));
    if (dialect_.header && names.size() > 1) header_ = withoutByteOrderMark(line);
    if (dialect_.columns.empty()) return takeColumns(names);
    if (dialect_.columns.size() == names.size()) return takeColumns(dialect_.columns);
    return Error{Errc::kInvalid, "--columns has " + std::to_string(dialect_.columns.size())
                                     + " names, the header " + std::to_string(names.size())
                                     + ": name every column" + delimiterAdvice(names)};
}

Status CsvFormat::takeColumns(const std::vector<std::string>& names)
{
    columns_ = names.size();
    if (!hasHeader() && columns_ > 1) {
        for (const std::string& name : names)
            header_ += name + syntax_.delimiter();
        header_.pop_back();
    }
    for (const char c : header_)
        headerBytes_.set(static_cast<unsigned char>(c));
    if (values_.shapes()) {
        const auto value = std::find(names.begin(), names.end(), schema_.valueField);
        if (value != names.end()) value_ = static_cast<std::size_t>(value - names.begin());
        return findValues(names);
    }
    const auto findOptional = [&](const std::string& wanted) -> Result<Column> {
        return wanted.empty() ? Result<Column>(Column()) : find(wanted, names);
    };
    const bool named = !schema_.keyField.empty();
    Result<Column> key = find(named ? schema_.keyField : "key", names);
    if (!key.ok() && !named) return key.error().during("no --key was given");
    if (!key.ok()) return key.error();
    FS_TRY(time_, findOptional(schema_.timeField));
    FS_TRY(type_, findOptional(schema_.typeField));
    FS_TRY_STATUS(findValues(names));
    if (values_.numbers() > 0 && valueColumns_.front() != kAbsentCsvField)
        value_ = valueColumns_.front();
    key_ = **key;
    return {};
}

std::optional<RowSyntax> CsvFormat::rowSyntax() const
{
    // The scan relies on a delimiter and a quote that are no part of a line end or a character.
    const auto isUsual = [](char c) { return c == '\t' || (c >= ' ' && c <= '~'); };
    const char quote = dialect_.quote.value_or('"');
    const bool usual = isUsual(dialect_.delimiter) && isUsual(quote) && quote > ' '
                       && dialect_.quote != dialect_.delimiter;
    if (dialect_.escape || !usual || columns_ == 0) return std::nullopt;
    return RowSyntax{dialect_.delimiter, dialect_.quote};
}

bool CsvFormat::mayBeHeader(BytesView row) const
{
    if (row.size() - header_.size() > 2) return false;
    return std::ranges::all_of(withoutLineEnd(row), [this](char c) {
        return headerBytes_[static_cast<unsigned char>(c)];
    });
}

void CsvFormat::parseColumns(const RowRun& run, ParsedBatch& out)
{
    // Comments may come before the header, which names the columns.
    if (!shaper_ || columns_ == 0 || dialect_.padded) return RecordFormat::parseColumns(run, out);
    readCsvColumns(run, {syntax_, columns_, inputColumns_}, shaper_->inputs(), out.arena);
    shaper_->shape(run, out);
}

RejectReason CsvFormat::parse(BytesView raw, RecordView& record, ParsedBatch& out)
{
    const BytesView line = withoutLineEnd(raw);
    if (syntax_.behindBlanks(line, 0) == line.size()) return RejectReason::kBlankLine;
    // Files that were joined bring their headers along.
    if (line.size() - header_.size() <= kByteOrderMark.size()
        && withoutByteOrderMark(line) == header_) {
        record.kind = RecordKind::kHeader;
        return RejectReason::kNone;
    }
    if (const RejectReason reason = syntax_.split(line, fields_); reason != RejectReason::kNone)
        return reason;
    const auto isBare = [](const CsvField& field) { return !field.quoted && field.text.empty(); };
    if (dialect_.skipsEmptyRows.value_or(dialect_.detectsLayout && !values_.isTable())
        && std::ranges::all_of(fields_, isBare))
        return RejectReason::kBlankLine;
    if (fields_.size() < columns_) return RejectReason::kTooFewFields;
    const bool emptyOne = fields_.size() == columns_ + 1 && !fields_.back().quoted
                          && trimmed(fields_.back().text).empty();
    if (fields_.size() > columns_ && !emptyOne) return RejectReason::kTooManyFields;
    record.key = syntax_.text(fields_[key_], out.arena);
    if (type_) record.type = syntax_.text(fields_[*type_], out.arena);
    if (time_) {
        const auto time = parseEventTime(syntax_.text(fields_[*time_], out.arena));
        record.eventTimeMs = time.value_or(0);
        out.timesUnreadable += time ? 0U : 1U;
    }
    if (values_.count() == 0 && !values_.shapes()) return RejectReason::kNone;
    if (values_.plain()) return readValue(syntax_.text(fields_[*value_], out.arena), record.value);
    return values_.read(record, out, [&](std::size_t i) -> std::optional<BytesView> {
        if (valueColumns_[i] == kAbsentCsvField) return std::nullopt;
        const CsvField& field = fields_[valueColumns_[i]];
        // Blanks are a key of their own, as they are where no row is shaped.
        const BytesView written = ofKey_[i] ? field.text : trimmed(field.text);
        if (!field.quoted && written.empty()) return std::nullopt;
        return syntax_.text(field, out.arena);
    });
}

}  // namespace

Result<std::unique_ptr<RecordFormat>> makeCsvFormat(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(ValueFields values, ValueFields::of(schema, source, EmptyFields::kEmptyText));
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    auto format = std::make_unique<CsvFormat>(schema, keyFieldsOf(own), dialect, std::move(values));
    if (!format->hasHeader()) FS_TRY_STATUS(format->takeColumns(dialect.columns));
    return {std::move(format)};
}

}  // namespace foreshard
