#include "engine/query/pipeline/table/table_sample.h"

#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/json/json_view.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace foreshard::sql {
namespace {

constexpr std::size_t kSampledColumnsMax = 2000;

class SampleBuilder {
public:
    // SIZE_MAX: there are too many columns.
    std::size_t columnNamed(BytesView name)
    {
        const auto known = places_.find(name);
        if (known != places_.end()) return known->second;
        if (seen_.size() == kSampledColumnsMax) return SIZE_MAX;
        sample.columns.push_back({std::string(name)});
        seen_.emplace_back();
        return places_[values.keep(name)] = seen_.size() - 1;
    }

    // The value must outlive the builder.
    void add(std::size_t column, BytesView value)
    {
        if (column != SIZE_MAX && seen_[column].insert(value).second)
            sample.columns[column].values.emplace_back(value);
    }

    TableSample sample;
    ValueContext values;

private:
    std::unordered_map<BytesView, std::size_t> places_;
    std::vector<std::unordered_set<BytesView>> seen_;
};

class CsvSampler {
public:
    CsvSampler(const Dialect& dialect, const std::vector<std::string>& wanted)
        : given_(dialect), dialect_(dialect), wanted_(wanted)
    {
    }

    void read(const TextPiece& piece)
    {
        BytesView text = withoutByteOrderMark(piece.text);
        if (piece.startsFile) readHeader(text);
        const CsvSyntax syntax(dialect_);
        for (std::size_t end = 0, lines = 0; end < text.size();) {
            constexpr std::size_t kRowLinesMax = 100;
            end = std::min(text.find('\n', end), text.size() - 1) + 1;
            const BytesView row = withoutLineEnd(text.substr(0, end));
            const RejectReason reason = syntax.split(row, fields_);
            if (reason == RejectReason::kUnclosedQuote && ++lines < kRowLinesMax) continue;
            text.remove_prefix(std::exchange(end, 0));
            lines = 0;
            if (reason == RejectReason::kNone && row != header_
                && (dialect_.comment.empty() || !row.starts_with(dialect_.comment)))
                addRow(syntax);
        }
    }

    SampleBuilder builder;

private:
    void readHeader(BytesView& text)
    {
        std::vector<std::string> names = given_.columns;
        const auto header =
            wanted_.empty() && given_.detectsLayout
                ? guessCsvHeader(text, given_)
                : findCsvHeader(text, true, given_,
                                given_.detectsLayout ? wanted_ : std::vector<std::string>());
        if (header && given_.header) {
            if (names.empty()) names = header->names;
            if (places_.empty() && given_.detectsLayout)
                describeLayout(text, *header, given_, builder.sample.layout);
            dialect_.delimiter = header->delimiter;
            dialect_.padded = header->padded;
            header_ = withoutLineEnd(text.substr(header->begin, header->end - header->begin));
            text.remove_prefix(header->end);
        }
        place(names);
    }

    void place(const std::vector<std::string>& names)
    {
        places_.assign(names.size(), SIZE_MAX);
        for (const std::string& name : wanted_.empty() ? names : wanted_)
            for (const std::size_t i : columnsNamed(name, names))
                if (!name.empty()) places_[i] = builder.columnNamed(name);
    }

    void addRow(const CsvSyntax& syntax)
    {
        const auto isBare = [](const CsvField& field) {
            return !field.quoted && field.text.empty();
        };
        if (std::ranges::all_of(fields_, isBare)) {
            builder.sample.hasEmptyRows = builder.sample.hasEmptyRows || fields_.size() > 1;
            return;
        }
        if (places_.empty()) {
            std::vector<std::string> names;
            while (names.size() < fields_.size())
                names.push_back("column" + std::to_string(names.size() + 1));
            place(names);
        }
        if (fields_.size() == places_.size() + 1 && isBare(fields_.back())) fields_.pop_back();
        for (std::size_t i = 0; fields_.size() == places_.size() && i < fields_.size(); ++i) {
            if (places_[i] == SIZE_MAX) continue;
            const BytesView value = trimmed(syntax.text(fields_[i], builder.values.texts));
            if (!value.empty() && std::ranges::count(dialect_.nulls, value) == 0)
                builder.add(places_[i], value);
        }
    }

    const Dialect& given_;
    Dialect dialect_;
    const std::vector<std::string>& wanted_;
    BytesView header_;
    ColumnList places_;  // by field: its column in the sample
    std::vector<CsvField> fields_;
};

// Takes the next object off `text`. Empty at the end.
BytesView nextObject(BytesView& text)
{
    text.remove_prefix(std::min(text.find('{'), text.size()));
    int depth = 0;
    bool quoted = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '\\') ++at;
        if (c == '"') quoted = !quoted;
        if (!quoted) depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
        if (depth == 0) return std::exchange(text, text.substr(at + 1)).substr(0, at + 1);
        // A string cannot span lines, so the object is damaged.
        if (quoted && c == '\n') return std::exchange(text, text.substr(at + 1)).substr(0, 1);
    }
    return {};
}

BytesView rowOfEvent(BytesView event, ValueContext& values)
{
    if (const BytesView payload = json::member(event, "payload", values); !isNull(payload))
        event = payload;
    const BytesView after = json::member(event, "after", values);
    return isNull(after) && isNull(json::member(event, "op", values)) ? event : after;
}

}  // namespace

TableSample sampleCsv(std::span<const TextPiece> pieces, const Dialect& dialect,
                      const std::vector<std::string>& wanted)
{
    CsvSampler sampler(dialect, wanted);
    for (const TextPiece& piece : pieces)
        sampler.read(piece);
    return std::move(sampler.builder.sample);
}

TableSample sampleJson(std::span<const TextPiece> pieces, bool debezium)
{
    SampleBuilder builder;
    builder.sample.isJson = true;
    json::Validator validator;
    for (const TextPiece& piece : pieces) {
        BytesView text = piece.text;
        for (BytesView row = nextObject(text); !row.empty(); row = nextObject(text)) {
            if (isNull(validator.valueOf(row))) continue;
            for (json::Items items(debezium ? rowOfEvent(row, builder.values) : row);
                 items.isObject() && items.next();) {
                const BytesView name = json::textOf(items.name(), builder.values);
                if (name.empty()) continue;
                const std::size_t column = builder.columnNamed(name);
                if (items.value() != "null") builder.add(column, items.value());
            }
        }
    }
    return std::move(builder.sample);
}

}  // namespace foreshard::sql
