// The entry point of libforeshard_parquet.so. No exception leaves this file.
#include "engine/connectors/parquet/arrow/arrow_columns.h"
#include "engine/connectors/parquet/arrow/arrow_memory.h"

#include <algorithm>
#include <arrow/array.h>
#include <arrow/io/memory.h>
#include <arrow/record_batch.h>
#include <arrow/util/byte_size.h>
#include <arrow/util/key_value_metadata.h>
#include <cstring>
#include <parquet/arrow/reader.h>
#include <parquet/arrow/schema.h>
#include <parquet/arrow/writer.h>

namespace foreshard {
namespace {

template <class T>
T valueOrThrow(arrow::Result<T> result)
{
    if (result.status().IsOutOfMemory()) throw std::bad_alloc();
    if (!result.ok()) throw std::runtime_error(result.status().message());
    return std::move(result).ValueUnsafe();
}

template <class Work>
auto catching(std::string& error, Work work) -> decltype(work())
{
    try {
        return work();
    } catch (const std::bad_alloc&) {
        error = kParquetOutOfMemory;
        return {};
    } catch (const std::exception& exception) {
        error = *exception.what() != 0 ? exception.what() : "unknown error";
        return {};
    }
}

class CallbackFile final : public arrow::io::RandomAccessFile {
public:
    CallbackFile(ParquetLibrary::ReadAt read, std::uint64_t size)
        : read_(std::move(read)), size_(static_cast<std::int64_t>(size))
    {
    }

    arrow::Status Close() override { return {}; }
    bool closed() const override { return false; }
    arrow::Result<std::int64_t> GetSize() override { return size_; }
    arrow::Result<std::int64_t> Tell() const override { return position_; }
    arrow::Status Seek(std::int64_t position) override
    {
        position_ = std::clamp<std::int64_t>(position, 0, size_);
        return {};
    }
    arrow::Result<std::shared_ptr<arrow::Buffer>> Read(std::int64_t length) override
    {
        length = std::min(length, size_ - position_);
        if (length <= 0) return arrow::Buffer::FromString({});
        auto bytes = read_(static_cast<std::uint64_t>(position_), static_cast<std::size_t>(length));
        if (!bytes || std::ssize(*bytes) != length) return arrow::Status::IOError("a read failed");
        position_ += length;
        return arrow::Buffer::FromString(std::move(*bytes));
    }
    arrow::Result<std::int64_t> Read(std::int64_t length, void* to) override
    {
        ARROW_ASSIGN_OR_RAISE(const auto buffer, Read(length));
        std::memcpy(to, buffer->data(), static_cast<std::size_t>(buffer->size()));
        return buffer->size();
    }

private:
    ParquetLibrary::ReadAt read_;
    std::int64_t size_;
    std::int64_t position_ = 0;
};

void addLeaves(const parquet::arrow::SchemaField& field, std::vector<int>& leaves)
{
    if (field.is_leaf()) leaves.push_back(field.column_index);
    for (const parquet::arrow::SchemaField& child : field.children)
        addLeaves(child, leaves);
}

// INT96 does not say whether it is an instant. Spark and Hive, which use parquet-mr, convert to
// UTC.
bool writesInt96InUtc(const parquet::FileMetaData& metadata)
{
    const auto& keys = metadata.key_value_metadata();
    const auto isOfSpark = [](const std::string& key) {
        return key.starts_with("org.apache.spark.");
    };
    return metadata.created_by().starts_with("parquet-mr version")
           || (keys && std::ranges::any_of(keys->keys(), isOfSpark));
}

// `written` is the type that an Arrow writer has noted in the footer, or null.
void markInt96Instants(ParquetColumn& column, const parquet::arrow::SchemaField& field,
                       const arrow::DataType* written, const parquet::FileMetaData& metadata)
{
    for (std::size_t i = 0; i < std::min(column.children.size(), field.children.size()); ++i) {
        const bool isNoted = written != nullptr && i < written->fields().size();
        markInt96Instants(column.children[i], field.children[i],
                          isNoted ? written->fields()[i]->type().get() : nullptr, metadata);
    }
    if (column.kind != ParquetKind::kLocalTime || !field.is_leaf()
        || metadata.schema()->Column(field.column_index)->physical_type() != parquet::Type::INT96)
        return;
    const auto* const time = dynamic_cast<const arrow::TimestampType*>(written);
    if (writesInt96InUtc(metadata) || (time != nullptr && !time->timezone().empty()))
        column.kind = ParquetKind::kInstant;
}

void copyInstants(const ParquetColumn& described, ParquetColumn& column)
{
    if (described.kind == ParquetKind::kInstant) column.kind = described.kind;
    for (std::size_t i = 0; i < std::min(column.children.size(), described.children.size()); ++i)
        copyInstants(described.children[i], column.children[i]);
}

// What a reader shares with its chunks, which may outlive it.
struct ReaderContext {
    BatchPool pool;
    ParquetColumns schema;
};

struct DecodedBatch {
    ParquetColumns operator()() const
    {
        ParquetColumns columns;
        for (std::size_t i = 0; i < places.size(); ++i) {
            const ParquetColumn& described = context->schema[places[i]];
            copyInstants(described, columns.emplace_back(columnOfArray(
                                        described.name, *batch->column(static_cast<int>(i)))));
        }
        return columns;
    }

