#include "engine/job/directory/repository_binding.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/error_reason.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/data_directory.h"
#include "engine/connectors/repository/open_repository.h"

#include <charconv>
#include <cinttypes>
#include <cstdio>
#include <filesystem>
#include <optional>

namespace foreshard {
namespace {

constexpr std::string_view kCluster = "cluster ";
constexpr std::size_t kClusterDigits = 16;

struct Note {
    std::uint64_t cluster = 0;
    std::string uri;
    friend bool operator==(const Note&, const Note&) = default;
};

std::string pathOf(const DataDirectory& data) { return data.at(kRepositoryNote); }

// All in front of the URI. With another number every checkpoint would seem to be lost.
std::string headOf(std::uint64_t cluster)
{
    char text[32];
    std::snprintf(text, sizeof text, "%016" PRIx64, cluster);
    const std::string digits = text;
    std::snprintf(text, sizeof text, "%08" PRIx32, crc32c(digits));
    return std::string(kCluster) + digits + " " + text + "\nuri ";
}

Result<std::optional<Note>> readNote(Disk& disk, const std::string& data)
{
    const Result<Bytes> text = disk.readWhole(pathOf(data));
    if (!text.ok() && text.error().code == Errc::kNotFound) return {std::nullopt};
    if (!text.ok()) return text.error();
    Note note;
    if (text->size() >= kCluster.size() + kClusterDigits) {
        const char* digits = text->data() + kCluster.size();
        std::from_chars(digits, digits + kClusterDigits, note.cluster, 16);
    }
    const std::string head = headOf(note.cluster);
    if (note.cluster != 0 && text->starts_with(head) && text->ends_with('\n')) {
        note.uri = text->substr(head.size(), text->size() - head.size() - 1);
        if (checkRepositoryUri(note.uri).ok()) return {std::move(note)};
    }
    return Error{Errc::kCorrupt, pathOf(data)
                                     + " is damaged: the disk or another program changed it: "
"this file locates the checkpoints", ErrorReason::kFileLost}.withAdvice("restore it from a backup");
}

// The next program may run in another folder.
std::string fromTheRoot(const std::string& uri)
{
    constexpr std::string_view kDir = "dir:";
    if (!uri.starts_with(kDir)) return uri;
    std::error_code unknown;
    std::filesystem::path path = std::filesystem::absolute(uri.substr(kDir.size()), unknown);
    if (unknown) return uri;
    path = path.lexically_normal();
    return std::string(kDir) + (path.has_filename() ? path : path.parent_path()).string();
}

Status attach(PosixDisk& disk, const Note& note)
{
    FS_TRY(std::shared_ptr<Repository> repository, reopenRepository(note.uri, note.cluster));
    disk.useRepository(std::move(repository));
    return {};
}

Status bind(PosixDisk& disk, const std::string& data, const Note& wanted,
            const std::optional<Note>& noted)
{
    if (wanted == noted) return attach(disk, wanted);
    FS_TRY(std::shared_ptr<Repository> repository, openRepository(wanted.uri, wanted.cluster));
    disk.useRepository(std::move(repository));
    // Whatever the caller's disk does: a URI may hold a password.
    PosixDisk secret;
    secret.keepPrivate(data);
    return secret.writeWhole(pathOf(data), headOf(wanted.cluster) + wanted.uri + "\n");
}

}  // namespace

Status bindRepository(PosixDisk& disk, const std::string& dataDirectory, const std::string& uri,
                      std::uint64_t cluster)
{
    FS_TRY_STATUS(checkRepositoryUri(uri));
    FS_TRY(const std::optional<Note> noted, readNote(disk, dataDirectory));
    if (noted && noted->cluster != cluster) {
        return Error{Errc::kInvalid, pathOf(dataDirectory)
                                         + " belongs to another cluster: the data directory was "
                                           "used before: choose an empty one"};
    }
    return bind(disk, dataDirectory, {cluster, fromTheRoot(uri)}, noted);
}

Status attachRepository(PosixDisk& disk, const std::string& dataDirectory)
{
    FS_TRY(const std::optional<Note> noted, readNote(disk, dataDirectory));
    return noted ? attach(disk, *noted) : Status{};
}

Status bindOwnRepository(PosixDisk& disk, const std::string& dataDirectory, const std::string& uri,
                         std::uint64_t fresh)
{
    if (uri.empty()) return attachRepository(disk, dataDirectory);
    FS_TRY_STATUS(checkRepositoryUri(uri));
    FS_TRY(const std::optional<Note> noted, readNote(disk, dataDirectory));
    const Note wanted{noted ? noted->cluster : fresh, fromTheRoot(uri)};
    if (noted && publicRepositoryUri(noted->uri) == publicRepositoryUri(wanted.uri))
        return bind(disk, dataDirectory, wanted, noted);
    // What is listed would be looked for there, and taken for lost.
    FS_TRY(const ControlState known, SingleControlLog::read(disk, dataDirectory));
    if (known.checkpoints.all().empty()) return bind(disk, dataDirectory, wanted, noted);
    const std::string why =
        noted ? " has its checkpoints in " + publicRepositoryUri(noted->uri)
                    + ": omit --checkpoints; if they were moved, write the new location into "
                    + pathOf(dataDirectory)
              : " already has local checkpoints: omit --checkpoints, or choose another --data";
    return Error{Errc::kInvalid, "--checkpoints: " + dataDirectory + why};
}

}  // namespace foreshard
