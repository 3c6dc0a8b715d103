#include "engine/storage/spill/spill_store.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/rows/key_hash.h"

namespace foreshard {
namespace {

// Sizes are counted in units of about a millionth of the budget, so that squares cannot overflow.
std::uint64_t unitBytesOf(const SpillStore::Options& options)
{
    return 1 + (options.budgetBytes >> 20U);
}

Result<Bytes> verifyStateFile(Result<Bytes> content, const std::string& name,
                              const std::string& where)
{
    if (content.ok() ? stateFileName(*content) == name : content.error().code != Errc::kNotFound)
        return content;
    return Error{
        Errc::kCorrupt,
        where + (content.ok() ? " is damaged" : " is missing") + ": it holds spilled state",
        ErrorReason::kFileLost}
        .withAdvice("restore it from a backup");
}

// Leaves out large gaps, which probably belong to other shards.
SlotRanges slotsCovering(const std::vector<std::uint64_t>& hashes)
{
    constexpr std::uint32_t kRangesMax = 32;
    const std::uint32_t gap = slotOfHash(hashes.back() - hashes.front()) / kRangesMax;
    SlotRanges slots;
    for (const std::uint64_t hash : hashes) {
        const std::uint32_t slot = slotOfHash(hash);
        if (slots.empty() || slot > slots.back().last + gap) slots.push_back({slot, slot});
        slots.back().last = slot + 1;
    }
    return slots;
}

}  // namespace

std::string stateFilePath(const DataDirectory& data, const std::string& name)
{
    return data.at(kStateFolder) + "/" + name;
}

std::string stateObjectOf(const StateFileRef& ref)
{
    return ref.object.empty() ? "state-0-0-0-" + ref.name : ref.object;
}

Result<Bytes> readLocalStateFile(Disk& disk, const DataDirectory& data, const std::string& name)
{
    const std::string path = stateFilePath(data, name);
    return verifyStateFile(disk.readWhole(path), name, path);
}

Result<Bytes> readKeptStateFile(Disk& disk, const DataDirectory& data, const StateFileRef& ref)
{
    if (disk.repository() == nullptr) return readLocalStateFile(disk, data, ref.name);
    return verifyStateFile(disk.repository()->get(stateObjectOf(ref)), ref.name,
                           "the repository's object " + stateObjectOf(ref));
}

bool isTransientWriteError(const Status& status)
{
    if (status.ok()) return false;
    const Errc code = status.error().code;
    return code == Errc::kNoSpace || code == Errc::kBusy || code == Errc::kUnavailable;
}

void SpillStore::account(std::uint64_t before, std::uint64_t after)
{
    before /= unitBytesOf(options_);
    after /= unitBytesOf(options_);
    if (before == after) return;
    units_ += after - before;
    squares_ += after * after - before * before;
    options_.watchMemory();
}

double SpillStore::pressure() const
{
    if (!enabled_) return 0;
    const auto budget = static_cast<double>(options_.budgetBytes);
    return static_cast<double>(units_ * unitBytesOf(options_))
           / std::max(budget / 4, budget - static_cast<double>(memory_->indexBytes));
}

bool SpillStore::isLarge(std::uint64_t residentBytes) const
{
    return residentBytes / unitBytesOf(options_) * units_ >= squares_;
}

double SpillStore::writeBacklog() const
{
    return static_cast<double>(memory_->unwrittenBytes) / static_cast<double>(options_.fileBytes);
}

Result<StateFileRef> SpillStore::add(StateFileBuilder& builder)
{
    Bytes content = builder.finish(nextFileId_++);
    if (content.size() < content.capacity() / 2) content.shrink_to_fit();
    StateFileRef ref;
    ref.name = stateFileName(content);
    ref.bytes = content.size();
    ref.slots = slotsCovering(builder.hashes());
    ref.timersFrom = builder.firstTimer();
    FS_TRY(ref.file, StateFile::open(std::move(content),
                                     stateFilePath(options_.dataDirectory, ref.name), memory_));
    options_.exclusively([&] { files_[ref.name] = {ref.file}; });
    options_.watchMemory();
    return ref;
}

Result<std::shared_ptr<StateFile>> SpillStore::load(Disk& disk, const StateFileRef& ref) const
{
    const DataDirectory data(options_.dataDirectory);
    Result<Bytes> content = readLocalStateFile(disk, data, ref.name);
    const bool fetches = !content.ok() && disk.repository() != nullptr;
    if (fetches) content = readKeptStateFile(disk, data, ref);
    if (!content.ok()) return content.error();
    FS_TRY(std::shared_ptr<StateFile> file,
           StateFile::open(std::move(*content), stateFilePath(data, ref.name), memory_));
    FS_TRY_STATUS(fetches ? file->persist(disk) : file->useCopyOnDisk(disk));
    options_.watchMemory();
    return file;
}

Status SpillStore::open(Disk& disk, StateManifest& manifest)
{
    enabled_ = true;
    for (StateFileRef* const ref : manifest.files()) {
        const auto share = [&] {
            Known& known = files_[ref->name];
            if (auto file = known.file.lock()) ref->file = std::move(file);
            known = {ref->file, true};
        };
        options_.exclusively(share);
        if (!ref->file) {
            FS_TRY(ref->file, load(disk, *ref));
            options_.exclusively(share);
        }
        ref->object.clear();
    }
    return {};
}

Status SpillStore::persist(Disk& disk, const std::function<Status()>& meanwhile)
{
    std::vector<std::shared_ptr<StateFile>> unwritten;
    std::vector<std::string> unused;
    options_.exclusively([&] {
        std::erase_if(files_, [&](const auto& known) {
            const std::shared_ptr<StateFile> file = known.second.file.lock();
            if (file && !file->isOnDisk()) unwritten.push_back(file);
            if (!file && !known.second.checkpointed) unused.push_back(known.first);
            return !file;
        });
    });
    Tasks tasks;
    std::vector<Status> outcomes(1 + unwritten.size());
    if (meanwhile) tasks.emplace_back([&] { outcomes.front() = meanwhile(); });
    for (std::size_t i = 0; i < unwritten.size(); ++i)
        tasks.emplace_back([&, i] { outcomes[i + 1] = unwritten[i]->persist(disk); });
    const auto removeUnused = [&] {
        // The collector retries and reports a removal that fails.
        for (const std::string& name : unused)
            static_cast<void>(disk.remove(stateFilePath(options_.dataDirectory, name)));
    };
    if (!unused.empty()) tasks.emplace_back(removeUnused);
    options_.concurrently(tasks);
    for (const Status& status : outcomes)
        if (!status.ok() && status.error().code != Errc::kBusy) return status;
    return {};
}

bool SpillStore::isInUse(const std::string& name) const
{
    bool used = false;
    options_.exclusively([&] {
        const auto known = files_.find(name);
        used = known != files_.end() && !known->second.file.expired();
    });
    return used;
}

bool RunWriter::endsFileBefore(const StoredEntry& entry) const
{
    return builder_ && builder_->bytes() >= fileBytes_ && builder_->hashes().back() != entry.hash;
}

Status RunWriter::add(const StoredEntry& entry)
{
    if (endsFileBefore(entry)) FS_TRY_STATUS(endFile());
    if (!builder_) {
        FS_TRY(const TableFormat* format, tableFormat(store_.options().tables));
        builder_.emplace(*format, fixedBytes_, fileBytes_);
    }
    builder_->add(entry);
    return {};
}

Status RunWriter::endFile()
{
    if (!builder_) return {};
    FS_TRY(StateFileRef ref, store_.add(*builder_));
    builder_.reset();
    run_.push_back(std::move(ref));
    return {};
}

}  // namespace foreshard
