#include "engine/storage/spill/state_file.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/hex.h"
#include "engine/common/model/rows/key_hash.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint32_t kStateFileVersion = 1;
constexpr BytesView kSummaryKey = "s";
constexpr std::size_t kPageBytesMax = 2000;
constexpr char kPlainEntry = 0;
constexpr char kTombstone = 1;
constexpr char kTimedEntry = 2;

// A split block Bloom filter, as in Parquet: a key sets one bit in each word of one block.
constexpr std::size_t kFilterWords = 8;
constexpr std::size_t kFilterBlockBytes = 4 * kFilterWords;
constexpr std::size_t kKeysPerFilterBlock = 18;

std::size_t filterOffset(std::uint64_t hash, std::size_t filterBytes)
{
    return ((hash & UINT32_MAX) * (filterBytes / kFilterBlockBytes) >> 32U) * kFilterBlockBytes;
}

std::uint32_t filterBit(std::uint64_t hash, std::size_t word)
{
    return 1U << (hash * 0x9E3779B97F4A7C15U >> (24 + 5 * word) & 31U);
}

Bytes entryPageKey(std::uint64_t hash)
{
    Bytes key = "e";
    appendNumber(key, __builtin_bswap64(hash));
    return key;
}

Bytes timerPageKey(TimerPosition timer)
{
    Bytes key = "t";
    appendNumber(key, __builtin_bswap64(static_cast<std::uint64_t>(timer.first ^ INT64_MIN)));
    appendNumber(key, __builtin_bswap64(timer.second));
    return key;
}

}  // namespace

StoredEntry StoredEntry::take(BytesView& page, std::size_t fixedBytes)
{
    StoredEntry entry;
    const char kind = page.front();
    entry.deleted = kind == kTombstone;
    if (kind == kTimedEntry) entry.wakeMs = loadNumber<std::int64_t>(page.data() + 1);
    page.remove_prefix(kind == kTimedEntry ? 1 + sizeof entry.wakeMs : 1);
    entry.packed = takePacked(page, fixedBytes);
    return entry;
}

std::string stateFileName(BytesView content)
{
    Bytes id;
    appendNumber(id, textHash(content));
    appendNumber(id, crc32c(content));
    return toHex(id);
}

StateFile::StateFile(Bytes content, std::string path, std::shared_ptr<FileMemory> memory)
    : path_(std::move(path)),
      size_(content.size()),
      memory_(std::move(memory)),
      source_(std::make_shared<Source>(Source{std::move(content), nullptr}))
{
    memory_->unwrittenBytes += size_;
}

StateFile::~StateFile()
{
    memory_->indexBytes -= indexBytes_;
    if (!onDisk_) memory_->unwrittenBytes -= size_;
}

Result<std::shared_ptr<StateFile>> StateFile::open(Bytes content, std::string path,
                                                   std::shared_ptr<FileMemory> memory)
{
    FS_TRY(const TableFormat* format, tableFormat(tableKindOf(content)));
    auto file = std::make_shared<StateFile>(std::move(content), std::move(path), std::move(memory));
    file->table_ = format->open(std::bind_front(&StateFile::readAt, file.get()), file->size_);
    if (!file->table_) return file->unreadable();
    FS_TRY_STATUS(file->readSummary());
    return file;
}

Status StateFile::readSummary()
{
    const TableCursor cursor = table_->cursor();
    const std::optional<TableItem> item = cursor(kSummaryKey);
    if (!item || item->key != kSummaryKey) return unreadable();
    NumberReader reader(item->value);
    if (reader.take<std::uint32_t>() != kStateFileVersion)
        return Error{Errc::kUnsupported,
                     path_ + " has an unknown version: a newer release wrote it: use that release"};
    reader.take<std::uint64_t>();  // the id
    for (std::uint64_t* number : {&summary_.fixedBytes, &summary_.entries, &summary_.lastHash})
        *number = reader.take<std::uint64_t>();
    filter_ = reader.rest();
    if (!reader.ok() || filter_.size() < kFilterBlockBytes) return unreadable();
    indexBytes_ = filter_.size() + table_->memoryBytes();
    memory_->indexBytes += indexBytes_;
    return {};
}

Error StateFile::unreadable() const
{
    const std::string next = ": check the disk, then restart to recover from a checkpoint";
    if (readFailed_) return {Errc::kIo, "read the state file " + path_ + ": I/O error" + next};
    return {Errc::kCorrupt, "the state file " + path_
                                + " is damaged: the disk or another program changed it" + next};
}

bool StateFile::readAt(std::uint64_t position, std::size_t length, char* to) const
{
    if (position > size_) return false;
    const std::shared_ptr<const Source> source = source_.load();
    if (!source->file) return source->content.copy(to, length, position) == length;
    const Result<Bytes> bytes = source->file->read(position, length);
    if (!bytes.ok()) readFailed_ = true;
    return bytes.ok() && bytes->copy(to, length) == length;
}

