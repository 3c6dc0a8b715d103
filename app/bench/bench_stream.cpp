#include "app/bench/bench_stream.h"

#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/posix_io.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstring>
#include <fcntl.h>

namespace foreshard {
namespace {

constexpr double kZipfExponent = 1.1;
constexpr unsigned kTableBits = 18;  // 100 000 keys fill it to 0.38
constexpr std::size_t kValueAt = 8;
constexpr std::size_t kPayloadAt = 16;
constexpr std::size_t kPayloadBytes = BenchStream::kRecordBytes - kPayloadAt;
constexpr std::size_t kWriteBytes = 4U << 20U;

// By rank: the share of records with this rank or a more popular one.
std::vector<double> zipfShares()
{
    std::vector<double> shares(BenchStream::kKeys);
    double total = 0;
    for (std::size_t i = 0; i < shares.size(); ++i)
        shares[i] = total += std::pow(static_cast<double>(i + 1), -kZipfExponent);
    for (double& share : shares)
        share /= total;
    return shares;
}

void putDigits(char* to, std::size_t digits, std::uint64_t number)
{
    for (std::size_t i = digits; i-- > 0; number /= 10)
        to[i] = static_cast<char>('0' + number % 10);
}

// Fills a row of kRecordBytes from its start to its end.
class RowWriter {
public:
    explicit RowWriter(char* to) : at_(to), end_(to + BenchStream::kRecordBytes) {}

