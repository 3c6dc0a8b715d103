// The TableFormat of RocksDB's SST files, as a module. RocksDB sees a file system of one file,
// which the engine reads and writes.
#include "engine/storage/spill/table_format.h"

#include <rocksdb/file_system.h>
#include <rocksdb/perf_level.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>

namespace foreshard {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

class SstOutput final : public rocksdb::FSWritableFile {
public:
    explicit SstOutput(Bytes& out) : out_(out) {}
    using FSWritableFile::Append;
    IOStatus Append(const rocksdb::Slice& data, const IOOptions&, IODebugContext*) override
    {
        out_ += data.ToStringView();
        return {};
    }
    IOStatus Close(const IOOptions&, IODebugContext*) override { return {}; }
    IOStatus Flush(const IOOptions&, IODebugContext*) override { return {}; }
    IOStatus Sync(const IOOptions&, IODebugContext*) override { return {}; }
    std::uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return out_.size(); }

private:
    Bytes& out_;
};

class SstInput final : public rocksdb::FSRandomAccessFile {
public:
    explicit SstInput(TableFormat::ReadAt read) : read_(std::move(read)) {}
    IOStatus Read(std::uint64_t position, std::size_t length, const IOOptions&,
                  rocksdb::Slice* result, char* scratch, IODebugContext*) const override
    {
        if (!read_(position, length, scratch)) return IOStatus::IOError();
        *result = {scratch, length};
        return {};
    }
    // The kernel reads ahead. Without this, each cursor would allocate a buffer for that.
    IOStatus Prefetch(std::uint64_t, std::size_t, const IOOptions&, IODebugContext*) override
    {
        return {};
    }

private:
    TableFormat::ReadAt read_;
};

struct OneFileSystem final : rocksdb::FileSystemWrapper {
    OneFileSystem() : FileSystemWrapper(FileSystem::Default()) {}
    const char* Name() const override { return "foreshard"; }
    IOStatus NewWritableFile(const std::string&, const rocksdb::FileOptions&,
                             std::unique_ptr<rocksdb::FSWritableFile>* file,
                             IODebugContext*) override
    {
        *file = std::make_unique<SstOutput>(written);
        return {};
    }
    IOStatus NewRandomAccessFile(const std::string&, const rocksdb::FileOptions&,
                                 std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                 IODebugContext*) override
    {
        *file = std::make_unique<SstInput>(read);
        return {};
    }
    IOStatus GetFileSize(const std::string&, const IOOptions&, std::uint64_t* bytes,
                         IODebugContext*) override
    {
        *bytes = size;
        return {};
    }
    IOStatus DeleteFile(const std::string&, const IOOptions&, IODebugContext*) override
    {
        return {};
    }

    Bytes written;
    TableFormat::ReadAt read;
    std::uint64_t size = 0;
};

struct SstContext {
    rocksdb::Options options() const
    {
        rocksdb::BlockBasedTableOptions table;
        table.no_block_cache = true;  // hot keys are in the shard's table
        table.block_size = 256;       // so that each page is a block
        table.index_block_restart_interval = 4;
        table.checksum = rocksdb::kXXH3;
        table.format_version = 5;
        rocksdb::Options all;
        all.env = env.get();
        all.compression = rocksdb::kNoCompression;
        all.db_host_id.clear();
        all.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
        return all;
    }

    std::shared_ptr<OneFileSystem> files = std::make_shared<OneFileSystem>();
    std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(files);
};

class SstWriter final : public TableWriter {
public:
    explicit SstWriter(std::size_t expectedBytes)
        : writer_(smallBuffer(), context_.options()), ok_(writer_.Open("state").ok())
    {
        context_.files->written.reserve(expectedBytes);
    }
    void add(BytesView key, BytesView value) override { ok_ = ok_ && writer_.Put(key, value).ok(); }
    Bytes finish() override
    {
        return ok_ && writer_.Finish().ok() ? std::move(context_.files->written) : Bytes{};
    }

private:
    static rocksdb::EnvOptions smallBuffer()
    {
        rocksdb::EnvOptions options;
        options.writable_file_max_buffer_size = 64U << 10U;
        return options;
    }

    SstContext context_;
    rocksdb::SstFileWriter writer_;
    bool ok_;
};

// A scan asks for the key just after the last one. No key of a state file is a prefix of another.
bool isSuccessor(BytesView key, BytesView last)
{
    return key.size() == last.size() && key.starts_with(last.substr(0, last.size() - 1))
           && static_cast<std::uint8_t>(key.back()) == static_cast<std::uint8_t>(last.back()) + 1;
}

class SstTable final : public SortedTable {
public:
    bool open(TableFormat::ReadAt read, std::uint64_t size)
    {
        context_.files->read = std::move(read);
        context_.files->size = size;
        return reader_.Open("state").ok();
    }
    TableCursor cursor() override
    {
        rocksdb::SetPerfLevel(rocksdb::kDisable);  // for this thread
        const std::shared_ptr<rocksdb::Iterator> items(reader_.NewIterator(readOptions_));
        return [items](BytesView key) -> std::optional<TableItem> {
            if (items->Valid() && isSuccessor(key, items->key().ToStringView()))
                items->Next();
            else
                items->Seek(key);
            if (items->Valid())
                return TableItem{items->key().ToStringView(), items->value().ToStringView()};
            return items->status().ok() ? std::optional(TableItem{}) : std::nullopt;
        };
    }
    std::size_t memoryBytes() const override
    {
        constexpr std::size_t kReaderAndCursorBytes = 20U << 10U;
        return kReaderAndCursorBytes + reader_.GetTableProperties()->index_size;
    }

private:
    SstContext context_;
    rocksdb::ReadOptions readOptions_;
    rocksdb::SstFileReader reader_{context_.options()};
};

class SstFormat final : public TableFormat {
public:
    std::unique_ptr<TableWriter> writer(std::size_t expectedBytes) const override
    {
        return std::make_unique<SstWriter>(expectedBytes);
    }
    std::unique_ptr<SortedTable> open(ReadAt read, std::uint64_t size) const override
    {
        auto table = std::make_unique<SstTable>();
        return table->open(std::move(read), size) ? std::move(table) : nullptr;
    }
};

}  // namespace

// The number changes with the interface in table_format.h.
extern "C" __attribute__((visibility("default"))) const TableFormat* foreshardTableFormat1()
{
    static const SstFormat kFormat;
    return &kFormat;
}

}  // namespace foreshard
