#include "engine/job/archive/referenced_rows.h"

#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/parquet/parquet_dataset.h"
#include "engine/connectors/parquet/parquet_records.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/job/archive/source_heads.h"

namespace foreshard {

struct ReferencedRows::Files {
    // The file has at least `rows` rows after origin.lines.
    Result<ParquetFile*> open(const RowOrigin& origin, std::size_t rows)
    {
        const std::uint64_t number = isOneOfSeveral ? markOfOrigin(origin.number) : origin.number;
        std::string cause = origin.name + " was deleted or replaced";
        if (ledger.marks().contains(number)) {
            Result<ParquetFile*> file = dataset.use(number, ledger.at(number));
            if (file.ok() && origin.lines + rows <= (*file)->rows()) return file;
            const auto changes = {Errc::kNotFound, Errc::kStale, Errc::kCorrupt};
            if (!file.ok() && std::ranges::count(changes, file.error().code) == 0) return file;
        }
        return Error{Errc::kGap, cause + ": the data directory only refers to its rows"}.withAdvice(
            "restore it; a source with copy-rows=true does not need its files again");
    }

    ParquetDataset dataset;
    FileLedger ledger;
    bool isOneOfSeveral = false;
    std::optional<ParquetRecords> records = {};
};

ReferencedRows::ReferencedRows(const Archive& archive, StreamSchema schema)
    : archive_(archive), schema_(std::move(schema))
{
    for (const std::size_t source : columnarSources(schema_))
        files_[source] = nullptr;
}

bool ReferencedRows::isReference(const RecordView& record) const
{
    return record.raw == kRowReference && files_.contains(record.source);
}

Result<ReferencedRows::Files*> ReferencedRows::filesOf(std::size_t source)
{
    std::shared_ptr<Files>& files = files_.at(source);
    if (files) return files.get();
    FS_TRY(ParquetDataset dataset, ParquetDataset::open(sourceText(schema_, source)));
    FS_TRY(FileLedger ledger, newestLedger(archive_, schema_, source));
    files = std::make_shared<Files>(
        Files{std::move(dataset), std::move(ledger), !schema_.sources.empty()});
    return files.get();
}

Status ReferencedRows::parse(std::size_t source, const RowOrigin& origin, std::size_t count,
                             ParsedBatch& out)
{
    constexpr std::size_t kReadBytes = 4U << 20U;
    FS_TRY(Files* const files, filesOf(source));
    if (!files->records) {
        FS_TRY(files->records, ParquetRecords::make(schema_, source, SIZE_MAX));
        FS_TRY(const std::vector<StoredFile> all, files->dataset.list());
        FS_TRY_STATUS(files->dataset.checkColumns(files->records->requiredColumns(), all));
    }
    FS_TRY(ParquetFile* const file, files->open(origin, count));
    for (std::size_t done = 0; done < count;) {
        FS_TRY(const std::size_t rows,
               files->records->read(*file, origin.lines + done, count - done, kReadBytes, out));
        done += rows;
    }
    return {};
}

Result<Bytes> ReferencedRows::text(std::size_t source, const RowOrigin& origin)
{
    FS_TRY(Files* const files, filesOf(source));
    FS_TRY(ParquetFile* const file, files->open(origin, 1));
    return file->rowJson(origin.lines);
}

}  // namespace foreshard