    void put(BytesView text)
    {
        std::memcpy(at_, text.data(), text.size());
        at_ += text.size();
    }
    void putKey(const char* record)
    {
        std::uint64_t key = 0;
        std::memcpy(&key, record, sizeof key);
        *at_++ = 'k';
        putDigits(at_, 5, key);
        at_ += 5;
    }
    void putValue(const char* record)
    {
        double value = 0;
        std::memcpy(&value, record + kValueAt, sizeof value);
        const auto hundredths = static_cast<std::uint64_t>(value * 100);
        at_ = std::to_chars(at_, end_, hundredths / 100).ptr;
        *at_++ = '.';
        putDigits(at_, 2, hundredths % 100);
        at_ += 2;
    }
    // What is left but for `last`, which ends the row.
    void putPayload(const char* record, BytesView last)
    {
        const auto room = static_cast<std::size_t>(end_ - at_) - last.size();
        std::memset(at_, 'p', room);
        std::memcpy(at_, record + kPayloadAt, std::min(room, kPayloadBytes));
        at_ += room;
        put(last);
    }

private:
    char* at_;
    char* const end_;
};

// "k00042,123.25,payload\n"
void putCsv(const char* record, char* to)
{
    RowWriter row(to);
    row.putKey(record);
    row.put(",");
    row.putValue(record);
    row.put(",");
    row.putPayload(record, "\n");
}

void putJson(const char* record, char* to)
{
    RowWriter row(to);
    row.put("{\"key\":\"");
    row.putKey(record);
    row.put("\",\"value\":");
    row.putValue(record);
    row.put(",\"payload\":\"");
    row.putPayload(record, "\"}\n");
}

Error mismatch(const std::string& what)
{
    return {Errc::kCorrupt, "check of the engine's result: " + what
                                + ": records were lost, changed or duplicated: run `foreshard "
                                  "verify` on a data directory with the same source, and report "
                                  "this bug"};
}

}  // namespace

BenchStream::BenchStream(std::uint64_t records)
    : records_(records), bytes_(records * kRecordBytes), table_(std::size_t{1} << kTableBits)
{
    const std::vector<double> shares = zipfShares();
    SplitMix64 random(1);
    for (std::uint64_t i = 0; i < records; ++i) {
        char* const record = bytes_.data() + i * kRecordBytes;
        const auto rank = std::lower_bound(shares.begin(), shares.end(), random.unit());
        const auto key =
            static_cast<std::uint64_t>(std::min<std::ptrdiff_t>(rank - shares.begin(), kKeys - 1));
        const double value = static_cast<double>(1 + random.below(4000)) / 4;
        std::memcpy(record, &key, sizeof key);
        std::memcpy(record + kValueAt, &value, sizeof value);
        std::uint64_t bits = 0;
        for (std::size_t at = 0; at < kPayloadBytes; ++at, bits >>= 4U) {
            if (at % 16 == 0) bits = random.next();
            record[kPayloadAt + at] = "abcdefghijklmnop"[bits & 15U];
        }
    }
}

BenchStream::Slot& BenchStream::slotOf(std::uint64_t key)
{
    std::size_t at = (key * 0x9E3779B97F4A7C15ULL) >> (64U - kTableBits);
    while (table_[at].keyPlusOne != key + 1 && table_[at].keyPlusOne != 0)
        at = (at + 1) & (table_.size() - 1);
    return table_[at];
}

const BenchStream::Slot* BenchStream::find(std::uint64_t key) const
{
    std::size_t at = (key * 0x9E3779B97F4A7C15ULL) >> (64U - kTableBits);
    while (table_[at].keyPlusOne != key + 1) {
        if (table_[at].keyPlusOne == 0) return nullptr;
        at = (at + 1) & (table_.size() - 1);
    }
    return &table_[at];
}

void BenchStream::aggregateOnce()
{
    std::fill(table_.begin(), table_.end(), Slot{});
    keysSeen_ = 0;
    const char* const end = bytes_.data() + bytes_.size();
    for (const char* record = bytes_.data(); record != end; record += kRecordBytes) {
        std::uint64_t key = 0;
        double value = 0;
        std::memcpy(&key, record, sizeof key);
        std::memcpy(&value, record + kValueAt, sizeof value);
        Slot& slot = slotOf(key);
        if (slot.keyPlusOne == 0) {
            slot.keyPlusOne = key + 1;
            ++keysSeen_;
        }
        ++slot.count;
        slot.sum += value;
    }
}

Round BenchStream::plainLoop(double seconds)
{
    const Meter meter;
    std::uint64_t passes = 0;
    do {
        aggregateOnce();
        ++passes;
    } while (meter.elapsedSeconds() < seconds);
    return meter.lap(passes * records_, passes * bytes_.size());
}

Status BenchStream::writeCsv(const std::string& path, std::uint64_t passes) const
{
    return writeRows(path, passes, "key,value,payload\n", putCsv);
}

Status BenchStream::writeJson(const std::string& path, std::uint64_t passes) const
{
    return writeRows(path, passes, {}, putJson);
}

Status BenchStream::writeRows(const std::string& path, std::uint64_t passes, const Bytes& header,
                              void (*putRow)(const char* record, char* to)) const
{
    FS_TRY(const UniqueFd file,
           openFile(path, O_WRONLY | O_CREAT | O_TRUNC, "write the benchmark's stream"));
    FS_TRY_STATUS(writeAt(file.get(), header, 0, path));
    std::uint64_t position = header.size();
    Bytes block;
    const auto flush = [&]() -> Status {
        FS_TRY_STATUS(writeAt(file.get(), block, position, path));
        position += block.size();
        block.clear();
        return {};
    };
    std::array<char, kRecordBytes> row{};
    for (std::uint64_t i = 0; i < passes * records_; ++i) {
        putRow(bytes_.data() + i % records_ * kRecordBytes, row.data());
        block.append(row.data(), row.size());
        if (block.size() >= kWriteBytes) FS_TRY_STATUS(flush());
    }
    FS_TRY_STATUS(flush());
    // Otherwise the kernel may write the file back during a measurement.
    return syncData(file.get(), path);
}

Status BenchStream::check(const ResultTable& table, std::uint64_t passes) const
{
    FS_CHECK(keysSeen_ > 0);
    std::uint64_t total = 0;
    std::vector<Cell> cells;
    for (std::size_t row = 0; row < table.size(); ++row) {
        const BytesView name = table.key(row);
        std::uint64_t key = kKeys;
        if (name.starts_with('k')) std::from_chars(name.data() + 1, name.data() + name.size(), key);
        const Slot* const expected = find(key);
        if (expected == nullptr) return mismatch("key " + Bytes(name) + " was never sent");
        table.cells(row, cells);
        const std::uint64_t count = std::get<std::uint64_t>(cells.at(0));
        const double sum = std::get<Number>(cells.at(1)).value;
        total += count;
        // Exact: all sums are multiples of 0.25 far below 2^51.
        const double wanted = expected->sum * static_cast<double>(passes);
        if (count != expected->count * passes || sum != wanted) {
            return mismatch("key " + Bytes(name) + " has " + std::to_string(count)
                            + " records, sum " + std::to_string(sum) + ", not "
                            + std::to_string(expected->count * passes) + ", sum "
                            + std::to_string(wanted));
        }
    }
    if (table.size() != keysSeen_ || total != passes * records_) {
        return mismatch(std::to_string(total) + " records in " + std::to_string(table.size())
                        + " keys, not " + std::to_string(passes * records_) + " in "
                        + std::to_string(keysSeen_));
    }
    return {};
}

}  // namespace foreshard
