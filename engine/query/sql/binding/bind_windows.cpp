// tumble(), hop(), cumulate() and session(), as table functions and in GROUP BY.
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/window_alignment.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_query.h"

#include <span>

namespace foreshard::sql::planner {
namespace {

constexpr std::int64_t kRowWindowsMax = 10'000;

Error windowUsage(const Syntax& call, bool takesTable = true)
{
    const std::string name = calledName(call);
    return invalidAt(call.at, name + "() has the wrong arguments: write " + name
                                  + (takesTable ? "(table, column, " : "(column, ")
                                  + (name == "session"    ? "gap)"
                                     : name == "hop"      ? "slide, size [, offset])"
                                     : name == "cumulate" ? "step, size [, offset])"
                                                          : "size [, offset])"));
}

Result<Relation> windowedRows(const Syntax& call, Catalog& catalog)
{
    const Syntax& table = call["args"].items[0];
    if (table["subLinkType"].text == "EXPR_SUBLINK") return bindQuery(table["subselect"], catalog);
    if (table["fields"].items.size() != 1) return windowUsage(call);
    FS_TRY(CatalogEntry* const entry, catalog.find(table["fields"].items[0].text, table.at));
    return catalog.read(*entry, table.at);
}

// Of INTERVAL '...' or of a plain text; otherwise empty.
const std::string& spanTextOf(const Syntax& span)
{
    return (span.type == "TypeCast" ? span["arg"] : span)["sval"].text;
}

// 0 unless the span is a whole number of months.
std::int64_t monthsOf(const Syntax& span)
{
    constexpr std::int64_t kMonthsMax = std::int64_t{12} * 90;
    const CalendarSpan parsed = parseCalendarSpan(spanTextOf(span)).value_or(CalendarSpan{});
    return parsed.ms == 0 && parsed.months > 0 && parsed.months <= kMonthsMax ? parsed.months : 0;
}

bool isInWeeks(const Syntax& span)
{
    const std::string text = lowerCase(spanTextOf(span));
    return text.ends_with('w') || text.ends_with("week") || text.ends_with("weeks");
}

Status checkLengths(const WindowSpec& spec, TextPosition at)
{
    const std::string step = spec.cumulates ? "step" : "slide";
    if (spec.everyMs > spec.sizeMs)
        return refusedAt(at, "a " + step + " longer than the window",
                         "give the " + step + " before the size");
    if (spec.sizeMs > spec.everyMs * kRowWindowsMax)
        return invalidAt(at, "a row would be in more than " + std::to_string(kRowWindowsMax)
                                 + " windows: use a longer " + step);
    const bool mixesUnits = (spec.sizeMonths == 0) != (spec.everyMonths == 0);
    if (!spec.cumulates && mixesUnits)
        return invalidAt(at,
                         "the slide and the size mix months with a duration: use months for both, "
                         "or for neither");
    if (spec.cumulates
        && (mixesUnits ? spec.everyMonths > 0 || kDayMs % spec.everyMs != 0
                       : spec.sizeMs % spec.everyMs != 0))
        return invalidAt(at, "the size is not a multiple of the step: change one of them");
    return {};
}

Result<WindowSpec> windowSpecOf(const Syntax& call, std::span<const Syntax> arguments,
                                ExpressionBinder& binder)
{
    constexpr std::int64_t kLongestMonthMs = 31 * kDayMs;
    const std::string name = calledName(call);
    const bool sessions = name == "session";
    const std::size_t lengths = name == "hop" || name == "cumulate" ? 2 : 1;
    if (arguments.size() < lengths || arguments.size() > lengths + (sessions ? 0 : 1))
        return windowUsage(call, call["args"].items.size() > arguments.size() + 1);
    std::array<std::int64_t, 3> spans{};
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const std::int64_t months = i < lengths && !sessions ? monthsOf(arguments[i]) : 0;
        FS_TRY(spans.at(i), months > 0 ? months * kLongestMonthMs : binder.bindSpan(arguments[i]));
        if (i < lengths && spans.at(i) <= 0)
            return invalidAt(arguments[i].at,
                             "the interval is not positive: use at least 1 millisecond");
    }
    if (sessions) return WindowSpec{spans[0]};
    WindowSpec spec{spans.at(lengths - 1),
                    spans[0],
                    spans.at(lengths),
                    name == "cumulate",
                    monthsOf(arguments[lengths - 1]),
                    monthsOf(arguments[0])};
    FS_TRY_STATUS(checkLengths(spec, call.at));
    const std::int64_t periodMs = spec.cumulates ? spec.sizeMs : spec.everyMs;
    if (arguments.size() == lengths && isInWeeks(arguments[spec.cumulates ? 1 : 0]))
        spec.offsetMs = alignmentOf({"1w", "", "", ""}, periodMs).value().offsetMs;
    if (spec.sizeMonths == 0) spec.offsetMs -= floorTo(spec.offsetMs, periodMs);
    return spec;
}

// Without SET time_zone, only whole days follow the zone of the tables.
Status followZone(WindowSpec& spec, const Catalog& catalog)
{
    const std::int64_t periodMs = spec.cumulates ? spec.sizeMs : spec.everyMs;
    std::string zone = catalog.timeZone;
    if (zone.empty() && periodMs % kDayMs == 0) zone = catalog.zoneOfTables();
    FS_TRY(const WindowAlignment alignment, alignmentOf({"", "", "", zone}, periodMs));
    spec.zone = alignment.zone;
    spec.offsetMs += alignment.offsetMs;
    return {};
}

constexpr std::array kBoundNames = {"window_start", "window_end", "window_time"};

// `arguments` begin with the time. Puts the window on the rows, and returns its bounds.
Result<ColumnList> addWindow(const Syntax& call, std::span<const Syntax> arguments,
                             WindowNode window, Relation& rows, Catalog& catalog)
{
    ExpressionBinder binder(catalog, rows);
    FS_TRY(const Scalar time, binder.bind(arguments[0]));
    if (time.type.kind != TypeKind::kTimestamp)
        return invalidAt(arguments[0].at, std::string("the window's time is ")
                                              + nameOf(time.type.kind)
                                              + ": use a TIMESTAMP column");
    if (!usesOnly(time, rows.node->columns))
        return refusedAt(arguments[0].at, "a window on a column of the outer query",
                         "use a column of the window's own table");
    FS_TRY(window.spec, windowSpecOf(call, arguments.subspan(1), binder));
    if (window.spec.everyMs > 0 && time.type.form != TypeForm::kLocal)
        FS_TRY_STATUS(located(call.at, followZone(window.spec, catalog)));
    Graph& graph = catalog.graph;
    Definitions values;
    window.time = graph.columnFor(time, "time", values);
    for (const char* name : kBoundNames)
        window.bounds.push_back(graph.addColumn({name, {time.type.kind, 0, time.type.form}}));
    rows.node = graph.add(window, {graph.extend(rows.node, std::move(values))}, call.at);
    return window.bounds;
}

// An index into kBoundNames.
std::optional<std::size_t> boundNamedBy(const std::string& function)
{
    const std::string bound = function.substr(function.find('_') + 1);
    if (bound == "rowtime" || bound == "proctime") return 2;
    if (bound == "start" || bound == "end") return bound == "start" ? 0 : 1;
    return std::nullopt;
}

}  // namespace

