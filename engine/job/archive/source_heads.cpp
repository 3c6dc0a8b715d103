#include "engine/job/archive/source_heads.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/source/files/source_file.h"
#include "engine/connectors/source/merged_source.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/text_input.h"

namespace foreshard {
namespace {

constexpr std::size_t kHeadBytes = 1U << 20U;

Error headerLost(const std::string& cause)
{
    return {Errc::kGap, "retention has deleted the csv header: " + cause};
}

// The complete lines of source.prefix.
Result<Bytes> storedPrefix(const ReplayRequest& request, std::size_t source)
{
    const std::string path = pathForSource(request.data.sourcePrefix(), source);
    if (const Result<Bytes> file = request.disk.readWhole(path); file.ok()) {
        FS_TRY(const BytesView prefix,
               openSourceFile(kPrefixMagic, *file, "the beginning of the source"));
        if (const std::size_t end = prefix.rfind('\n'); end != BytesView::npos)
            return Bytes(prefix.substr(0, end + 1));
    }
    return headerLost("the source cannot be read again: use another --data");
}

bool fitsFingerprint(const ReplayRequest& request, BytesView text)
{
    const Result<Bytes> file = request.disk.readWhole(request.data.sourceFingerprint());
    if (!file.ok()) return true;
    const Result<SourceFingerprint> known = SourceFingerprint::decode(*file);
    return known.ok() && known->allows(0, text.substr(0, SourceFingerprint::kBlockBytes));
}

}  // namespace

Result<FileLedger> newestLedger(const Archive& archive, const StreamSchema& schema,
                                std::size_t source)
{
    FileLedger ledger(archive.disk(), archive.directory(), source);
    FS_TRY(const Frame last, archive.read(*archive.lastFrame()));
    Bytes cursor = last.header.sourceAfter.cursor;
    if (!schema.sources.empty()) cursor = positionOfSource(cursor, source).cursor;
    if (!cursor.empty()) FS_TRY_STATUS(ledger.load(cursor));
    return ledger;
}

Result<const FileLedger*> SourceHeads::ledgerOf(const ReplayRequest& request, std::size_t source)
{
    if (ledgers_.contains(source)) return &ledgers_.at(source);
    FS_TRY(FileLedger ledger, newestLedger(request.archive, request.stored, source));
    return &ledgers_.emplace(source, std::move(ledger)).first->second;
}

Result<Bytes> SourceHeads::read(const ReplayRequest& request, const RowOrigin& origin,
                                std::size_t source)
{
    FS_TRY(const SourceUri uri, parseSourceUri(schemaOfSource(request.wanted, source)->source));
    if (uri.kind != SourceKind::kFile || uri.path == "-") return storedPrefix(request, source);
    FS_TRY(const FileLedger* const ledger, ledgerOf(request, source));
    const auto number =
        request.stored.sources.empty() ? origin.number : markOfOrigin(origin.number);
    const FileMark* const mark = ledger->marks().contains(number) ? &ledger->at(number) : nullptr;
    if (mark == nullptr && !ledger->marks().empty())
        return headerLost(origin.name + " was deleted too: use another --data");
    const std::string& path = mark != nullptr ? mark->file.path : uri.path;
    if (auto file = request.disk.openInput(path); file.ok()) {
        if (!(*file)->size()) return storedPrefix(request, source);
        TextInput input(std::move(*file), {dialectOf(request.wanted, source)->encoding}, true);
        FS_TRY(Bytes text, readExactly(input, 0, kHeadBytes));
        if (mark != nullptr ? mark->head.all.begins(text) : fitsFingerprint(request, text))
            return text;
    }
    return headerLost(path + " is missing or replaced: restore it, or if it was rotated, run the "
                             "old job once more");
}

}  // namespace foreshard
