#include "engine/connectors/parquet/parquet_dataset.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/nearest_name.h"

#include <algorithm>
#include <strings.h>

namespace foreshard {
namespace {

ParquetKind kindOfPartitionValue(const std::optional<Bytes>& value)
{
    if (!value) return ParquetKind::kNull;
    if (std::to_string(std::strtoll(value->c_str(), nullptr, 10)) == *value)
        return ParquetKind::kInteger;
    const std::optional<std::int64_t> ms = parseEventTime(*value);
    return ms && isoMoment(*ms).starts_with(*value + 'T') ? ParquetKind::kDate : ParquetKind::kText;
}

auto findColumn(ParquetColumns& columns, const std::string& name)
{
    return std::ranges::find_if(columns, [&name](const ParquetColumn& column) {
        return ::strcasecmp(column.name.c_str(), name.c_str()) == 0;
    });
}

// Adds the column, or widens the known one so that it holds the values of both.
void uniteColumn(ParquetColumns& columns, const ParquetColumn& other)
{
    using enum ParquetKind;
    const auto known = findColumn(columns, other.name);
    if (known == columns.end()) return columns.push_back(other);
    if (known->kind == kNull) *known = other;
    if (other.kind == kNull) return;
    const auto isNumber = [](ParquetKind kind) {
        return (kind >= kInteger && kind <= kDouble) || kind == kDecimal;
    };
    const auto wholeDigits = [](const ParquetColumn& column) {
        return column.kind == kDecimal ? column.precision - column.scale : 20;
    };
    const int whole = std::max(wholeDigits(*known), wholeDigits(other));
    known->scale = std::max(known->scale, other.scale);
    known->precision = whole + known->scale;
    if (known->kind == other.kind) {
        for (const ParquetColumn& child : other.children)
            uniteColumn(known->children, child);
        return;
    }
    const auto isMoment = [](ParquetKind kind) { return kind == kInstant || kind == kLocalTime; };
    const auto isReal = [](ParquetKind kind) { return kind == kFloat || kind == kDouble; };
    if (isNumber(known->kind) && isNumber(other.kind))
        known->kind = isReal(known->kind) || isReal(other.kind) ? kDouble : kDecimal;
    else if (isMoment(known->kind) && isMoment(other.kind))
        known->kind = kInstant;
    else
        known->kind = kText;
}

}  // namespace

Result<ParquetDataset> ParquetDataset::open(const std::string& uri)
{
    FS_TRY_STATUS(parquetLibrary());
    FS_TRY(const SourceUri parts, parseSourceUri(uri));
    ParquetDataset dataset;
    FS_TRY(dataset.address_, ParquetAddress::of(*parts.connector, parts.path, parts.parameters));
    FS_TRY(dataset.storage_, dataset.address_.connect());
    dataset.root_ = dataset.address_.root();
    return dataset;
}

Error ParquetDataset::noFiles()
{
    return Error{Errc::kNotFound, "no Parquet file matches"}.withAdvice("check the path");
}

Result<std::vector<StoredFile>> ParquetDataset::list()
{
    constexpr std::uint64_t kUncheckedListingsMax = 30;  // S3 charges for each request
    FS_TRY(ParquetAddress::Listing listing, address_.list(*storage_));
    std::uint64_t fingerprint = listing.others.size();
    for (const StoredFile& file : listing.files)
        fingerprint += file.version + 1;
    if (address_.isLocal() || fingerprint != checkedFiles_
        || ++uncheckedListings_ > kUncheckedListingsMax) {
        FS_TRY_STATUS(address_.checkNoTableFormat(*storage_, listing));
        checkedFiles_ = fingerprint;
        uncheckedListings_ = 0;
    }
    skipped_ = std::move(listing.skipped);
    return std::move(listing.files);
}

Result<std::unique_ptr<ParquetFile>> ParquetDataset::openSeparately(const FileMark& mark)
{
    auto file = ParquetFile::open(*storage_, mark.file.path, mark.file.size);
    if (file.ok() || file.error().code != Errc::kNotFound) return file;
    return ParquetFile::open(*storage_, root_ + mark.family, mark.file.size);
}

Result<ParquetFile*> ParquetDataset::use(FileLedger::Number number, const FileMark& mark)
{
    constexpr std::size_t kOpenMax = 256;
    const auto found = std::ranges::find(open_, number, &decltype(open_)::value_type::first);
    if (found != open_.end()) {
        std::rotate(found, found + 1, open_.end());
        return open_.back().second.get();
    }
    auto file = openSeparately(mark);
    if (!file.ok()) return file.error();
    if (mark.line > 0 && (*file)->checksum() != mark.head.all.crc)
        return Error{Errc::kStale, printable(mark.file.path) + " was replaced after "
                                       + std::to_string(mark.line) + " of its rows were read"}
            .withAdvice("restore it, or rename it to have all its rows read as new ones");
    if (open_.size() == kOpenMax) open_.erase(open_.begin());
    return open_.emplace_back(number, std::move(*file)).second.get();
}

void ParquetDataset::close(FileLedger::Number number)
{
    std::erase_if(open_, [number](const auto& file) { return file.first == number; });
}

Status ParquetDataset::checkColumns(std::vector<std::string> names,
                                    const std::vector<StoredFile>& files)
{
    std::vector<std::string> present;
    for (auto stored = files.rbegin(); stored != files.rend() && !names.empty(); ++stored) {
        const auto file = ParquetFile::open(*storage_, stored->path, stored->size);
        if (!file.ok()) continue;  // reported when its turn comes
        present = (*file)->columnNames();
        std::erase_if(names, [&](auto& name) { return !columnsNamed(name, present).empty(); });
    }
    if (names.empty() || present.empty()) return {};
    return Error{Errc::kInvalid, "no Parquet file has the column '" + printable(names.front())
                                     + "': the first one " + nameAdvice(names.front(), present)};
}

Result<ParquetColumns> ParquetDataset::schema()
{
    const std::size_t sampledFiles = address_.isLocal() ? 1024 : 32;
    FS_TRY(const std::vector<StoredFile> files, list());
    ParquetColumns columns;
    ParquetColumns partitions;
    Error failure = noFiles();
    for (std::size_t i = 0; i < files.size(); ++i) {
        for (const auto& [name, value] : partitionValuesOf(files[i].path))
            uniteColumn(partitions, {name, kindOfPartitionValue(value)});
        if (i % (files.size() / sampledFiles + 1) != 0 && i + 1 < files.size()) continue;
        const auto file = ParquetFile::open(*storage_, files[i].path, files[i].size);
        if (!file.ok()) {
            failure = file.error();
            if (failure.code != Errc::kCorrupt) return failure;
            continue;  // it may still be being written
        }
        ParquetColumns own;
        for (const ParquetColumn& column : (*file)->schema()) {
            if (findColumn(own, column.name) != own.end())
                return Error{Errc::kInvalid,
                             printable(files[i].path + " has two columns named " + column.name)
                                 + ", ignoring case: declare the columns that the job needs"};
            uniteColumn(columns, own.emplace_back(column));
        }
    }
    if (columns.empty()) return failure;
    for (const ParquetColumn& column : partitions)
        if (findColumn(columns, column.name) == columns.end()) columns.push_back(column);
    return columns;
}

Result<Bytes> ParquetDataset::sample()
{
    FS_TRY(const std::vector<StoredFile> files, list());
    if (files.empty()) return noFiles();
    FS_TRY(const auto file, ParquetFile::open(*storage_, files[0].path, files[0].size));
    Bytes text;
    for (std::uint64_t row = 0; row < file->rows() && text.size() < 128U << 10U; ++row) {
        FS_TRY(const Bytes line, file->rowJson(row));
        text += line;
    }
    return text;
}

}  // namespace foreshard