    std::shared_ptr<const ReaderContext> context;  // destroyed after the batch
    std::vector<std::size_t> places;
    std::shared_ptr<arrow::RecordBatch> batch;
};

class ArrowReader final : public ParquetReader {
public:
    ArrowReader(ParquetLibrary::ReadAt readAt, std::uint64_t size)
    {
        parquet::ReaderProperties pages(context_->pool.pages());
        pages.enable_buffered_stream();
        pages.set_buffer_size(2 << 20);
        pages.set_page_checksum_verification(true);
        parquet::ArrowReaderProperties arrays(false);
        arrays.set_pre_buffer(false);
        arrays.set_arrow_extensions_enabled(true);
        arrays.set_coerce_int96_timestamp_unit(arrow::TimeUnit::MICRO);
        file_ = valueOrThrow(parquet::arrow::FileReader::Make(
            &context_->pool,
            parquet::ParquetFileReader::Open(
                std::make_shared<CallbackFile>(std::move(readAt), size), pages),
            arrays));
        const auto metadata = file_->parquet_reader()->metadata();
        const auto& written = file_->manifest().origin_schema;
        for (const parquet::arrow::SchemaField& one : file_->manifest().schema_fields) {
            ParquetColumn& column = context_->schema.emplace_back(columnOfArray(
                one.field->name(), *valueOrThrow(arrow::MakeArrayOfNull(one.field->type(), 0))));
            const auto noted = written ? written->GetFieldByName(column.name) : nullptr;
            markInt96Instants(column, one, noted ? noted->type().get() : nullptr, *metadata);
        }
        for (int group = 0; group < metadata->num_row_groups(); ++group)
            starts_.push_back(starts_.back()
                              + static_cast<std::uint64_t>(metadata->RowGroup(group)->num_rows()));
        if (!std::ranges::is_sorted(starts_)
            || std::cmp_not_equal(starts_.back(), metadata->num_rows()))
            throw std::runtime_error("the row counts in its footer disagree");
    }

    const ParquetColumns& schema() const override { return context_->schema; }
    std::uint64_t rows() const override { return starts_.back(); }

    ParquetChunk read(const std::vector<std::size_t>& columns, std::uint64_t first,
                      std::size_t rowsMax, std::size_t bytesMax, std::string& error) override
    {
        if (columns.empty()) return {std::min(rowsMax, rows() - first)};
        return catching(error, [&] {
            // Each failure lowers the cap on a batch's rows.
            while (!seek(columns, first) || !decode(rowsMax, bytesMax))
                batches_.reset();
            return take(columns, rowsMax, bytesMax);
        });
    }

private:
    static constexpr std::size_t kUsualBytes = 4U << 20U;  // of a batch
    static constexpr std::int64_t kBatchBudget = 64 << 20;
    static constexpr std::int64_t kRowBudget = 256 << 20;

    // False: as decode().
    bool seek(const std::vector<std::size_t>& columns, std::uint64_t row)
    {
        const auto start = std::ranges::upper_bound(starts_, row) - 1;
        if (!batches_ || row < next_ || next_ < *start) {
            openGroups(static_cast<int>(start - starts_.begin()), columns);
            next_ = *start;
        }
        while (next_ < row) {
            if (!decode(row - next_, kUsualBytes)) return false;
            drop(std::min(rest_->num_rows(), static_cast<std::int64_t>(row - next_)));
        }
        return true;
    }

    void openGroups(int first, const std::vector<std::size_t>& columns)
    {
        std::vector<int> groups;
        for (int group = first; group < file_->num_row_groups(); ++group)
            groups.push_back(group);
        std::vector<int> leaves;
        for (const std::size_t column : columns)
            addLeaves(file_->manifest().schema_fields.at(column), leaves);
        context_->pool.allow(kRowBudget);
        batches_ = valueOrThrow(file_->GetRecordBatchReader(groups, leaves));
        rest_.reset();
    }

    std::int64_t rowsWithin(std::size_t rowsMax, std::size_t bytesMax) const
    {
        return static_cast<std::int64_t>(std::min(bytesMax / rowBytes_ + 1, rowsMax));
    }

