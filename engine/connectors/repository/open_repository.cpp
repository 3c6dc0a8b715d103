#include "engine/connectors/repository/open_repository.h"

#include "engine/common/base/hex.h"
#include "engine/common/base/overloaded.h"
#include "engine/connectors/broker/stream_settings.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/repository/folder_store.h"
#include "engine/connectors/repository/jetstream_store.h"
#include "engine/connectors/repository/s3_store.h"
#include "engine/connectors/repository/store_pool.h"

#include <algorithm>
#include <variant>

namespace foreshard {
namespace {

constexpr std::size_t kUriBytesMax = 4096;

struct Folder {
    std::string path;
};
using Place = std::variant<Folder, BrokerAddress, S3Address>;

Result<Place> parseServers(std::string_view uri)
{
    const Error invalid{
        Errc::kInvalid,
        "the jetstream: URI is invalid: it may contain only servers and settings: write "
        "jetstream:nats://HOST:PORT,nats://HOST:PORT?settings=/FULL/PATH, with %XX for "
        "each of / ? & , @ % inside a password"};
    FS_TRY(BrokerAddress address, parseInternalAddress(uri, invalid));
    // Other programs read the same URI in other folders.
    if (!address.settingsFile.empty() && !address.settingsFile.starts_with('/')) return invalid;
    return Place{std::move(address)};
}

Result<Place> parse(std::string_view uri)
{
    const auto control = [](unsigned char c) { return c < ' ' || c == 0x7F; };
    const bool plain = uri.size() <= kUriBytesMax && std::none_of(uri.begin(), uri.end(), control);
    const std::string_view scheme = plain ? uri.substr(0, uri.find(':') + 1) : "";
    const std::string_view rest = uri.substr(scheme.size());
    if (scheme == "dir:" && !rest.empty()) return Place{Folder{std::string(rest)}};
    if (scheme == "jetstream:") return parseServers(uri);
    if (scheme == "s3:") {
        FS_TRY(S3Address address, parseS3Address(rest));
        return Place{std::move(address)};
    }
    return Error{Errc::kInvalid,
                 "the repository is invalid: write dir:PATH, jetstream:nats://HOST:PORT or "
                 "s3:https://HOST/BUCKET/PREFIX?region=REGION"};
}

std::string hexOf(std::uint64_t cluster)
{
    FS_CHECK(cluster != 0);
    std::string hex;
    for (int shift = 60; shift >= 0; shift -= 4)
        hex += kHexDigits[(cluster >> shift) & 15U];
    return hex;
}

}  // namespace

Status checkRepositoryUri(const std::string& uri)
{
    FS_TRY_STATUS(parse(uri));
    return {};
}

Status tryRepositoryStreams(const std::string& uri, std::uint64_t cluster, std::uint64_t count)
{
    FS_TRY(const Place place, parse(uri));
    const auto* servers = std::get_if<BrokerAddress>(&place);
    return servers == nullptr ? Status{} : tryJetStreamStore(*servers, hexOf(cluster), count);
}

std::string publicRepositoryUri(const std::string& uri)
{
    const Result<Place> place = parse(uri);
    if (!place.ok()) return "an invalid repository";
    const auto* servers = std::get_if<BrokerAddress>(&*place);
    if (servers == nullptr) return readable(uri, kUriBytesMax);
    const std::string prefix = streamSettingsOf(*servers).prefix;
    return "jetstream:" + serverList(*servers) + (prefix.empty() ? "" : "?prefix=" + prefix);
}

Result<std::shared_ptr<Repository>> openRepository(const std::string& uri, std::uint64_t cluster)
{
    FS_TRY(const Place place, parse(uri));
    if (const auto* folder = std::get_if<Folder>(&place))
        FS_TRY_STATUS(makeStoreFolder(folder->path + "/" + hexOf(cluster)));
    return reopenRepository(uri, cluster);
}

Result<std::shared_ptr<Repository>> reopenRepository(const std::string& uri, std::uint64_t cluster)
{
    FS_TRY(const Place place, parse(uri));
    const std::string hex = hexOf(cluster);
    const auto open = Overloaded{
        [&](const Folder& folder) -> Result<MakeStore> {
            return folderStore(folder.path + "/" + hex);
        },
        [&](const BrokerAddress& address) { return jetStreamStore(address, hex); },
        [&](const S3Address& address) { return s3Store(address, hex); },
    };
    FS_TRY(MakeStore make, std::visit(open, place));
    return poolOf(publicRepositoryUri(uri), std::move(make));
}

Status deleteRepository(const std::string& uri, std::uint64_t cluster)
{
    FS_TRY(const Place place, parse(uri));
    if (const auto* folder = std::get_if<Folder>(&place))
        return deleteStoreFolder(folder->path + "/" + hexOf(cluster));
    if (const auto* servers = std::get_if<BrokerAddress>(&place))
        return deleteJetStreamStore(*servers, hexOf(cluster));
    FS_TRY(const std::shared_ptr<Repository> repository, reopenRepository(uri, cluster));
    FS_TRY(const std::vector<std::string> names, repository->list());
    for (const std::string& name : names)
        FS_TRY_STATUS(repository->remove(name));
    return {};
}

}  // namespace foreshard