Result<Bytes> StateFile::content() const
{
    const std::shared_ptr<const Source> source = source_.load();
    if (!source->file) return source->content;
    FS_TRY(Bytes bytes, source->file->read(0, size_));
    if (!path_.ends_with(stateFileName(bytes))) return unreadable();
    return bytes;
}

Status StateFile::persist(Disk& disk)
{
    if (onDisk_) return {};
    if (writing_.exchange(true)) return Error{Errc::kBusy, path_ + " is being written"};
    const auto write = [&]() -> Status {
        FS_TRY_STATUS(disk.createDirectories(path_.substr(0, path_.rfind('/'))));
        FS_TRY_STATUS(disk.writeWhole(path_, source_.load()->content));
        return useCopyOnDisk(disk);
    };
    Status status = onDisk_ ? Status{} : write();
    writing_ = false;
    return status;
}

Status StateFile::useCopyOnDisk(Disk& disk)
{
    FS_TRY(std::unique_ptr<File> file, disk.open(path_, OpenMode::kRead));
    source_.store(std::make_shared<const Source>(Source{{}, std::move(file)}));
    if (!onDisk_.exchange(true)) memory_->unwrittenBytes -= size_;
    return {};
}

const char* StateFile::filterBlock(std::uint64_t hash) const
{
    return filter_.data() + filterOffset(hash, filter_.size());
}

bool StateFile::mayHold(std::uint64_t hash) const
{
    const char* const block = filterBlock(hash);
    std::uint32_t missing = 0;
    for (std::size_t word = 0; word < kFilterWords; ++word)
        missing |= filterBit(hash, word) & ~loadNumber<std::uint32_t>(block + 4 * word);
    return missing == 0;
}

Result<BytesView> PageReader::entries(std::uint64_t hash)
{
    if (hash > file_->summary().lastHash) return BytesView{};
    return seek(entryPageKey(hash));
}

Result<BytesView> PageReader::timers(TimerPosition from) { return seek(timerPageKey(from)); }

Result<BytesView> PageReader::seek(BytesView key)
{
    if (key < sought_ || key > page_.key) {
        const std::optional<TableItem> item = cursor_(key);
        page_ = item.value_or(TableItem{});
        if (!item) return file_->unreadable();
        sought_ = key;
    }
    return page_.value;
}

StateFileBuilder::StateFileBuilder(const TableFormat& format, std::size_t fixedBytes,
                                   std::size_t expectedBytes)
    : table_(format.writer(expectedBytes + expectedBytes / 8)),
      fixedBytes_(fixedBytes),
      pageBytes_(std::min(kPageBytesMax, expectedBytes / 4))
{
}

void StateFileBuilder::endPage(BytesView key)
{
    table_->add(key, page_);
    page_.clear();
}

void StateFileBuilder::add(const StoredEntry& entry)
{
    const bool full = !page_.empty() && page_.size() + entry.packed.size() > pageBytes_;
    if (full && entry.hash != hashes_.back()) endPage(entryPageKey(hashes_.back()));
    if (entry.wakeMs == kNeverMs) {
        page_ += entry.deleted ? kTombstone : kPlainEntry;
    } else {
        page_ += kTimedEntry;
        appendNumber(page_, entry.wakeMs);
        timers_.push_back({{entry.wakeMs, entry.hash}, timerKeys_.size()});
        firstTimer_ = std::min(firstTimer_, timers_.back().first);
        appendNumber(timerKeys_, static_cast<std::uint32_t>(entry.key().size()));
        timerKeys_ += entry.key();
        bytes_ += sizeof entry.wakeMs + sizeof(TimerPosition) + 4 + entry.key().size();
    }
    page_ += entry.packed;
    bytes_ += entry.packed.size();
    hashes_.push_back(entry.hash);
}

Bytes StateFileBuilder::finish(std::uint64_t id)
{
    FS_CHECK(!hashes_.empty() && hashes_.front() <= hashes_.back());
    endPage(entryPageKey(hashes_.back()));
    Bytes filter((hashes_.size() / kKeysPerFilterBlock + 1) * kFilterBlockBytes, '\0');
    for (const std::uint64_t hash : hashes_) {
        char* at = filter.data() + filterOffset(hash, filter.size());
        for (std::size_t word = 0; word < kFilterWords; ++word, at += 4)
            storeNumber(at, loadNumber<std::uint32_t>(at) | filterBit(hash, word));
    }
    appendNumber(page_, kStateFileVersion);
    for (const std::uint64_t number : {id, fixedBytes_, hashes_.size(), hashes_.back()})
        appendNumber(page_, number);
    page_ += filter;
    endPage(kSummaryKey);

    std::sort(timers_.begin(), timers_.end());
    for (std::size_t i = 0; i < timers_.size(); ++i) {
        const auto& [timer, at] = timers_[i];
        appendNumber(page_, timer.first);
        appendNumber(page_, timer.second);
        page_.append(timerKeys_, at, 4 + loadNumber<std::uint32_t>(timerKeys_.data() + at));
        if (i + 1 == timers_.size() || (page_.size() > pageBytes_ && timers_[i + 1].first != timer))
            endPage(timerPageKey(timer));
    }
    return table_->finish();
}

}  // namespace foreshard
