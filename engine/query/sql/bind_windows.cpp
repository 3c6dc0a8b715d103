// tumble(), hop() and session(), as table functions and in GROUP BY.
#include "engine/common/model/event_time.h"
#include "engine/query/sql/bind_expression.h"
#include "engine/query/sql/bind_query.h"

#include <span>

namespace foreshard::sql::planner {
namespace {

constexpr std::int64_t kRowWindowsMax = 10'000;

Error windowUsage(const Syntax& call, bool takesTable = true)
{
    const std::string name = calledName(call);
    return invalidAt(call.at, name + "() has the wrong arguments: write " + name
                                  + (takesTable ? "(table, column, " : "(column, ")
                                  + (name == "session" ? "gap)"
                                     : name == "hop"   ? "slide, size [, offset])"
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

Result<WindowSpec> windowSpecOf(const Syntax& call, std::span<const Syntax> arguments,
                                ExpressionBinder& binder)
{
    const bool sessions = calledName(call) == "session";
    const std::size_t lengths = calledName(call) == "hop" ? 2 : 1;
    if (arguments.size() < lengths || arguments.size() > lengths + (sessions ? 0 : 1))
        return windowUsage(call, call["args"].items.size() > arguments.size() + 1);
    std::array<std::int64_t, 3> spans{};
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        FS_TRY(spans.at(i), binder.bindSpan(arguments[i]));
        if (i < lengths && spans.at(i) <= 0)
            return invalidAt(arguments[i].at,
                             "the interval is not positive: use at least 1 millisecond");
    }
    if (sessions) return WindowSpec{spans[0]};
    const std::int64_t offsetMs = spans.at(lengths);
    const WindowSpec spec{spans.at(lengths - 1), spans[0], offsetMs - floorTo(offsetMs, spans[0])};
    if (spec.everyMs > spec.sizeMs)
        return refusedAt(call.at, "a slide longer than the window",
                         "give the slide before the size");
    if (spec.sizeMs > spec.everyMs * kRowWindowsMax)
        return invalidAt(call.at, "a row would be in more than " + std::to_string(kRowWindowsMax)
                                      + " windows: use a longer slide");
    return spec;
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
    Graph& graph = catalog.graph;
    Definitions values;
    window.time = graph.columnFor(time, "time", values);
    for (const char* name : kBoundNames)
        window.bounds.push_back(graph.addColumn({name, time.type}));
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
    return name == "tumble" || name == "hop" || name == "session";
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

Result<GroupWindow> GroupWindow::bind(const Syntax& call, Relation& rows, Catalog& catalog)
{
    if (call["args"].items.size() < 2) return windowUsage(call, false);
    FS_TRY(Scalars arguments, ExpressionBinder(catalog, rows).bindAll(call["args"]));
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
