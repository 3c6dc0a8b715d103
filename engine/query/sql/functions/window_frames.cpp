#include "engine/query/sql/functions/window_frames.h"

#include "engine/common/model/rows/cell.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/functions/postgres_rules.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

// FRAMEOPTION_* of PostgreSQL's parsenodes.h. The flag for an end is twice that for a start.
constexpr unsigned kFrameWritten = 0x1;
constexpr unsigned kFrameRows = 0x4;
constexpr unsigned kFrameGroups = 0x8;
constexpr unsigned kFromCurrent = 0x200;
constexpr unsigned kFromPreceding = 0x800;
constexpr unsigned kFromFollowing = 0x2000;
constexpr unsigned kExcludesRow = 0x8000;
constexpr unsigned kExcludesGroup = 0x10000;
constexpr unsigned kExcludesTies = 0x20000;

unsigned frameOptionsOf(const Syntax& window)
{
    return static_cast<unsigned>(std::stoi(window["frameOptions"].text));
}

// In cells of the sort key.
Result<std::int64_t> bindRange(const Syntax& offset, Scalar& key, ExpressionBinder& binder)
{
    if (key.type.kind == TypeKind::kNumeric && key.type.scale <= ExactNumber::kScaleMax) {
        FS_TRY(key, makeCast(key, {TypeKind::kDecimal, key.type.scale}));
    }
    if (hasMonths(key.type)) {
        FS_TRY(key, makeCast(key, preciseType(TypeKind::kInterval)));
    }
    const DataType type = key.type;
    std::int64_t cell = -1;
    if (type.isTemporal()) {
        FS_TRY(cell, binder.bindSpan(offset));
        if (type.scale > 0) cell *= 1000;
    } else if (type.kind == TypeKind::kBigint || type.kind == TypeKind::kDecimal) {
        FS_TRY(const Scalar given, binder.bind(offset));
        const bool fits = given.type.isExact() && given.type.scale <= type.scale
                          && (type.kind == TypeKind::kDecimal || given.type.kind == type.kind);
        FS_TRY(const Scalar cast, fits ? makeCast(given, type) : Scalar{});
        if (isLiteral(cast)) cell = cast.cell;
    } else {
        return refusedAt(offset.at, std::string("RANGE with an offset on ") + nameOf(type.kind),
                         "order by a time, an integer or a DECIMAL");
    }
    if (cell >= 0) return cell;
    return invalidAt(offset.at,
                     "this is not an offset for RANGE: write a constant of the sort "
                     "key's type that is not negative");
}

Result<FrameBound> bindFrameBound(const Syntax& written, bool isEnd, BoundWindow& window,
                                  ExpressionBinder& binder)
{
    using enum FrameBound::Kind;
    const unsigned options = frameOptionsOf(written) >> (isEnd ? 1U : 0U);
    if ((options & (kFromPreceding | kFromFollowing)) == 0)
        return FrameBound{(options & kFromCurrent) != 0 ? kCurrent : kUnbounded};
    const Syntax& offset = written[isEnd ? "endOffset" : "startOffset"];
    const bool isRange = window.unit == BoundWindow::Unit::kRange;
    if (isRange && window.order.size() != 1)
        return invalidAt(written.at, "RANGE with an offset needs one sort key: correct ORDER BY");
    FS_TRY(const std::int64_t size,
           isRange ? bindRange(offset, window.order[0].value, binder) : binder.bindCount(offset));
    return FrameBound{(options & kFromPreceding) != 0 ? kPreceding : kFollowing, size};
}

// Among the windows before `end`.
Result<const Syntax*> windowNamed(const Syntax& name, const Syntax& declared, const Syntax* end)
{
    const Syntax* found = nullptr;
    for (const Syntax& one : declared.items) {
        if (&one == end) break;
        if (sameName(one["name"].text, name.text)) found = &one;
    }
    if (found != nullptr) return found;
    return invalidAt(name.at, "unknown window '" + name.text + "': define it in a WINDOW clause");
}

// The partition and the order, including those of the window that this one extends.
Result<BoundWindow> bindWindowKeys(const Syntax& written, const Syntax& declared,
                                   ExpressionBinder& binder, const Catalog& catalog)
{
    BoundWindow window;
    if (written.has("refname")) {
        FS_TRY(const Syntax* const base, windowNamed(written["refname"], declared, &written));
        FS_TRY(window, bindWindowKeys(*base, declared, binder, catalog));
        if (written.has("partitionClause") || (written.has("orderClause") && !window.order.empty())
            || (frameOptionsOf(*base) & kFrameWritten) != 0)
            return invalidAt(written.at, "the window replaces a part of '" + written["refname"].text
                                             + "': add only an order or a frame that it lacks");
    } else {
        FS_TRY(window.partition, binder.bindAll(written["partitionClause"]));
    }
    for (const Syntax& key : written["orderClause"].items) {
        FS_TRY(Scalar value, binder.bind(key["node"]));
        FS_TRY(value, catalog.isPostgres() ? postgresSortKey(value) : value);
        window.order.push_back(orderOf(std::move(value), key));
    }
    return window;
}

}  // namespace

std::optional<Frame> BoundWindow::directFrame() const
{
    using enum FrameBound::Kind;
    if (exclusion != Exclusion::kNone || end.kind != kCurrent) return std::nullopt;
    if (start.kind == kUnbounded) return unit == Unit::kRows ? upToRow() : upToPeers();
    const auto offset = static_cast<std::uint64_t>(start.offset);
    if (unit == Unit::kRows) return Frame{partition, order, offset};
    if (unit == Unit::kRange && start.kind == kPreceding)
        return Frame{partition, order, {}, true, offset};
    return std::nullopt;
}

Result<BoundWindow> bindWindow(const Syntax& over, const Syntax& declared, ExpressionBinder& binder,
                               const Catalog& catalog)
{
    using enum BoundWindow::Exclusion;
    FS_TRY(const Syntax* const written,
           over.has("name") ? windowNamed(over["name"], declared, nullptr) : &over);
    FS_TRY(BoundWindow window, bindWindowKeys(*written, declared, binder, catalog));
    const auto has = [options = frameOptionsOf(*written)](unsigned flag) {
        return (options & flag) != 0;
    };
    if (has(kFrameRows)) window.unit = BoundWindow::Unit::kRows;
    if (has(kFrameGroups)) window.unit = BoundWindow::Unit::kGroups;
    if (has(kFrameGroups) && window.order.empty())
        return invalidAt(written->at, "GROUPS needs an order: add ORDER BY to the window");
    FS_TRY(window.start, bindFrameBound(*written, false, window, binder));
    FS_TRY(window.end, bindFrameBound(*written, true, window, binder));
    if (has(kExcludesRow)) window.exclusion = kRow;
    if (has(kExcludesGroup)) window.exclusion = kGroup;
    if (has(kExcludesTies)) window.exclusion = kTies;
    return window;
}

BoundOrder orderOf(Scalar value, const Syntax& sortBy)
{
    const bool descending = sortBy["sortby_dir"].text == "SORTBY_DESC";
    const std::string& nulls = sortBy["sortby_nulls"].text;
    return {std::move(value), descending,
            nulls == "SORTBY_NULLS_DEFAULT" ? descending : nulls == "SORTBY_NULLS_FIRST"};
}

std::vector<BoundOrder> reversedOrder(std::vector<BoundOrder> order)
{
    for (BoundOrder& key : order)
        key = {key.value, !key.descending, !key.nullsFirst};
    return order;
}

}  // namespace foreshard::sql::planner