bool isWindowCall(const std::string& name)
{
    return name == "tumble" || name == "hop" || name == "cumulate" || name == "session";
}

bool isWindowBoundCall(const std::string& name)
{
    return isWindowCall(name.substr(0, name.find('_'))) && boundNamedBy(name);
}

Result<Relation> bindWindows(const Syntax& call, Catalog& catalog)
{
    std::span<const Syntax> arguments = call["args"].items;
    if (arguments.size() < 3) return windowUsage(call);
    FS_TRY(Relation rows, windowedRows(call, catalog));
    arguments = arguments.subspan(1);
    WindowNode window;
    if (calledName(arguments[0]) == "$partition") {
        if (calledName(call) != "session") return windowUsage(call);
        ExpressionBinder binder(catalog, rows);
        const Syntax& keys = arguments[0]["args"];
        FS_TRY(window.partition,
               keys.items.size() == 1 ? binder.bindRow(keys.items[0]) : binder.bindAll(keys));
        arguments = arguments.subspan(1);
    }
    FS_TRY(const ColumnList bounds, addWindow(call, arguments, std::move(window), rows, catalog));
    const std::string table = rows.columns[0].table;
    for (const ColumnId id : bounds) {
        const std::string& name = catalog.graph.field(id).name;
        std::erase_if(rows.columns,
                      [&](const NamedColumn& column) { return sameName(column.name, name); });
        rows.columns.push_back({name, id, table});
    }
    rows.columns.back().hidden = true;
    return rows;
}

Result<Scalars> GroupWindow::argumentsOf(const Syntax& call, Relation& rows, Catalog& catalog)
{
    ExpressionBinder binder(catalog, rows);
    Scalars arguments;
    for (const Syntax& argument : call["args"].items) {
        const std::int64_t months = monthsOf(argument);
        FS_TRY(arguments.emplace_back(),
               months > 0 ? literalOf(TypeKind::kBigint, months) : binder.bind(argument));
    }
    return arguments;
}

Result<GroupWindow> GroupWindow::bind(const Syntax& call, Relation& rows, Catalog& catalog)
{
    if (call["args"].items.size() < 2) return windowUsage(call, false);
    FS_TRY(Scalars arguments, argumentsOf(call, rows, catalog));
    FS_TRY(ColumnList bounds, addWindow(call, call["args"].items, {}, rows, catalog));
    return GroupWindow{calledName(call), std::move(arguments), std::move(bounds)};
}

std::optional<ColumnId> GroupWindow::boundOf(const std::string& name, const Scalars& given) const
{
    const std::optional<std::size_t> bound = boundNamedBy(name);
    if (!bound || !name.starts_with(function + '_') || given != arguments) return std::nullopt;
    return bounds[*bound];
}

}  // namespace foreshard::sql::planner
