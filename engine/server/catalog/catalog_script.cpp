#include "engine/server/catalog/catalog_script.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/server/catalog/definitions.h"
#include "engine/server/pgwire/copy_format.h"
#include "engine/server/tables/row_codec.h"

#include <map>

namespace foreshard::catalog {
namespace {

constexpr char kScriptHead[] = "\\set ON_ERROR_STOP on\n";
// One COPY is one write, which the server holds in memory.
constexpr std::size_t kScriptCopyBytes = 1U << 20U;
constexpr int kEmptyReadsMax = 10;

class CopyBlocks {
public:
    CopyBlocks(std::string table, sql::Fields columns, const ScriptOutput& write)
        : table_(std::move(table)), columns_(std::move(columns)), write_(write)
    {
    }

    Status add(BytesView row)
    {
        sql::RowBatch cells(columns_);
        sql::unpackRow(row, cells.columns);
        for (const sql::Column& value : cells.columns) {
            Bytes text;
            if (!value.isNullAt(0)) sql::appendValueText(text, sql::Operand::of(value), 0);
            pg::appendCopyField(lines_, value.isNullAt(0) ? nullptr : &text, false);
        }
        lines_.back() = '\n';
        return lines_.size() < kScriptCopyBytes ? Status{} : flush();
    }

    Status flush()
    {
        if (lines_.empty()) return {};
        return write_("COPY " + table_ + " FROM stdin;\n" + std::exchange(lines_, {}) + "\\.\n");
    }

private:
    std::string table_;
    sql::Fields columns_;
    const ScriptOutput& write_;
    Bytes lines_;
};

// Visits the messages of the writes that are whole at present.
Status visitStoredMessages(TableStream& stream, const ScriptOutput& visit)
{
    FS_TRY(const std::uint64_t end, stream.end());
    WholeWrites<Bytes> writes;
    Status visited;
    const auto take = [&](const Bytes& message, bool isWhole) {
        if (isWhole && visited.ok()) visited = visit(message);
    };
    int emptyReads = 0;
    for (std::uint64_t position = 0; position < end && visited.ok();) {
        FS_TRY(const std::vector<LogMessage> messages, stream.read(position));
        emptyReads = messages.empty() ? emptyReads + 1 : 0;
        if (emptyReads == kEmptyReadsMax)
            return Error{Errc::kUnavailable, "the broker sends no rows"}.withAdvice("try again");
        for (const LogMessage& message : messages)
            writes.add(position++, WriteMark::of(message.bytes), message.bytes, take);
    }
    return visited;
}

Status copyStoredRows(TableStream& stream, const RowCodec& codec, CopyBlocks& out)
{
    std::map<Bytes, Bytes> byKey;
    FS_TRY_STATUS(visitStoredMessages(stream, [&](BytesView message) -> Status {
        FS_TRY(const RowEdit edit, codec.editOf(message));
        if (!codec.hasKey()) return out.add(edit.after);
        if (edit.after.empty())
            byKey.erase(codec.keyOf(edit.before));
        else
            byKey[codec.keyOf(edit.after)] = edit.after;
        return {};
    }));
    for (const auto& [key, row] : byKey)
        FS_TRY_STATUS(out.add(row));
    return out.flush();
}

// One transaction, so that the script can be repeated after a variable was missing.
std::string secretsScript(const JobCatalog& catalog)
{
    std::string text;
    for (const CatalogObject& object : catalog.objects) {
        if (object.kind != ObjectKind::kSecret) continue;
        std::string variable = object.name;
        std::ranges::replace_if(
            variable, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
        text += "CREATE SECRET " + qualifiedName(catalog, object) + " AS :'" + variable + "';\n";
    }
    if (text.empty()) return text;
    return "-- Give each secret with psql -v NAME=VALUE.\nBEGIN;\n" + text + "COMMIT;\n";
}

}  // namespace

Status writeCatalogScript(const JobCatalog& catalog, const std::string& replica,
                          const ScriptOutput& write)
{
    FS_TRY_STATUS(write(kScriptHead + secretsScript(catalog)));
    std::shared_ptr<TableStreams> streams;
    for (const CatalogObject& object : catalog.objects) {
        if (object.kind == ObjectKind::kSecret || object.kind == ObjectKind::kSink) continue;
        FS_TRY_STATUS(write(createStatementOf(catalog, object) + ";\n"));
        if (object.stream == 0) continue;
        if (!streams) {
            FS_TRY(streams, TableStreams::open(replica));
        }
        const RowCodec codec(shapeOf(object));
        CopyBlocks rows(qualifiedName(catalog, object), codec.table().columns, write);
        FS_TRY_STATUS(copyStoredRows(*streams->streamOf(object.stream), codec, rows)
                          .during(catalog.titleOf(object)));
    }
    return {};
}

std::string sinksScript(const JobCatalog& catalog)
{
    std::string text;
    for (const CatalogObject& object : catalog.objects)
        if (object.kind == ObjectKind::kSink)
            text +=
                createStatementOf(catalog, object).insert(sizeof "CREATE", "OR REPLACE ") + ";\n";
    return text.empty() ? text : kScriptHead + text;
}

}  // namespace foreshard::catalog
