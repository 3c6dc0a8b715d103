#include "engine/connectors/repository/copies/copied_repository.h"

#include "engine/connectors/source/files/source_file.h"

namespace foreshard {
namespace {

constexpr std::uint32_t kObjectCopyMagic = 0x434F5346;  // "FSOC"
constexpr Nanos kRequestLasts = 10min;                  // for a machine that returns late
constexpr std::uint64_t kFileOverheadBytes = 4096;

}  // namespace

DataDirectory objectCopies(const DataDirectory& data) { return data.at("copy/objects"); }

bool isRowObject(const std::string& name) { return name.starts_with("rows-"); }

std::string CopiedRepository::pathOf(const std::string& name) const
{
    return objectCopies(options_.dataDirectory).at(name);
}

Status CopiedRepository::start(std::set<std::string> expected, IsAlias isAlias)
{
    const std::string folder = objectCopies(options_.dataDirectory).path();
    FS_TRY(const auto names, disk_.list(folder));
    const std::lock_guard lock(mutex_);
    // After the first call, stored() counts the files.
    for (const std::string& name : isAlias_ ? std::vector<std::string>() : names) {
        FS_TRY(const auto file, disk_.open(pathOf(name), OpenMode::kRead));
        copyNamed_[name] = copies_.emplace(copies_.end(), name, file->size() + kFileOverheadBytes);
        bytes_ += copies_.back().second;
    }
    std::erase_if(expected_, std::not_fn(isRowObject));
    expected_.merge(expected);
    isAlias_ = std::move(isAlias);
    return {};
}

void CopiedRepository::put(const std::string& name, Pieces data, Strand& strand, File::Done done)
{
    struct Writes {
        int left = 2;
        Status remote;
    };
    const auto writes = std::make_shared<Writes>();
    const auto finish = [this, name, writes, bytes = sizeOf(data), done = std::move(done)] {
        if (--writes->left > 0) return;
        if (writes->remote.ok())
            stored(name, bytes);
        else
            static_cast<void>(disk_.remove(pathOf(name)));
        done(writes->remote);
    };
    // A checkpoint frees space, so it must not wait for a full disk. The folder is created only
    // now, so that a rescued copy can be moved into a partition that has not started.
    static_cast<void>(disk_.createDirectories(objectCopies(options_.dataDirectory).path()));
    disk_.writeWholeLater(
        pathOf(name), [data] { return sealSourceFile(kObjectCopyMagic, joined(data)); }, strand,
        [finish](const Status&) { finish(); });
    inner_.put(name, std::move(data), strand, [writes, finish](const Status& status) {
        writes->remote = status;
        finish();
    });
}

void CopiedRepository::stored(const std::string& name, std::uint64_t bytes)
{
    const Result<std::uint64_t> room = disk_.freeBytes(options_.dataDirectory);
    const std::uint64_t bytesMax = std::min(options_.bytesMax, room.ok() ? *room / 4 : UINT64_MAX);
    const std::lock_guard lock(mutex_);
    expected_.insert(name);
    if (copyNamed_.contains(name)) return;
    copyNamed_[name] = copies_.emplace(copies_.end(), name, bytes + kFileOverheadBytes);
    bytes_ += copies_.back().second;
    while (bytes_ > bytesMax && copies_.size() > 1)
        dropCopy(copies_.front().first);
}

void CopiedRepository::dropCopy(const std::string& name)
{
    // The next start counts a file that stays.
    static_cast<void>(disk_.remove(pathOf(name)));
    const auto copy = copyNamed_.extract(name);
    if (!copy) return;
    bytes_ -= copy.mapped()->second;
    copies_.erase(copy.mapped());
}

Result<Bytes> CopiedRepository::readCopy(Disk& disk, const std::string& path)
{
    FS_TRY(const Bytes file, disk.readWhole(path));
    FS_TRY(const BytesView object, openSourceFile(kObjectCopyMagic, file, path));
    return Bytes(object);
}

Result<Bytes> CopiedRepository::get(const std::string& name)
{
    Result<Bytes> object = inner_.get(name);
    const std::lock_guard lock(mutex_);
    if (object.ok()) missingSince_.erase(name);
    if (object.ok() || object.error().code == Errc::kUnavailable || !awaitsRepair(name))
        return object;
    return Error{Errc::kUnavailable,
                 "the object " + name
                     + " is missing: the broker has lost acknowledged messages: wait for the "
                       "repair, and start any machine that ran the partition recently"};
}

bool CopiedRepository::awaitsRepair(const std::string& name)
{
    // A writer of rows first asks whether they exist.
    if (!expected_.contains(name) && !missingSince_.contains(name)) {
        if (isRowObject(name)) return false;
        for (const std::string& other : expected_)
            if (isAlias_(name, other)) return false;
    }
    const Instant now = clock_.now();
    std::erase_if(missingSince_, [now](const auto& one) { return now - one.second > 1min; });
    const auto [since, isNew] = missingSince_.try_emplace(name, now);
    if (isNew) requestRepair();
    return now - since->second < kRepairTimeout;
}

// Control lists the repository at its start and every few seconds, to delete old checkpoints.
Result<std::vector<std::string>> CopiedRepository::list()
{
    std::unique_lock lock(mutex_);
    const std::set<std::string> before = expected_;
    lock.unlock();
    FS_TRY(std::vector<std::string> names, inner_.list());
    lock.lock();
    for (const std::string& name : before)
        if (!std::ranges::binary_search(names, name) && expected_.erase(name) > 0) requestRepair();
    if (!std::exchange(hasListed_, true)) expected_.insert(names.begin(), names.end());
    return names;
}

Status CopiedRepository::remove(const std::string& name)
{
    std::unique_lock lock(mutex_);
    expected_.erase(name);
    dropCopy(name);
    lock.unlock();
    return inner_.remove(name);
}

void CopiedRepository::workLater(std::function<Disk::Then(Repository&)> work, Strand& strand)
{
    inner_.workLater([this, work = std::move(work)](Repository&) { return work(*this); }, strand);
}

void CopiedRepository::requestRepair()
{
    ++losses_;
    lastLoss_ = clock_.now();
}

void CopiedRepository::addRequest(LossReport& report) const
{
    const std::lock_guard lock(mutex_);
    if (losses_ > 0 && clock_.now() - lastLoss_ < kRequestLasts)
        report.requests.push_back({options_.partition, options_.id + losses_, true});
}

}  // namespace foreshard
