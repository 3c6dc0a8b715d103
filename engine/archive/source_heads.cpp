#include "engine/archive/source_heads.h"

#include "engine/format/dialect.h"
#include "engine/format/source_uri.h"
#include "engine/model/job.h"
#include "engine/source/source_file.h"
#include "engine/source/text_input.h"

namespace foreshard {
namespace {

constexpr std::size_t kHeadBytes = 1U << 20U;

Error headerLost(const std::string& cause)
{
    return {Errc::kGap, "retention has deleted the csv header: " + cause};
}

// The complete lines of source.prefix.
Result<Bytes> storedPrefix(const ReplayRequest& request)
{
    if (const Result<Bytes> file = request.disk.readWhole(request.data.sourcePrefix()); file.ok()) {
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

Result<const FileMark*> SourceHeads::markOf(const ReplayRequest& request, std::uint64_t number)
{
    if (!ledger_) {
        FS_TRY(const Frame last, request.archive.read(*request.archive.lastFrame()));
        const Bytes& cursor = last.header.sourceAfter.cursor;
        ledger_.emplace(request.disk, request.data);
        if (request.stored.sources.empty() && !cursor.empty()) FS_TRY_STATUS(ledger_->load(cursor));
    }
    const auto found = ledger_->marks().find(number);
    return found == ledger_->marks().end() ? nullptr : &found->second;
}

Result<Bytes> SourceHeads::read(const ReplayRequest& request, const RowOrigin& origin,
                                std::size_t source)
{
    FS_TRY(const SourceUri uri, parseSourceUri(schemaOfSource(request.wanted, source)->source));
    if (uri.kind != SourceKind::kFile || uri.path == "-") return storedPrefix(request);
    FS_TRY(const FileMark* const mark, markOf(request, origin.number));
    if (mark == nullptr && !ledger_->marks().empty())
        return headerLost(origin.name + " was deleted too: use another --data");
    const std::string& path = mark != nullptr ? mark->file.path : uri.path;
    if (auto file = request.disk.openInput(path); file.ok()) {
        if (!(*file)->size()) return storedPrefix(request);
        TextInput input(std::move(*file), {dialectOf(request.wanted, source)->encoding}, true);
        FS_TRY(Bytes text, readExactly(input, 0, kHeadBytes));
        if (mark != nullptr ? mark->head.all.begins(text) : fitsFingerprint(request, text))
            return text;
    }
    return headerLost(path + " is missing or replaced: restore it, or if it was rotated, run the "
                             "old job once more");
}

}  // namespace foreshard
