#include "engine/common/env/zmq/key_folder.h"

#include "engine/common/env/real/posix_io.h"

#include <algorithm>
#include <fcntl.h>
#include <set>
#include <sodium.h>
#include <sstream>
#include <sys/stat.h>

namespace foreshard {
namespace {

constexpr std::size_t kFileBytesMax = 1U << 20U;

CurvePair pairOf(const Bytes& secret)
{
    std::array<unsigned char, kCurveKeyBytes> scalar{};
    std::array<unsigned char, kCurveKeyBytes> point{};
    std::ranges::copy(secret, scalar.begin());
    FS_CHECK(sodium_init() >= 0 && crypto_scalarmult_base(point.data(), scalar.data()) == 0);
    return {secret, Bytes(point.begin(), point.end())};
}

Result<Bytes> readGuarded(const std::string& path, mode_t forbidden)
{
    FS_TRY(const UniqueFd file, openRegular(path, O_RDONLY, "read"));
    struct stat about {};
    if (::fstat(file.get(), &about) != 0) return posixError(errno, "read", path);
    if ((about.st_mode & forbidden) != 0)
        return Error{
            Errc::kInvalid,
            path
                + " is accessible to other users: check who may have used it, then `chmod 600` it"};
    const auto size = static_cast<std::size_t>(about.st_size);
    if (size > kFileBytesMax)
        return Error{Errc::kInvalid, path + " is larger than 1 MiB: remove what is not needed"};
    return readAt(file.get(), 0, size, path);
}

}  // namespace

CurvePair newCurvePair()
{
    FS_CHECK(sodium_init() >= 0);
    Bytes secret(kCurveKeyBytes, '\0');
    randombytes_buf(secret.data(), secret.size());
    return pairOf(secret);
}

Result<CurvePair> KeyFolder::ownKey() const
{
    const Result<Bytes> secret = readGuarded(secretFile(), S_IRWXG | S_IRWXO);
    if (!secret.ok() && secret.error().code == Errc::kNotFound)
        return Error{Errc::kInvalid,
                     path + " has no curve.key: use a folder created by `foreshard keys new`"};
    FS_TRY_STATUS(secret);
    if (secret->size() == kCurveKeyBytes) return pairOf(*secret);
    return Error{Errc::kCorrupt,
                 secretFile() + " is not a valid key: it is damaged: restore it from a backup"};
}

Result<AllowList> KeyFolder::allowed() const
{
    AllowList list;
    const Result<Bytes> text = readGuarded(allowFile(), S_IWGRP | S_IWOTH);
    if (!text.ok() && text.error().code == Errc::kNotFound) return list;
    FS_TRY_STATUS(text);
    std::set<std::string> seen;
    std::istringstream lines(*text);
    std::string line;
    for (int number = 1; std::getline(lines, line); ++number) {
        if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
        Result<PeerKey> peer = parsePeerKey(line);
        if (peer.ok() && !(seen.insert(peer->name).second && seen.insert(peer->key).second))
            peer = Error{Errc::kInvalid, "its name or key appears twice: remove one of the lines"};
        if (peer.ok())
            list.peers.push_back(*peer);
        else if (list.damage.ok())
            list.damage = peer.error().during(allowFile() + ", line " + std::to_string(number));
    }
    return list;
}

}  // namespace foreshard
