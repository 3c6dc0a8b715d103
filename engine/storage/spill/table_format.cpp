#include "engine/storage/spill/table_format.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/env/module_entry.h"
#include "engine/common/wire/little_endian.h"

#include <map>

namespace foreshard {
namespace {

constexpr BytesView kSimulatedMagic = "FSSIMTB1";

class SimulatedWriter final : public TableWriter {
public:
    void add(BytesView key, BytesView value) override
    {
        for (const BytesView part : {key, value}) {
            appendNumber(file_, static_cast<std::uint32_t>(part.size()));
            file_ += part;
        }
    }
    Bytes finish() override { return std::move(file_); }

private:
    Bytes file_{kSimulatedMagic};
};

// Like RocksDB, it reads and checks a value at each access.
class SimulatedTable final : public SortedTable {
public:
    SimulatedTable(TableFormat::ReadAt read, BytesView file) : read_(std::move(read))
    {
        NumberReader reader(file);
        reader.takeBytes(kSimulatedMagic.size());
        while (reader.ok() && !reader.rest().empty()) {
            const Bytes key(reader.takeBytes(reader.take<std::uint32_t>()));
            const BytesView value = reader.takeBytes(reader.take<std::uint32_t>());
            const std::size_t end = file.size() - reader.rest().size();
            index_[key] = {end - value.size(), value.size(), crc32c(value)};
        }
    }
    TableCursor cursor() override
    {
        return [this, value = Bytes()](BytesView key) mutable -> std::optional<TableItem> {
            const auto found = index_.lower_bound(key);
            if (found == index_.end()) return TableItem{};
            const Place& place = found->second;
            value.resize(place.size);
            if (!read_(place.position, place.size, value.data()) || crc32c(value) != place.crc)
                return std::nullopt;
            return TableItem{found->first, value};
        };
    }
    std::size_t memoryBytes() const override { return index_.size() * sizeof(Place); }

private:
    struct Place {
        std::size_t position = 0;
        std::size_t size = 0;
        std::uint32_t crc = 0;
    };
    TableFormat::ReadAt read_;
    std::map<Bytes, Place, std::less<>> index_;
};

class SimulatedFormat final : public TableFormat {
public:
    std::unique_ptr<TableWriter> writer(std::size_t /*expectedBytes*/) const override
    {
        return std::make_unique<SimulatedWriter>();
    }
    std::unique_ptr<SortedTable> open(ReadAt read, std::uint64_t size) const override
    {
        Bytes file(size, '\0');
        if (!read(0, file.size(), file.data())) return nullptr;
        return std::make_unique<SimulatedTable>(std::move(read), file);
    }
};

Result<const TableFormat*> loadRocksDb()
{
    auto format = loadModuleEntry<TableFormat>("libforeshard_rocksdb.so", "foreshardTableFormat1");
    if (format.ok()) return format;
    return format.error()
        .during("RocksDB, which stores spilled state, cannot be loaded")
        .withSuffix(": install the foreshard package and librocksdb");
}

}  // namespace

Result<const TableFormat*> tableFormat(TableKind kind)
{
    static const SimulatedFormat kSimulated;
    if (kind == TableKind::kSimulated) return &kSimulated;
    static const Result<const TableFormat*> kRocksDb = loadRocksDb();
    return kRocksDb;
}

TableKind tableKindOf(BytesView file)
{
    return file.starts_with(kSimulatedMagic) ? TableKind::kSimulated : TableKind::kRocksDb;
}

}  // namespace foreshard
