// Evaluates SourceTable::time for the parsers.
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/format/computed_time.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/steps/cell_reader.h"
#include "engine/query/pipeline/steps/source_rows.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// Makes the columns of an expression positions in `used`.
void renumberColumns(Scalar& value, ColumnList& used)
{
    for (Scalar& argument : value.arguments)
        renumberColumns(argument, used);
    if (value.kind != Scalar::Kind::kColumn) return;
    const auto column = static_cast<std::size_t>(value.cell);
    value.cell = std::ranges::find(used, column) - used.begin();
    if (value.cell == std::ssize(used)) used.push_back(column);
}

class TableTimes final : public ComputedTime {
public:
    Status compile(const SourceTable& table, const TableFields& fields, const Dialect& dialect,
                   bool readsAsInsert)
    {
        Scalar time = *table.time;
        ColumnList used;
        renumberColumns(time, used);
        FS_TRY(time_, Evaluator::compile(time));
        FS_TRY(cells_, CellReader::of(dialect, readsAsInsert));
        fitsValues_ = readsAsInsert;
        isRequired_ = table.envelope == Envelope::kNone;
        for (const std::size_t i : used) {
            columns_.push_back(table.columns[i]);
            if (table.envelope != Envelope::kDebezium) {
                places_.push_back({fields_.size(), fields_.size()});
                fields_.push_back(i);
                continue;
            }
            const std::string& name = table.columns[i].name;
            addEventField(std::ranges::count(table.metadata, i) > 0 ? name : "after." + name,
                          fields);
        }
        return {};
    }

    const std::vector<std::size_t>& fields() const override { return fields_; }
    bool isRequired() const override { return isRequired_; }

    std::vector<std::int64_t> timesOf(std::span<const TextColumn> texts) const override
    {
        RowBatch rows(columns_);
        rows.origins.resize(texts.empty() ? 0 : texts[0].size());
        ValueContext values;
        for (std::size_t i = 0; i < places_.size(); ++i) {
            const Place& place = places_[i];
            JsonScan scan({place.member}, {true});
            for (std::size_t row = 0; row < rows.size(); ++row) {
                BytesView text = texts[place.field][row];
                if (isNull(text)) text = texts[place.otherField][row];
                if (!place.member.empty() && !isNull(text))
                    text = scan.read(text) && scan.at(0).isPlain() ? values.keep(scan.at(0).text)
                                                                   : kNullText;
                cells_.append(text, values.texts, rows.columns[i]);
                if (fitsValues_) cells_.fit(rows.columns[i], row, text);
            }
        }
        Column times = time_.evaluate(rows, values);
        for (std::int64_t& cell : times.cells) {
            cell = millisOfCell(cell, times.type);
            if (!isEventTime(cell)) cell = kNoTime;
        }
        return std::move(times.cells);
    }

private:
    // Where a column's text is, by positions in fields_.
    struct Place {
        std::size_t field = 0;
        std::size_t otherField = 0;  // if the first is NULL
        std::string member = {};     // of that field, if it is an object
    };

    // An event is either bare or within `payload`.
    void addEventField(const std::string& path, const TableFields& table)
    {
        const std::size_t dot = path.starts_with('_') ? std::string::npos : path.find('.');
        const std::string name = path.substr(0, dot);
        places_.push_back({fields_.size(), fields_.size() + 1,
                           dot == std::string::npos ? "" : path.substr(dot + 1)});
        for (const std::string& field : {name, path.starts_with('_') ? name : "payload." + name})
            fields_.push_back(static_cast<std::size_t>(std::ranges::find(table.names, field)
                                                       - table.names.begin()));
    }

    Fields columns_;
    std::vector<Place> places_;  // by column
    std::vector<std::size_t> fields_;
    Evaluator time_;
    CellReader cells_;
    bool fitsValues_ = false;  // the time is computed from exactly the values of its row
    bool isRequired_ = true;
};

// See ChangeRules::hasClock. Neither a snapshot nor the commits are ordered by a row's own time.
class HeartbeatTimes final : public ComputedTime {
public:
    explicit HeartbeatTimes(std::size_t field) : fields_{field} {}

    const std::vector<std::size_t>& fields() const override { return fields_; }
    bool isRequired() const override { return false; }

    std::vector<std::int64_t> timesOf(std::span<const TextColumn> texts) const override
    {
        std::vector<std::int64_t> times(texts[0].size());
        std::ranges::transform(texts[0], times.begin(), [](BytesView text) {
            const std::int64_t ms = wholeInteger(text).value_or(0);
            return ms > 0 && isEventTime(ms) ? ms : kNoTime;
        });
        return times;
    }

private:
    std::vector<std::size_t> fields_;
};

}  // namespace
}  // namespace foreshard::sql

namespace foreshard {

Result<std::shared_ptr<const ComputedTime>> ComputedTime::of(const StreamSchema& schema,
                                                             std::size_t source)
{
    const Error damaged{Errc::kCorrupt,
                        "the job's event time does not match its plan: stream.schema is damaged: "
                        "restore the data directory from a backup"};
    FS_TRY(const auto plan, sql::planOf(schema));
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    const std::optional<TableFields> fields = TableFields::of(schema, source);
    if (!plan || !fields || !plan->sources.at(source).time) return damaged;
    if (const auto& rules = plan->sources[source].rules; rules && rules->hasClock) {
        const auto field = std::ranges::find(fields->names, "ts_ms");
        if (field == fields->names.end()) return damaged;
        return {std::make_shared<sql::HeartbeatTimes>(field - fields->names.begin())};
    }
    const auto times = std::make_shared<sql::TableTimes>();
    FS_TRY_STATUS(times->compile(plan->sources[source], *fields, dialect,
                                 sql::readsTextsAsInsert(*plan, schema, source)));
    if (times->fields().empty() || std::ranges::max(times->fields()) >= fields->names.size())
        return damaged;
    return {times};
}

}  // namespace foreshard
