#include "engine/connectors/source/row_origins.h"

#include "engine/common/wire/varint.h"

#include <algorithm>

namespace foreshard {
namespace {

// As a number, this is larger than any generation or byte position that starts another cursor.
constexpr BytesView kOriginsMagic = "FSORIG1\xff";

// The table and the rest.
std::pair<BytesView, BytesView> splitCursor(BytesView cursor)
{
    if (!cursor.starts_with(kOriginsMagic)) return {{}, cursor};
    NumberReader in(cursor.substr(kOriginsMagic.size()));
    const BytesView table = in.takeBytes(takeVarint(in));
    return {table, in.ok() ? in.rest() : cursor};
}

}  // namespace

Bytes withRowOrigins(BytesView cursor, const RowOrigins& rows, Offset first)
{
    Bytes table;
    appendVarint(table, first);
    appendVarint(table, rows.origins.size());
    for (const RowOrigin& origin : rows.origins) {
        appendVarint(table, origin.number);
        appendVarint(table, origin.lines);
        appendVarint(table, origin.name.size());
        table += origin.name;
    }
    for (auto run = rows.ofRow.begin(), end = run; run != rows.ofRow.end(); run = end) {
        end = std::find_if(run, rows.ofRow.end(), [run](auto index) { return index != *run; });
        appendVarint(table, *run);
        appendVarint(table, static_cast<std::uint64_t>(end - run));
    }
    Bytes out(kOriginsMagic);
    appendVarint(out, table.size());
    out.append(table).append(withoutRowOrigins(cursor));
    return out;
}

BytesView withoutRowOrigins(BytesView cursor) { return splitCursor(cursor).second; }

std::optional<RowOrigins> rowOriginsIn(BytesView cursor, Offset first, Offset end)
{
    NumberReader in(splitCursor(cursor).first);
    if (takeVarint(in) != first) return std::nullopt;
    RowOrigins rows;
    for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left) {
        RowOrigin& origin = rows.origins.emplace_back();
        origin.number = takeVarint(in);
        origin.lines = takeVarint(in);
        origin.name = in.takeBytes(takeVarint(in));
    }
    while (in.ok() && !in.rest().empty()) {
        const std::uint64_t index = takeVarint(in);
        const std::uint64_t count = takeVarint(in);
        if (index >= rows.origins.size() || count > end - first - rows.ofRow.size())
            return std::nullopt;
        rows.ofRow.insert(rows.ofRow.end(), count, static_cast<std::uint32_t>(index));
    }
    if (!in.ok() || rows.origins.empty()
        || (!rows.ofRow.empty() && rows.ofRow.size() != end - first))
        return std::nullopt;
    return rows;
}

}  // namespace foreshard
