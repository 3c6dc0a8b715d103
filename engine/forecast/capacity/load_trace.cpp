#include "engine/forecast/capacity/load_trace.h"

#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/field_forms.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/form_detection.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/text_decoder.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace foreshard {
namespace {

constexpr std::int64_t kTraceMinuteMs = 60'000;
constexpr std::int64_t kTraceStepsMax = 5'000'000;
constexpr double kTraceGap = std::numeric_limits<double>::quiet_NaN();

struct TraceRow {
    std::size_t line = 0;
    std::vector<std::string> fields;
};
struct TraceTable {
    std::vector<std::string> names;
    std::vector<TraceRow> rows;
    char delimiter = ',';
};
struct TracePoint {
    std::int64_t ms = 0;
    double value = 0;
};

Error badTraceLine(std::size_t line, const std::string& cause)
{
    return {Errc::kInvalid,
            "line " + std::to_string(line) + " " + cause + ": correct or remove the line"};
}

Result<Bytes> decodeTrace(std::string_view csv)
{
    TextDecoder decoder({});
    decoder.give(csv);
    Bytes text;
    for (;;) {
        const auto part = decoder.take(true);
        if (!part.ok()) return part.error();
        if (part->empty()) return text;
        text += *part;
    }
}

// Rewrites dates and numbers that a source would detect, to their usual forms.
Status normalizeTrace(TraceTable& table)
{
    constexpr std::size_t kSampledRows = 2000;
    for (std::size_t column = 0; column < table.names.size(); ++column) {
        std::vector<std::string> values;
        for (std::size_t i = 0; i < table.rows.size(); i += table.rows.size() / kSampledRows + 1)
            values.push_back(table.rows[i].fields[column]);
        DetectedForms found;
        detectDates(values, found);
        if (!found.doubts.empty())
            return Error{Errc::kInvalid, "the order of day and month in " + values[0]
                                             + " is ambiguous: write the dates as 2026-03-01"};
        if (found.words.empty()) detectNumbers(values, 1, found);
        if (found.words.empty()) continue;
        StreamSchema schema;
        schema.dialect = found.words;
        FS_TRY(const Dialect dialect, dialectOf(schema));
        FS_TRY(const FieldForms forms, FieldForms::of(dialect));
        for (TraceRow& row : table.rows) {
            ByteArena arena;
            BytesView text = row.fields[column];
            if (forms.hasPlainNumbers())
                forms.convertTime(text, TimeForm::kIso, arena);
            else
                text = forms.plainNumber(text, arena).value_or(text);
            row.fields[column] = std::string(text);
        }
    }
    return {};
}

Result<TraceTable> splitTrace(BytesView text)
{
    TraceTable table;
    Dialect dialect;
    dialect.comment = "#";
    const CsvHeader header = guessCsvHeader(text, dialect).value_or(CsvHeader{});
    table.delimiter = dialect.delimiter = header.delimiter;
    std::size_t number = lineFeeds(text.substr(0, header.begin)) + 1;
    std::vector<CsvField> fields;
    for (text.remove_prefix(header.begin); !text.empty(); ++number) {
        const std::size_t length = std::min(text.find('\n'), text.size() - 1) + 1;
        const BytesView line = withoutLineEnd(text.substr(0, length));
        text.remove_prefix(length);
        if (line.find_first_not_of(" \t,;") == BytesView::npos || line.starts_with('#')) continue;
        if (CsvSyntax(dialect).split(line, fields) != RejectReason::kNone)
            return badTraceLine(number, "is not valid CSV");
        TraceRow row{number, {}};
        for (const CsvField& field : fields)
            row.fields.emplace_back(trimmed(field.text));
        while (row.fields.size() > std::max<std::size_t>(table.names.size(), 1)
               && row.fields.back().empty())
            row.fields.pop_back();
        if (table.names.empty())
            table.names = std::move(row.fields);
        else if (row.fields.size() != table.names.size())
            return badTraceLine(number, "does not have as many fields as the header");
        else
            table.rows.push_back(std::move(row));
    }
    if (table.rows.size() < 2)
        return Error{Errc::kInvalid,
                     "the file has fewer than two rows: give a CSV file with a header and one row "
                     "for each step"};
    FS_TRY_STATUS(normalizeTrace(table));
    return table;
}

Result<std::size_t> valueColumnOf(const TraceTable& table, const std::string& wanted)
{
    if (wanted.empty()) {
        const std::vector<std::string>& row = table.rows.front().fields;
        const bool isLoadFirst = row.size() == 2 && parseNumber(row[0]) && !parseNumber(row[1])
                                 && parseEventTime(row[1]);
        return isLoadFirst ? 0 : row.size() - 1;
    }
    std::string names;
    for (std::size_t column = 0; column < table.names.size(); ++column) {
        if (table.names[column] == wanted) return column;
        names += (column > 0 ? ", " : "") + table.names[column];
    }
    return Error{Errc::kInvalid, "there is no column '" + wanted + "': set --column to one of "
                                     + names.substr(0, 200)};
}

// The first column with a written time, or else a first column with a Unix time.
std::optional<std::size_t> timeColumnOf(const TraceTable& table, std::size_t valueColumn)
{
    const std::vector<std::string>& fields = table.rows.front().fields;
    for (std::size_t column = 0; column < fields.size(); ++column)
        if (!parseNumber(fields[column]) && parseEventTime(fields[column])) return column;
    if (valueColumn != 0 && parseNumber(fields[0]).value_or(0) >= 1e8) return 0;
    return {};
}

Result<std::vector<TracePoint>> pointsOf(const TraceTable& table, std::size_t valueColumn,
                                         std::optional<std::size_t> timeColumn, std::int64_t rowMs)
{
    std::vector<TracePoint> points;
    for (const TraceRow& row : table.rows) {
        TracePoint point{static_cast<std::int64_t>(points.size()) * rowMs, 1};
        if (timeColumn) {
            const auto ms = parseEventTime(row.fields[*timeColumn]);
            if (!ms) return badTraceLine(row.line, "has no valid time");
            point.ms = *ms;
        }
        if (timeColumn != valueColumn) {
            std::string text = row.fields[valueColumn];
            if (table.delimiter == ';') std::ranges::replace(text, ',', '.');
            point.value = text.empty() || text == "NaN" || text == "nan"
                              ? kTraceGap
                              : parseNumber(text).value_or(-1);
            if (point.value < 0 || point.value > 1e30)
                return badTraceLine(row.line, "has '" + text.substr(0, 40) + "' in column '"
                                                  + table.names[valueColumn]
                                                  + "', which is not a load of zero or more");
        }
        points.push_back(point);
    }
    std::ranges::stable_sort(points, {}, &TracePoint::ms);
    return points;
}

Status checkPoints(const std::vector<TracePoint>& points)
{
    if (std::ranges::all_of(points, [](const TracePoint& one) { return std::isnan(one.value); }))
        return Error{Errc::kInvalid, "the load column is empty: choose another with --column"};
    for (std::size_t i = 1; i < points.size(); ++i) {
        if (points[i].ms - points[i - 1].ms <= 300 * kDayMs) continue;
        return Error{Errc::kInvalid,
                     "there is no row between " + isoMoment(points[i - 1].ms) + " and "
                         + isoMoment(points[i].ms)
                         + ": correct the wrong time, or remove the rows on one side"};
    }
    return {};
}

// The distance between samples; 0 if the points are events.
std::int64_t samplingMsOf(const std::vector<TracePoint>& points)
{
    std::vector<std::int64_t> distances;
    for (std::size_t i = 1; i < points.size(); ++i)
        distances.push_back(points[i].ms - points[i - 1].ms);
    std::ranges::sort(distances);
    const std::int64_t median = distances[distances.size() / 2];
    const std::int64_t spread =
        distances[distances.size() * 2 / 3] - distances[distances.size() / 10];
    return spread <= median / 5 ? median : 0;
}

Result<LoadTrace> binPoints(const std::vector<TracePoint>& points, std::int64_t samplingMs,
                            std::int64_t askedMs)
{
    const auto minutesOf = [](std::int64_t ms) {
        return std::max<std::int64_t>((ms + kTraceMinuteMs / 2) / kTraceMinuteMs, 1);
    };
    const std::int64_t minutes = minutesOf(askedMs > 0 ? askedMs : samplingMs);
    if (minutes < minutesOf(samplingMs))
        return Error{Errc::kInvalid,
                     "the rows are " + std::to_string(minutesOf(samplingMs))
                         + " minutes apart, which is longer than the step: omit --step"};
    if (minutes > 60)
        return Error{Errc::kInvalid, "the step is longer than an hour: give a finer trace"};
    const std::int64_t stepMs = minutes * kTraceMinuteMs;
    FS_CHECK(!points.empty());
    const std::int64_t start = floorTo(points.front().ms, kTraceMinuteMs);
    // Half a sample of slack keeps samples with jitter in their own steps.
    const std::int64_t origin = samplingMs > 0 ? points.front().ms - samplingMs / 2 : start;
    const std::int64_t steps = (points.back().ms - origin) / stepMs + 1;
    if (steps > kTraceStepsMax)
        return Error{
            Errc::kInvalid,
            "the times from " + isoMoment(start) + " to " + isoMoment(points.back().ms)
                + " make more than 5 million steps: remove wrong times or shorten the trace"};
    LoadTrace trace{start / kTraceMinuteMs, false, static_cast<int>(minutes),
                    std::vector<double>(static_cast<std::size_t>(steps))};
    std::vector<int> counts(trace.values.size());
    for (const TracePoint& point : points) {
        if (std::isnan(point.value)) continue;
        const auto step = static_cast<std::size_t>((point.ms - origin) / stepMs);
        trace.values[step] += point.value;
        ++counts[step];
    }
    for (std::size_t step = 0; samplingMs > 0 && step < counts.size(); ++step)
        trace.values[step] = counts[step] > 0 ? trace.values[step] / counts[step] : kTraceGap;
    return trace;
}

Result<LoadTrace> traceOf(std::string_view csv, const TraceOptions& options)
{
    FS_TRY(const auto text, decodeTrace(csv));
    FS_TRY(const auto table, splitTrace(withoutByteOrderMark(text)));
    FS_TRY(const auto valueColumn, valueColumnOf(table, options.column));
    const auto timeColumn = timeColumnOf(table, valueColumn);
    const std::int64_t askedMs = std::llround(std::min(options.stepMinutes, 1e4) * kTraceMinuteMs);
    if (!timeColumn && askedMs <= 0)
        return Error{
            Errc::kInvalid,
            "no column has ISO 8601 or Unix times: give the time between rows with --step"};
    FS_TRY(const auto points, pointsOf(table, valueColumn, timeColumn, askedMs));
    FS_TRY_STATUS(checkPoints(points));
    auto trace = binPoints(points, timeColumn == valueColumn ? 0 : samplingMsOf(points), askedMs);
    if (trace.ok()) trace->hasTimes = timeColumn.has_value();
    return trace;
}

}  // namespace

Result<LoadTrace> parseLoadTrace(const std::string& name, std::string_view csv,
                                 const TraceOptions& options)
{
    return traceOf(csv, options).during("cannot read the trace " + name);
}

}  // namespace foreshard
