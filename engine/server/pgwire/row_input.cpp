#include "engine/server/pgwire/row_input.h"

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

bool endsField(BytesView data, char delimiter)
{
    return data.empty() || data[0] == delimiter || data[0] == '\n' || data[0] == '\r';
}

struct InputField {
    InputValue value;
    BytesView written;  // empty in the binary form
};

// In COPY, as in PostgreSQL, a quote may also open in the middle of a field.
Result<InputField> takeField(BytesView& data, const CopyFormat& format, bool isCopy)
{
    const BytesView start = data;
    const char escape = format.escape.value_or(format.quote);
    std::string text;
    bool isQuoted = false;
    while (!data.empty() && (isQuoted || !endsField(data, format.delimiterOrDefault()))) {
        const char c = data[0];
        data.remove_prefix(1);
        if (isQuoted && c == escape && (data.starts_with(format.quote) || data.starts_with(c))) {
            text += data[0];
            data.remove_prefix(1);
        } else if (format.isCsv && c == format.quote && (isCopy || start[0] == c)) {
            isQuoted = !isQuoted;
        } else {
            text += !format.isCsv && c == '\\' && !data.empty() ? takeCopyEscape(data) : c;
        }
    }
    if (isQuoted) return malformedInput("a quote does not end", "double each quote in a value");
    return InputField{{InputKind::kText, std::move(text)},
                      start.substr(0, start.size() - data.size())};
}

bool namesColumn(const std::vector<std::string>& names, const sql::Field& column)
{
    return std::ranges::any_of(names, [&column](const std::string& name) {
        return name == "*" || sameName(name, column.name);
    });
}

InputKind kindOfField(const InputField& field, const CopyFormat& format, const sql::Field& column)
{
    if (format.isBinary) return field.value.kind;
    if (field.written == format.defaultMark) return InputKind::kDefault;
    const std::string null = format.nullOrDefault();
    const bool isNull = field.written == null
                            ? !namesColumn(format.forceNotNull, column)
                            : field.value.text == null && namesColumn(format.forceNull, column);
    return isNull ? InputKind::kNull : InputKind::kText;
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
        if (!input_.format.hasHeader || data_.empty() || endMarkerBytes() > 0) return {};
        FS_TRY(const std::vector<InputField> names, takeLine());
        const auto isName = [](const InputField& field, const sql::Field& column) {
            return field.value.text == column.name;
        };
        if (input_.format.matchesHeader && !std::ranges::equal(names, columns_, isName))
            return malformedInput("it does not have the names of the columns",
                                  "list the columns in the order of the header");
        if (input_.isHeaderBinding) places_.clear();
        for (std::size_t i = 0; input_.isHeaderBinding && i < names.size(); ++i) {
            FS_TRY(const std::size_t place, placeOf(names[i].value.text));
            if (std::ranges::count(places_, place) > 0)
                return malformedInput("column \"" + names[i].value.text + "\" is named twice",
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
        if (const std::size_t marker = endMarkerBytes(); marker > 0 || data_.empty()) {
            if (data_.find_first_not_of("\r\n", marker) == BytesView::npos)
                return std::optional<InputRow>();
            return malformedInput("more data follows the end marker",
                                  "remove the marker, or quote it if it is a value");
        }
        FS_TRY(std::vector<InputField> fields,
               input_.format.isBinary ? takeBinaryRow() : takeLine());
        if (fields.size() != places_.size())
            return malformedInput("it has " + std::to_string(fields.size()) + " values for "
                                      + std::to_string(places_.size()) + " columns",
                                  "check the delimiter and the list of columns");
        InputRow row(columns_.size());
        for (std::size_t i = 0; i < fields.size(); ++i) {
            fields[i].value.kind = kindOfField(fields[i], input_.format, columns_[places_[i]]);
            row[places_[i]] = std::move(fields[i].value);
        }
        return std::optional(std::move(row));
    }

private:
    // 0 if the data does not begin with one.
    std::size_t endMarkerBytes() const
    {
        const bool isMarker = input_.format.isBinary
                                  ? data_.starts_with(kBinaryCopyEnd)
                                  : !input_.isHeaderBinding && data_.starts_with("\\.")
                                        && endsField(data_.substr(2), '\n');
        return isMarker ? 2 : 0;
    }

    // The first line decides whether a carriage return alone ends a line.
    Status takeLineEnd()
    {
        const bool isReturn = data_.starts_with('\r') && !data_.starts_with("\r\n");
        data_.remove_prefix(data_.starts_with("\r\n") ? 2 : 1);
        if (std::exchange(endsWithReturn_, isReturn).value_or(isReturn) == isReturn) return {};
        return malformedInput("it has another kind of line break than the first line",
                              input_.format.isCsv
                                  ? "quote a value with a carriage return or newline"
                                  : R"(write a carriage return as \r, a newline as \n)");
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

    Result<std::vector<InputField>> takeLine()
    {
        std::vector<InputField> fields;
        while (fields.size() <= sql::planner::kRowColumnsMax) {
            FS_TRY(fields.emplace_back(), takeField(data_, input_.format, !input_.isHeaderBinding));
            if (data_.empty()) break;
            if (data_[0] != input_.format.delimiterOrDefault()) {
                FS_TRY_STATUS(takeLineEnd());
                break;
            }
            data_.remove_prefix(1);
        }
        return fields;
    }

    Result<std::vector<InputField>> takeBinaryRow()
    {
        BodyReader body(data_);
        std::vector<InputField> fields(std::min(body.count(), columns_.size() + 1),
                                       {{InputKind::kNull}, {}});
        for (std::size_t i = 0; i < std::min(fields.size(), columns_.size()); ++i) {
            const std::optional<BytesView> value = body.value();
            if (!value) continue;
            const std::int64_t oid = wireTypeOf(columns_[i].type, sql::SqlDialect::kPostgres).oid;
            fields[i].value.kind = InputKind::kText;
            FS_TRY(fields[i].value.text, textOfBinary(*value, oid));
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
    std::optional<bool> endsWithReturn_;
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
    Bytes decoded;
    if (input.format.encoding.value_or("UTF8") != "UTF8" && !input.format.isBinary) {
        FS_TRY(const ClientEncoding encoding, ClientEncoding::named(*input.format.encoding));
        FS_TRY(decoded, encoding.decoded(data));
        data = decoded;
    }
    for (const auto* const names : {&input.format.forceNull, &input.format.forceNotNull})
        for (const std::string& name : *names)
            if (std::ranges::none_of(columns, std::bind_front(namesColumn, std::vector{name})))
                return sql::withState(
                    sql::SqlState::kUndefinedColumn,
                    Error{Errc::kInvalid, "COPY has no column \"" + readable(name) + '"'}
                        .withAdvice("correct FORCE_NULL or FORCE_NOT_NULL"));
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
