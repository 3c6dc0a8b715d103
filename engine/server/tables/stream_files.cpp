#include "engine/server/tables/stream_files.h"

#include "engine/common/env/real/posix_io.h"
#include "engine/connectors/broker/nats/jetstream_api.h"

#include <fcntl.h>
#include <utility>

namespace foreshard {
namespace {

// The broker deletes the blocks of old commits.
Status syncFileIfPresent(const std::string& path)
{
    const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.valid()) return syncData(file.get(), path);
    return errno == ENOENT ? Status{} : posixError(errno, "open", path);
}

}  // namespace

std::string privateBrokerStore(const std::string& machineFolder)
{
    std::error_code error;
    const std::filesystem::path cluster =
        std::filesystem::weakly_canonical(machineFolder + "/..", error);
    const bool isPrivate = std::filesystem::exists(cluster / "nats.conf", error)
                           && std::filesystem::exists(cluster / "nats/ports", error);
    return isPrivate ? (cluster / "nats").string() : "";
}

StreamFiles::StreamFiles(std::string store, const std::string& stream)
    : store_(std::move(store)), folder_(store_ + "/jetstream/$G/streams/" + stream)
{
}

Status StreamFiles::syncDefinition() const
{
    for (const char* const name : {"/meta.inf", "/meta.sum"})
        FS_TRY_STATUS(syncFileIfPresent(folder_ + name));
    for (std::string folder = folder_; folder.size() >= store_.size();
         folder.resize(folder.rfind('/')))
        FS_TRY_STATUS(syncFolder(folder));
    return {};
}

Status StreamFiles::sync()
{
    if (store_.empty()) return {};
    std::error_code error;
    // Block numbers restart when a stream is deleted and created again.
    const auto defined = std::filesystem::last_write_time(folder_ + "/meta.inf", error);
    if (std::exchange(definedAt_, defined) != defined) newestBlock_ = 0;
    if (newestBlock_ == 0) FS_TRY_STATUS(syncDefinition());
    const std::string blocks = folder_ + "/msgs";
    std::uint64_t newest = newestBlock_;
    for (std::filesystem::directory_iterator file(blocks, error), end; !error && file != end;
         file.increment(error)) {
        const std::uint64_t block = jetstream::leadingNumber(file->path().filename().string());
        if (file->path().extension() != ".blk" || block < newestBlock_) continue;
        FS_TRY_STATUS(syncFileIfPresent(file->path()));
        newest = std::max(newest, block);
    }
    if (error) return posixError(error.value(), "list", blocks);
    if (newest != newestBlock_) FS_TRY_STATUS(syncFolder(blocks));
    newestBlock_ = newest;
    return {};
}

}  // namespace foreshard
