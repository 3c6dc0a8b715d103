#include "engine/connectors/parquet/parquet_file.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/utf8.h"
#include "engine/connectors/parquet/column_text.h"
#include "engine/connectors/parquet/parquet_address.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr BytesView kParquetMagic = "PAR1";

Error withoutFooter(BytesView head)
{
    if (head == "PARE") return {Errc::kCorrupt, "is encrypted: write it without encryption"};
    if (!kParquetMagic.starts_with(head))
        return {Errc::kCorrupt,
                "is not a Parquet file: move it away, or use a pattern such as *.parquet"};
    return {Errc::kCorrupt,
            "is truncated: its Parquet footer is missing, so it is still being written or was "
            "copied in part: copy it again, or move it away"};
}

bool isUnsupported(const ParquetColumn& column)
{
    return column.kind == ParquetKind::kUnsupported
           || std::ranges::any_of(column.children, isUnsupported);
}

// Where a requested column comes from.
struct ColumnPick {
    std::string name;
    std::optional<std::size_t> place = {};  // in the schema
    BytesView constant = kNullText;
};

ParquetColumns arranged(const ParquetChunk& chunk, const std::vector<std::size_t>& places,
                        const std::vector<ColumnPick>& picks)
{
    ParquetColumns decoded = chunk.columns();
    ParquetColumns columns;
    for (auto pick = picks.begin(); pick != picks.end(); ++pick) {
        ParquetColumn& column = columns.emplace_back();
        if (pick->place) {
            auto& from = decoded.begin()[std::ranges::find(places, *pick->place) - places.begin()];
            const bool isLastUse =
                std::ranges::count(pick, picks.end(), pick->place, &ColumnPick::place) == 1;
            column = isLastUse ? std::move(from) : from;
        } else if (isNull(pick->constant)) {
            column.nulls.assign(chunk.rows, 1);
        } else {
            column.texts.assign(chunk.rows, column.allTexts = pick->constant);
        }
        column.name = pick->name;
        column.isAscii = !isNull(column.allTexts) && isPlainAscii(column.allTexts);
    }
    return columns;
}

}  // namespace

Result<std::unique_ptr<ParquetFile>> ParquetFile::open(FileStorage& storage,
                                                       const std::string& path, std::uint64_t size)
{
    constexpr std::size_t kTailBytes = 64U << 10U;
    FS_TRY(const ParquetLibrary* const library, parquetLibrary());
    auto file = std::make_unique<ParquetFile>();
    file->storage_ = &storage;
    file->path_ = path;
    file->tailStart_ = size - std::min(size, kTailBytes);
    FS_TRY(file->tail_, storage.read(path, file->tailStart_, kTailBytes));
    if (size < 3 * kParquetMagic.size() || !file->tail_.bytes.ends_with(kParquetMagic)
        || file->tailStart_ + file->tail_.bytes.size() != size) {
        FS_TRY(const FileStorage::Range head, storage.read(path, 0, kParquetMagic.size()));
        return withoutFooter(head.bytes).withPrefix(printable(path) + ' ');
    }
    std::string error;
    file->reader_ = library->open(std::bind_front(&ParquetFile::readAt, file.get()), size, error);
    if (!file->reader_) return file->failure(error);
    for (const ParquetColumn& column : file->schema())
        file->names_.push_back(column.name);
    file->partitionValues_ = std::make_shared<std::vector<std::optional<Bytes>>>();
    for (const auto& [name, value] : partitionValuesOf(path)) {
        if (!columnsNamed(name, file->names_).empty()) continue;
        file->names_.push_back(name);
        file->partitionValues_->push_back(value);
    }
    return file;
}

std::uint32_t ParquetFile::checksum() const { return crc32c(tail_.bytes); }

std::optional<Bytes> ParquetFile::readAt(std::uint64_t position, std::size_t length)
{
    if (position >= tailStart_) return tail_.bytes.substr(position - tailStart_, length);
    Result<FileStorage::Range> range = storage_->read(path_, position, length);
    if (range.ok() && range->version == tail_.version) return std::move(range->bytes);
    readStatus_ = !range.ok() ? range.error()
                              : Error{Errc::kStale, printable(path_) + " has changed while it was "
                                      "read: restore it, and give new files new names"};
    return std::nullopt;
}

Error ParquetFile::failure(const std::string& libraryError) const
{
    if (!readStatus_.ok()) return readStatus_.error();
    if (libraryError == kParquetOutOfMemory)
        return Error{Errc::kIo,
                     printable(path_) + " has a page or a row that is too large for memory"}
            .withAdvice(
                "leave the large column out, or rewrite the file with smaller pages and values");
    return Error{Errc::kCorrupt, printable(path_) + " is damaged: " + readable(libraryError, 300)}
        .withAdvice("copy it again, or move it away");
}

Result<ParquetChunk> ParquetFile::read(const std::vector<std::string>& names, std::uint64_t first,
                                       std::size_t rowsMax, std::size_t bytesMax)
{
    std::vector<ColumnPick> picks;
    std::vector<std::size_t> places;
    for (const std::string& name : names) {
        picks.push_back({name});
        const std::vector<std::size_t> found = columnsNamed(name, names_);
        if (found.empty()) continue;
        const std::size_t place = found.front();
        if (found.size() > 1 || (place < schema().size() && isUnsupported(schema()[place])))
            return Error{Errc::kInvalid,
                         "column '" + printable(name) + "' of " + printable(path_)
                             + (found.size() > 1 ? " appears twice" : " has an unsupported type")
                             + ": rewrite the file, or leave the column out"};
        if (place < schema().size()) {
            picks.back().place = place;
            if (std::ranges::count(places, place) == 0) places.push_back(place);
        } else if (const auto& value = (*partitionValues_)[place - schema().size()]) {
            picks.back().constant = *value;
        }
    }
    std::ranges::sort(places);
    std::string error;
    const ParquetChunk chunk = reader_->read(places, first, rowsMax, bytesMax, error);
    if (!error.empty()) return failure(error);
    return ParquetChunk{chunk.rows, chunk.bytes, [chunk, places, picks, owner = partitionValues_] {
                            return arranged(chunk, places, picks);
                        }};
}

Result<Bytes> ParquetFile::rowJson(std::uint64_t row)
{
    if (row - shownFirst_ >= shown_.rows) {
        FS_TRY(shown_, read(names_, row, 1024, 256U << 10U));
        shownFirst_ = row;
        shownColumns_ = shown_.columns();
    }
    Bytes line;
    appendRowJson(line, shownColumns_, row - shownFirst_);
    return line;
}

}  // namespace foreshard
