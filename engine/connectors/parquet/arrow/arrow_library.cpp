// The entry point of libforeshard_parquet.so. No exception leaves this file.
#include "engine/connectors/parquet/arrow/arrow_columns.h"

#include <algorithm>
#include <arrow/array.h>
#include <arrow/io/memory.h>
#include <arrow/record_batch.h>
#include <arrow/util/byte_size.h>
#include <cstring>
#include <parquet/arrow/reader.h>
#include <parquet/arrow/schema.h>
#include <parquet/arrow/writer.h>

namespace foreshard {
namespace {

template <class T>
T valueOrThrow(arrow::Result<T> result)
{
    if (!result.ok()) throw std::runtime_error(result.status().message());
    return std::move(result).ValueUnsafe();
}

template <class Work>
auto catching(std::string& error, Work work) -> decltype(work())
{
    try {
        return work();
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

ParquetColumns columnsOfBatch(const arrow::RecordBatch& batch)
{
    ParquetColumns columns;
    columns.reserve(batch.columns().size());
    for (int i = 0; i < batch.num_columns(); ++i)
        columns.push_back(columnOfArray(batch.column_name(i), *batch.column(i)));
    return columns;
}

class ArrowReader final : public ParquetReader {
public:
    ArrowReader(ParquetLibrary::ReadAt readAt, std::uint64_t size)
    {
        parquet::ReaderProperties pages;
        pages.enable_buffered_stream();
        pages.set_buffer_size(2 << 20);
        pages.set_page_checksum_verification(true);
        parquet::ArrowReaderProperties arrays(false);
        arrays.set_pre_buffer(false);
        arrays.set_arrow_extensions_enabled(true);
        arrays.set_coerce_int96_timestamp_unit(arrow::TimeUnit::MICRO);
        file_ = valueOrThrow(parquet::arrow::FileReader::Make(
            arrow::default_memory_pool(),
            parquet::ParquetFileReader::Open(
                std::make_shared<CallbackFile>(std::move(readAt), size), pages),
            arrays));
        for (const parquet::arrow::SchemaField& one : file_->manifest().schema_fields)
            schema_.push_back(columnOfArray(
                one.field->name(), *valueOrThrow(arrow::MakeArrayOfNull(one.field->type(), 0))));
        const auto metadata = file_->parquet_reader()->metadata();
        for (int group = 0; group < metadata->num_row_groups(); ++group)
            starts_.push_back(starts_.back()
                              + static_cast<std::uint64_t>(metadata->RowGroup(group)->num_rows()));
        if (!std::ranges::is_sorted(starts_)
            || std::cmp_not_equal(starts_.back(), metadata->num_rows()))
            throw std::runtime_error("the row counts in its footer disagree");
    }

    const ParquetColumns& schema() const override { return schema_; }
    std::uint64_t rows() const override { return starts_.back(); }

    ParquetChunk read(const std::vector<std::size_t>& columns, std::uint64_t first,
                      std::size_t rowsMax, std::size_t bytesMax, std::string& error) override
    {
        constexpr std::size_t kSkipBytes = 4U << 20U;
        if (columns.empty()) return {std::min(rowsMax, rows() - first)};
        return catching(error, [&]() -> ParquetChunk {
            const auto start = std::ranges::upper_bound(starts_, first) - 1;
            if (!batches_ || first < next_ || next_ < *start) {
                openGroups(static_cast<int>(start - starts_.begin()), columns);
                next_ = *start;
            }
            while (next_ < first)
                take(first - next_, kSkipBytes);
            const auto batch = take(rowsMax, bytesMax);
            const auto count = static_cast<std::size_t>(batch->num_rows());
            return {count, count * rowBytes_, [batch] { return columnsOfBatch(*batch); }};
        });
    }

private:
    void openGroups(int first, const std::vector<std::size_t>& columns)
    {
        std::vector<int> groups;
        for (int group = first; group < file_->num_row_groups(); ++group)
            groups.push_back(group);
        std::vector<int> leaves;
        for (const std::size_t column : columns)
            addLeaves(file_->manifest().schema_fields.at(column), leaves);
        batches_ = valueOrThrow(file_->GetRecordBatchReader(groups, leaves));
        rest_.reset();
    }

    std::shared_ptr<arrow::RecordBatch> take(std::size_t rowsMax, std::size_t bytesMax)
    {
        const auto wanted = [&] {
            return static_cast<std::int64_t>(std::min(bytesMax / rowBytes_ + 1, rowsMax));
        };
        if (!rest_ || rest_->num_rows() == 0) {
            file_->set_batch_size(std::max<std::int64_t>(wanted(), 64));
            rest_ = valueOrThrow(batches_->Next());
            if (!rest_ || rest_->num_rows() == 0) throw std::runtime_error("rows are missing");
            PARQUET_THROW_NOT_OK(rest_->Validate());
            // Each value also becomes a view.
            rowBytes_ =
                static_cast<std::size_t>(arrow::util::TotalBufferSize(*rest_) / rest_->num_rows())
                + sizeof(BytesView) * rest_->columns().size();
        }
        auto batch = rest_->Slice(0, wanted());
        rest_ = rest_->Slice(batch->num_rows());
        next_ += static_cast<std::uint64_t>(batch->num_rows());
        return batch;
    }

    std::unique_ptr<parquet::arrow::FileReader> file_;
    ParquetColumns schema_;
    std::vector<std::uint64_t> starts_ = {0};  // the first row of each row group, and the end
    std::unique_ptr<arrow::RecordBatchReader> batches_;
    std::shared_ptr<arrow::RecordBatch> rest_;  // decoded, from row next_ on
    std::uint64_t next_ = 0;
    std::size_t rowBytes_ = 1024;  // of the last batch; the footer has only encoded sizes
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

extern "C" [[gnu::visibility("default")]] const ParquetLibrary* foreshardParquetLibrary1()
{
    return &kArrowLibrary;
}

}  // namespace foreshard
