#include "engine/connectors/parquet/parquet_copies.h"

#include "engine/common/base/crc32c.h"

#include <algorithm>
#include <ranges>

namespace foreshard {
namespace {

constexpr std::uint64_t kComparedRowsMax = 16;

// Element i is the checksum of the rows up to row i.
Result<std::vector<std::uint32_t>> checksumsOfFirstRows(ParquetFile& file)
{
    std::vector<std::uint32_t> all;
    for (std::uint64_t row = 0; row < std::min(file.rows(), kComparedRowsMax); ++row) {
        FS_TRY(const Bytes text, file.rowJson(row));
        all.push_back(crc32c(text, all.empty() ? 0 : all.back()));
    }
    return all;
}

FileHead::Prefix headOfRows(const std::vector<std::uint32_t>& checksums)
{
    return {static_cast<std::uint32_t>(checksums.size()), checksums.empty() ? 0 : checksums.back()};
}

std::string_view parentOfFile(std::string_view path) { return path.substr(0, path.rfind('/') + 1); }

}  // namespace

ParquetCopies::ParquetCopies(ParquetDataset& dataset, FileLedger& ledger)
    : dataset_(dataset), ledger_(ledger)
{
    for (const auto& [number, mark] : ledger.marks())
        if (mark.line > 0) index(number);
    for (const Number number : std::views::keys(ledger.foreignMarks()))
        index(number);
}

void ParquetCopies::index(Number number)
{
    const FileMark& mark = ledger_.at(number);
    if (mark.head.hasRow()) {
        byFirstRows_.emplace(std::pair(mark.head.firstRow.bytes, mark.head.firstRow.crc), number);
        return;
    }
    withoutRowsBySize_.emplace(mark.file.size, number);
    if (mark.foreign && !mark.gone) unlearned_.push_back(number);
}

void ParquetCopies::noteForeign(const std::vector<const StoredFile*>& files)
{
    constexpr int kLearnedPerListingMax = 32;
    std::map<std::string, Number> unseen;
    for (const auto& [number, mark] : ledger_.foreignMarks())
        if (!mark.gone) unseen[mark.family] = number;
    for (const StoredFile* file : files) {
        const FileFacts facts{file->path, {.inode = file->version}, file->size, file->modifiedNs};
        const auto known = unseen.find(dataset_.nameOf(*file));
        if (known != unseen.end() && ledger_.at(known->second).file == facts)
            unseen.erase(known);
        else
            index(ledger_.add({.file = facts, .family = dataset_.nameOf(*file), .foreign = true}));
    }
    for (const Number number : std::views::values(unseen))
        ledger_.change(number).gone = true;
    for (int i = 0; i < kLearnedPerListingMax && !unlearned_.empty(); ++i, unlearned_.pop_front())
        learnForeign(unlearned_.front());
}

// Its own partition reports a file that cannot be read.
void ParquetCopies::learnForeign(Number number)
{
    const auto known = ledger_.foreignMarks().find(number);
    if (known == ledger_.foreignMarks().end() || known->second.gone || known->second.head.hasRow())
        return;
    const auto file = dataset_.openSeparately(known->second);
    const auto checksums = file.ok() ? checksumsOfFirstRows(**file) : file.error();
    if (!checksums.ok() || checksums->empty()) return;
    FileMark& mark = ledger_.change(number);
    mark.head = {headOfRows(*checksums), {0, (*file)->checksum()}};
    mark.hash = (*file)->rows();
    index(number);
}

// True also if the other file is gone.
bool ParquetCopies::endsAlike(ParquetFile& file, const FileMark& known)
{
    if (known.hash <= kComparedRowsMax) return true;
    const auto other = dataset_.openSeparately(known);
    if (!other.ok() || (*other)->checksum() != known.head.all.crc) return true;
    const std::uint64_t last = std::min(file.rows(), (*other)->rows()) - 1;
    const Result<Bytes> ours = file.rowJson(last);
    const Result<Bytes> theirs = (*other)->rowJson(last);
    return !ours.ok() || !theirs.ok() || *ours == *theirs;
}

Result<std::optional<std::string>> ParquetCopies::originalOf(Number number)
{
    FS_TRY(const auto file, dataset_.openSeparately(ledger_.at(number)));
    // The rows of a file with an unreadable column, which the job may not use, stay unknown.
    const auto read = checksumsOfFirstRows(*file);
    if (!read.ok() && read.error().code == Errc::kUnavailable) return read.error();
    const std::vector<std::uint32_t> checksums = read.ok() ? *read : std::vector<std::uint32_t>();
    const auto find = [this, number](Number other) -> const FileMark* {
        const bool isKept =
            ledger_.marks().contains(other) || ledger_.foreignMarks().contains(other);
        return other != number && isKept ? &ledger_.at(other) : nullptr;
    };
    const FileFacts facts = ledger_.at(number).file;
    for (auto [at, end] = withoutRowsBySize_.equal_range(facts.size); at != end; ++at) {
        learnForeign(at->second);
        const FileMark* const known = find(at->second);
        if (known == nullptr || file->rows() == 0) continue;
        const bool isRenamed = known->gone && known->file.id == facts.id;
        if (isRenamed
            || (known->head.all.crc == file->checksum()
                && parentOfFile(known->file.path) == parentOfFile(facts.path)))
            return std::optional(known->file.path);
    }
    for (std::uint32_t rows = 1; rows <= checksums.size(); ++rows) {
        // One equal row may be chance, unless the next one also was a whole file.
        if (rows == 1 && file->rows() > 1) {
            FS_TRY(const Bytes second, file->rowJson(1));
            if (!byFirstRows_.contains({1, crc32c(second)})) continue;
        }
        for (auto [at, end] = byFirstRows_.equal_range({rows, checksums[rows - 1]}); at != end;
             ++at)
            if (const FileMark* const known = find(at->second);
                known != nullptr && endsAlike(*file, *known))
                return std::optional(known->file.path);
    }
    FileMark& mark = ledger_.change(number);
    mark.head = {headOfRows(checksums), {0, file->checksum()}};
    mark.hash = file->rows();
    if (file->rows() > 0) index(number);
    return std::optional<std::string>();
}

}  // namespace foreshard