    // Fills an empty rest_. False: the rows were far larger than expected, and must be opened
    // again.
    bool decode(std::size_t rowsMax, std::size_t bytesMax)
    {
        if (rest_ && rest_->num_rows() > 0) return true;
        std::int64_t count = std::max(rowsWithin(rowsMax, std::min(bytesMax, 4 * kUsualBytes)),
                                      rowsWithin(64, kUsualBytes));
        if (next_ < cappedUntil_) count = std::min(count, rowsCap_);
        file_->set_batch_size(count);
        context_->pool.allow(count == 1 ? kRowBudget : kBatchBudget);
        try {
            rest_ = valueOrThrow(batches_->Next());
        } catch (const std::exception&) {
            if (!context_->pool.hasRefused()) throw;
            if (count == 1) throw std::bad_alloc();
            const std::uint64_t end = std::min(next_ + static_cast<std::uint64_t>(count), rows());
            cappedUntil_ = std::max(cappedUntil_, *std::ranges::lower_bound(starts_, end));
            rowsCap_ = std::max<std::int64_t>(count / 8, 1);
            return false;
        }
        if (!rest_ || rest_->num_rows() == 0) throw std::runtime_error("rows are missing");
        PARQUET_THROW_NOT_OK(rest_->Validate());
        // Each value also becomes a view.
        rowBytes_ =
            static_cast<std::size_t>(arrow::util::TotalBufferSize(*rest_) / rest_->num_rows())
            + sizeof(BytesView) * rest_->columns().size();
        return true;
    }

    ParquetChunk take(const std::vector<std::size_t>& columns, std::size_t rowsMax,
                      std::size_t bytesMax)
    {
        if (rest_->columns().size() != columns.size())
            throw std::runtime_error("columns are missing");
        for (auto batch = rest_->Slice(0, rowsWithin(rowsMax, bytesMax));;
             batch = batch->Slice(0, batch->num_rows() / 2)) {
            const auto count = static_cast<std::size_t>(batch->num_rows());
            std::size_t referenced = 0;
            for (const auto& array : batch->columns())
                referenced += referencedBytesOf(*array);
            if (count > 1 && referenced > std::max(bytesMax, kUsualBytes)) continue;
            drop(batch->num_rows());
            return {count, count * rowBytes_ + referenced, DecodedBatch{context_, columns, batch}};
        }
    }

    void drop(std::int64_t count)
    {
        rest_ = rest_->Slice(count);
        next_ += static_cast<std::uint64_t>(count);
    }

    std::shared_ptr<ReaderContext> context_ = std::make_shared<ReaderContext>();
    std::unique_ptr<parquet::arrow::FileReader> file_;
    std::vector<std::uint64_t> starts_ = {0};  // the first row of each row group, and the end
    std::unique_ptr<arrow::RecordBatchReader> batches_;
    std::shared_ptr<arrow::RecordBatch> rest_;  // decoded, from row next_ on
    std::uint64_t next_ = 0;
    std::size_t rowBytes_ = 1024;  // of the last batch; the footer has only encoded sizes
    std::int64_t rowsCap_ = 1;     // of the batches that begin before row cappedUntil_
    std::uint64_t cappedUntil_ = 0;
};

Bytes writeFile(const ParquetColumns& columns, const std::string& codec,
                const std::atomic<bool>& cancelled)
{
    constexpr std::size_t kGroupRows = 1U << 18U;
    arrow::FieldVector fields;
    for (const ParquetColumn& column : columns)
        fields.push_back(arrow::field(column.name, arrowTypeOf(column)));
    parquet::WriterProperties::Builder properties;
    properties.enable_page_checksum()->compression(valueOrThrow(
        arrow::util::Codec::GetCompressionType(codec == "none" ? "uncompressed" : codec)));
    const auto out = valueOrThrow(arrow::io::BufferOutputStream::Create());
    const auto writer = valueOrThrow(parquet::arrow::FileWriter::Open(
        arrow::Schema(fields), arrow::default_memory_pool(), out, properties.build()));
    const std::size_t rows = columns.front().nulls.size();
    for (std::size_t first = 0; first < rows; first += kGroupRows) {
        if (cancelled) throw std::runtime_error("it was cancelled");
        PARQUET_THROW_NOT_OK(writer->NewRowGroup());
        for (const ParquetColumn& column : columns)
            PARQUET_THROW_NOT_OK(writer->WriteColumnChunk(
                *arrayOfColumn(column, first, std::min(rows, first + kGroupRows))));
    }
    PARQUET_THROW_NOT_OK(writer->Close());
    return valueOrThrow(out->Finish())->ToString();
}

constexpr ParquetLibrary kArrowLibrary{
    [](ParquetLibrary::ReadAt read, std::uint64_t size,
       std::string& error) -> std::unique_ptr<ParquetReader> {
        return catching(error,
                        [&] { return std::make_unique<ArrowReader>(std::move(read), size); });
    },
    [](const ParquetColumns& columns, const std::string& codec, const std::atomic<bool>& cancelled,
       std::string& error) {
        return catching(error, [&] { return writeFile(columns, codec, cancelled); });
    }};

}  // namespace

extern "C" [[gnu::visibility("default")]] const ParquetLibrary* foreshardParquetLibrary2()
{
    return &kArrowLibrary;
}

}  // namespace foreshard
