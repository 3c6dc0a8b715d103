#include "engine/server/pgwire/row_input.h"

#include "engine/common/base/hex.h"
#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/names.h"
#include "engine/server/pgwire/values.h"
#include "engine/server/pgwire/wire.h"

#include <numeric>

namespace foreshard::pg {
namespace {

using InputKind = InputValue::Kind;
using InputRow = std::vector<InputValue>;

Error malformedInput(const std::string& problem, const std::string& advice)
{
    return sql::withState(sql::SqlState::kInvalidText,
                          Error{Errc::kInvalid, problem}.withAdvice(advice));
}

// Removes a line break, if the data begins with one or is empty.
bool takeLineEnd(BytesView& data)
{
    const std::size_t size = data.starts_with("\r\n") ? 2 : data.starts_with('\n') ? 1 : 0;
    data.remove_prefix(size);
    return size > 0 || data.empty();
}

bool endsField(BytesView data, char delimiter)
{
    return data.empty() || data[0] == delimiter || data[0] == '\n' || data.starts_with("\r\n");
}

// After a backslash.
char takeEscape(BytesView& data)
{
    const bool isHex = data[0] == 'x' && data.size() > 1
                       && std::isxdigit(static_cast<unsigned char>(data[1])) != 0;
    const BytesView digits = kHexDigits.substr(0, isHex ? 16 : 8);
    std::size_t code = 0;
    std::size_t used = isHex ? 1 : 0;
    for (; used < std::min<std::size_t>(3, data.size()); ++used) {
        const auto lower = static_cast<char>(std::tolower(static_cast<unsigned char>(data[used])));
        if (digits.find(lower) == BytesView::npos) break;
        code = code * digits.size() + digits.find(lower);
    }
    const std::size_t control = BytesView("bfnrtv").find(data[0]);
    const char plain = control == BytesView::npos ? data[0] : "\b\f\n\r\t\v"[control];
    data.remove_prefix(std::max<std::size_t>(used, 1));
    return used > 0 ? static_cast<char>(code) : plain;
}

// In COPY, as in PostgreSQL, a quote may also open in the middle of a field.
Result<InputValue> takeField(BytesView& data, const CopyFormat& format, bool isCopy)
{
    const BytesView written = data;
    InputValue value{InputKind::kText};
    bool isQuoted = false;
    while (!data.empty() && (isQuoted || !endsField(data, format.delimiterOrDefault()))) {
        const char c = data[0];
        data.remove_prefix(1);
        if (!format.isCsv || c != '"' || (!isCopy && written[0] != '"')) {
            value.text += !format.isCsv && c == '\\' && !data.empty() ? takeEscape(data) : c;
        } else if (isQuoted && data.starts_with('"')) {
            value.text += c;
            data.remove_prefix(1);
        } else {
            isQuoted = !isQuoted;
        }
    }
    if (isQuoted) return malformedInput("a quote does not end", "double each quote in a value");
    const bool isNull = written.substr(0, written.size() - data.size())
                        == format.null.value_or(format.isCsv ? "" : "\\N");
    return isNull ? InputValue{InputKind::kNull} : value;
}

// An object or array may be followed directly by the next one.
BytesView takeOuterValue(BytesView& data)
{
    std::size_t end = 0;
    bool isString = false;
    for (std::size_t depth = 0; end < data.size();) {
        const char c = data[end++];
        if (c == '"') isString = !isString;
        if (isString && c == '\\') ++end;
        if (isString) continue;
        if (c == '{' || c == '[') ++depth;
        if ((c == '}' || c == ']') && depth-- <= 1) break;
    }
    const BytesView value = data.substr(0, end);
    data.remove_prefix(value.size());
    return value;
}

class InputReader {
public:
    InputReader(const RowInput& input, BytesView data, const sql::Fields& columns)
        : input_(input), data_(data), columns_(columns), places_(columns.size())
    {
        std::iota(places_.begin(), places_.end(), 0);
    }

    Status readHeader()
    {
        if (input_.format.isBinary) {
            constexpr std::size_t kSignatureBytes = 11;
            BodyReader header(data_);
            const BytesView signature = header.bytes(kSignatureBytes);
            header.number(4);
            header.value();
            data_ = header.rest();
            if (header.ok() && signature == kBinaryCopySignature.substr(0, kSignatureBytes))
                return {};
            return malformedInput("the data lacks the binary header", "use FORMAT csv or text");
        }
        if (data_.starts_with("\xEF\xBB\xBF")) data_.remove_prefix(3);
        if (!input_.format.hasHeader || data_.empty()) return {};
        FS_TRY(const InputRow names, takeLine());
        if (input_.isHeaderBinding) places_.clear();
        for (std::size_t i = 0; input_.isHeaderBinding && i < names.size(); ++i) {
            FS_TRY(const std::size_t place, placeOf(names[i].text));
            if (std::ranges::count(places_, place) > 0)
                return malformedInput("column \"" + names[i].text + "\" is named twice",
                                      "remove one");
            places_.push_back(place);
        }
        return {};
    }

