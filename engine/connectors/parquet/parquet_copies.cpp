#include "engine/connectors/parquet/parquet_copies.h"

#include "engine/common/base/crc32c.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/parquet/column_text.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <span>

namespace foreshard {
namespace {

constexpr std::uint64_t kComparedRowsMax = 16;

bool hasSmallValues(const ParquetColumn& column)
{
    constexpr std::array kKinds{
        ParquetKind::kInteger,   ParquetKind::kDouble, ParquetKind::kDecimal, ParquetKind::kInstant,
        ParquetKind::kLocalTime, ParquetKind::kDate,   ParquetKind::kUuid};
    return std::ranges::contains(kKinds, column.kind);
}

// As JSON, with the used columns, those of partition folders, and a few others that are cheap.
Result<std::vector<Bytes>> firstRowsOf(ParquetFile& file, const std::vector<std::string>& used)
{
    constexpr int kUnusedColumnsMax = 4;
    std::vector<std::string> names;
    int unused = 0;
    for (std::size_t i = 0; i < file.columnNames().size(); ++i) {
        const std::string& name = file.columnNames()[i];
        const auto isIt = [&name](const auto& one) { return !columnsNamed(one, {name}).empty(); };
        if (i >= file.schema().size() || std::ranges::any_of(used, isIt)
            || (hasSmallValues(file.schema()[i]) && ++unused <= kUnusedColumnsMax))
            names.push_back(name);
    }
    const std::size_t count = std::min(file.rows(), kComparedRowsMax);
    std::vector<Bytes> rows;
    while (!names.empty() && rows.size() < count) {
        FS_TRY(const ParquetChunk chunk,
               file.read(names, rows.size(), count - rows.size(), 256U << 10U));
        const ParquetColumns columns = chunk.columns();
        for (std::size_t row = 0; row < chunk.rows; ++row)
            appendRowJson(rows.emplace_back(), columns, row);
    }
    return rows;
}

FileHead::Prefix headOfRows(std::span<const Bytes> rows)
{
    FileHead::Prefix head{static_cast<std::uint32_t>(rows.size())};
    for (const Bytes& row : rows)
        head.crc = crc32c(row, head.crc);
    return head;
}

std::string_view parentOfFile(std::string_view path) { return path.substr(0, path.rfind('/') + 1); }

}  // namespace

ParquetCopies::ParquetCopies(ParquetDataset& dataset, FileLedger& ledger,
                             std::vector<std::string> usedColumns)
    : dataset_(dataset), ledger_(ledger), usedColumns_(std::move(usedColumns))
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
    const auto rows = file.ok() ? firstRowsOf(**file, usedColumns_) : file.error();
    if (!rows.ok()) return;
    FileMark& mark = ledger_.change(number);
    mark.head = {headOfRows(*rows), {0, (*file)->checksum()}};
    if (mark.head.hasRow()) index(number);
}

// The ledger forgets old marks.
const FileMark* ParquetCopies::otherMark(Number other, Number own) const
{
    const bool isKept = ledger_.marks().contains(other) || ledger_.foreignMarks().contains(other);
    return other != own && isKept ? &ledger_.at(other) : nullptr;
}

std::optional<bool> ParquetCopies::beginsWith(const FileMark& fresh, const FileMark& known)
{
    const auto ours = dataset_.openSeparately(fresh);
    const auto theirs = dataset_.openSeparately(known);
    if (!ours.ok() || !theirs.ok() || (*theirs)->checksum() != known.head.all.crc) return {};
    const std::uint64_t last = std::min((*ours)->rows(), (*theirs)->rows()) - 1;
    for (const std::uint64_t row : {std::uint64_t{0}, last}) {
        const Result<Bytes> a = (*ours)->rowJson(row);
        const Result<Bytes> b = (*theirs)->rowJson(row);
        if (!a.ok() || !b.ok()) return {};
        if (*a != *b) return false;
    }
    return true;
}

// Among the files whose first rows are not known.
const FileMark* ParquetCopies::findByFooter(Number number, const ParquetFile& file)
{
    const FileFacts& facts = ledger_.at(number).file;
    for (auto [at, end] = withoutRowsBySize_.equal_range(facts.size); at != end; ++at) {
        learnForeign(at->second);
        const FileMark* const known = otherMark(at->second, number);
        if (known == nullptr) continue;
        const bool isRenamed = known->gone && known->file.id == facts.id;
        if (isRenamed
            || (known->head.all.crc == file.checksum()
                && parentOfFile(known->file.path) == parentOfFile(facts.path)))
            return known;
    }
    return nullptr;
}

const FileMark* ParquetCopies::findByRows(Number number, const ParquetFile& file,
                                          const std::vector<Bytes>& rows)
{
    constexpr int kCandidatesMax = 8;
    for (std::uint32_t count = 1; count <= rows.size(); ++count) {
        // One equal row may be chance, unless the next one also was a whole file.
        if (count == 1 && rows.size() > 1 && !byFirstRows_.contains({1, crc32c(rows[1])})) continue;
        const auto first = std::span(rows).first(count);
        // Equal values in a few columns are no proof if they are the same in every row.
        const bool isVaried = std::ranges::count(first, rows.front()) < count;
        auto [at, end] = byFirstRows_.equal_range({count, headOfRows(first).crc});
        for (int tried = 0; at != end && tried < kCandidatesMax; ++at, ++tried) {
            const FileMark* const known = otherMark(at->second, number);
            if (known == nullptr) continue;
            const bool isLikely = isVaried || known->head.all.crc == file.checksum();
            if (beginsWith(ledger_.at(number), *known).value_or(isLikely)) return known;
        }
    }
    return nullptr;
}

Result<std::optional<std::string>> ParquetCopies::originalOf(Number number)
{
    FS_TRY(const auto file, dataset_.openSeparately(ledger_.at(number)));
    if (file->rows() == 0) return std::optional<std::string>();
    FS_TRY(const std::vector<Bytes> rows, firstRowsOf(*file, usedColumns_));
    const FileMark* known = findByFooter(number, *file);
    if (known == nullptr) known = findByRows(number, *file, rows);
    if (known != nullptr) return std::optional(known->file.path);
    ledger_.change(number).head = {headOfRows(rows), {0, file->checksum()}};
    index(number);
    return std::optional<std::string>();
}

}  // namespace foreshard