    // Nothing at the end.
    Result<std::optional<InputRow>> next()
    {
        if (input_.isJson) return nextObject();
        if (input_.isHeaderBinding && places_.size() > 1)
            data_.remove_prefix(std::min(data_.find_first_not_of("\r\n"), data_.size()));
        if (data_.empty() || isEndMarker()) return std::optional<InputRow>();
        FS_TRY(InputRow fields, input_.format.isBinary ? takeBinaryRow() : takeLine());
        if (fields.size() != places_.size())
            return malformedInput("it has " + std::to_string(fields.size()) + " values for "
                                      + std::to_string(places_.size()) + " columns",
                                  "check the delimiter and the list of columns");
        InputRow row(columns_.size());
        for (std::size_t i = 0; i < fields.size(); ++i)
            row[places_[i]] = std::move(fields[i]);
        return std::optional(std::move(row));
    }

private:
    bool isEndMarker() const
    {
        if (input_.format.isBinary) return data_ == kBinaryCopyEnd;
        return !input_.isHeaderBinding
               && (data_ == "\\." || data_ == "\\.\n" || data_ == "\\.\r\n");
    }

    Result<std::size_t> placeOf(const std::string& name) const
    {
        auto found = std::ranges::find(columns_, name, &sql::Field::name);
        if (found == columns_.end())
            found = std::ranges::find_if(
                columns_, [&name](const sql::Field& one) { return sameName(one.name, name); });
        if (found != columns_.end()) return static_cast<std::size_t>(found - columns_.begin());
        return sql::withState(
            sql::SqlState::kUndefinedColumn,
            Error{Errc::kInvalid, "the table has no column \"" + readable(name) + '"'}.withAdvice(
                "correct the name, or remove the value"));
    }

    Result<InputRow> takeLine()
    {
        InputRow fields;
        while (fields.size() <= sql::planner::kRowColumnsMax) {
            FS_TRY(fields.emplace_back(), takeField(data_, input_.format, !input_.isHeaderBinding));
            if (takeLineEnd(data_)) break;
            data_.remove_prefix(1);
        }
        return fields;
    }

    Result<InputRow> takeBinaryRow()
    {
        BodyReader body(data_);
        InputRow fields(std::min(body.count(), columns_.size() + 1), {InputKind::kNull});
        for (std::size_t i = 0; i < std::min(fields.size(), columns_.size()); ++i) {
            const std::optional<BytesView> value = body.value();
            if (!value) continue;
            const std::int64_t oid = wireTypeOf(columns_[i].type, sql::SqlDialect::kPostgres).oid;
            fields[i].kind = InputKind::kText;
            FS_TRY(fields[i].text, textOfBinary(*value, oid));
        }
        data_ = body.rest();
        if (!body.ok()) return malformedInput("it is incomplete", "send all of its values");
        return fields;
    }

    Result<std::optional<InputRow>> nextObject()
    {
        const Error invalid = malformedInput("it is not a JSON object",
                                             "send objects, one on each line or in an array");
        BytesView object;
        while (object.empty()) {
            if (array_.next()) {
                object = array_.value();
                continue;
            }
            if (data_.find_first_not_of(" \t\r\n") == BytesView::npos)
                return std::optional<InputRow>();
            const BytesView value = validator_.valueOf(takeOuterValue(data_));
            if (value.empty()) return invalid;
            array_ = JsonItems(value.starts_with('[') ? value : BytesView());
            if (!value.starts_with('[')) object = value;
        }
        if (!object.starts_with('{')) return invalid;
        InputRow row(columns_.size());
        sql::ValueContext context;
        for (JsonItems members(object); members.next();) {
            FS_TRY(const std::size_t place,
                   placeOf(Bytes(sql::json::textOf(members.name(), context))));
            row[place] = {InputKind::kJson, Bytes(members.value())};
        }
        return std::optional(std::move(row));
    }

    const RowInput& input_;
    BytesView data_;
    const sql::Fields& columns_;
    sql::ColumnList places_;  // of the fields of a line
    JsonItems array_{BytesView()};
    sql::json::Validator validator_;
};

}  // namespace

Result<RowInput> readCopyFromStatement(const Tokens& words)
{
    const DottedName table = dottedNameAt(words, 1);
    const std::size_t from = findWord(words, 0, {"from"});
    RowInput input{table.parts};
    for (std::size_t i = table.end; i < from && words[table.end].is("("); i += 2)
        if (i + 1 < from) input.columns.push_back(objectName(words[i + 1]));
    if (table.parts.empty()
        || from != table.end + 2 * input.columns.size() + !input.columns.empty())
        return sql::withState(sql::SqlState::kSyntaxError,
                              sql::planner::invalidAt(words[0].at, "syntax error in COPY")
                                  .withAdvice("write COPY table (columns) FROM STDIN"));
    if (!tokenAt(words, from + 1).is("stdin"))
        return sql::planner::refusedAt(words[from].at, "COPY from a file",
                                       "use FROM STDIN, or \\copy in psql");
    FS_TRY(input.format, readCopyOptions(words, from + 2, true));
    return input;
}

Status readInputRows(const RowInput& input, BytesView data, const sql::Fields& columns,
                     const TakeInputRow& take)
{
    InputReader reader(input, data, columns);
    FS_TRY_STATUS(reader.readHeader().during("the header"));
    for (std::uint64_t number = 1;; ++number) {
        const Result<std::optional<InputRow>> row = reader.next();
        if (row.ok() && !*row) return {};
        const Status taken = row.ok() ? take(**row) : row.error();
        if (!taken.ok()) return taken.error().during("row " + std::to_string(number));
    }
}

}  // namespace foreshard::pg
