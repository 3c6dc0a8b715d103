#include "engine/job/directory/sink_name.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/connectors/sink/sink_file.h"

#include <filesystem>

namespace foreshard {
namespace {

namespace fs = std::filesystem;

struct Parts {
    std::string scheme;
    std::string place;
    std::string within = {};  // "?table=T" with its form, or "/TOPIC"

    bool is(SinkKind kind) const
    {
        const Connector* connector = connectorOf(scheme, ConnectorRole::kSink);
        return connector != nullptr && connector->sink->kind == kind;
    }
    bool hasTables() const { return is(SinkKind::kDatabase); }
    bool isBroker() const { return is(SinkKind::kBroker); }
    bool isServer() const { return locationOfUri(scheme) == ConnectorLocation::kServer; }
    bool isPath() const { return locationOfUri(scheme) == ConnectorLocation::kPath; }
    std::string text() const { return scheme + place + within; }
};

Parts partsOf(const std::string& uri)
{
    const std::size_t begin = uri.find(':') + 1;
    Parts parts{uri.substr(0, begin), uri.substr(begin)};
    const std::size_t end = parts.place.rfind(parts.isBroker() ? '/' : '?');
    if ((parts.isBroker() || parts.hasTables() || parts.is(SinkKind::kFolder))
        && end != std::string::npos) {
        parts.within = parts.place.substr(end);
        parts.place.resize(end);
    }
    return parts;
}

bool isPlainSinkFile(Disk& disk, const std::string& path)
{
    const Result<Bytes> bytes = disk.readWhole(sinkProgressPath(path));
    if (!bytes.ok()) return false;
    const Result<SinkProgress> progress = parseSinkProgress(*bytes);
    return progress.ok() && isPlain(progress->format);
}

}  // namespace

std::string storedSinkName(const std::string& uri)
{
    Parts parts = partsOf(uri);
    if (!parts.isPath()) return uri;
    std::error_code error;
    const fs::path path = fs::absolute(parts.place, error);
    if (error) return uri;
    // A link in the last place is not followed: the progress lies beside it.
    const fs::path folder = fs::weakly_canonical(path.parent_path(), error);
    parts.place = error ? path : folder / path.filename();
    return parts.text();
}

std::string placelessSinkName(const std::string& uri)
{
    const Parts parts = partsOf(uri);
    return parts.scheme + parts.within;
}

bool isSameSink(const std::string& one, const std::string& other)
{
    const auto name = partsOf(one).isServer() ? placelessSinkName : storedSinkName;
    return name(one) == name(other);
}

std::string sinkWords(const std::string& uri, SinkMode mode)
{
    const Parts parts = partsOf(uri);
    const bool hasQuery = parts.hasTables() || parts.within.starts_with('?');
    return uri + (hasQuery ? "&mode=" : "?mode=") + nameOf(mode);
}

Result<std::string> boundSinkWords(Disk& disk, const SinkBinding& binding)
{
    Parts parts = partsOf(binding.uri);
    if (parts.isServer())
        return Error{Errc::kInvalid,
                     "--sink is missing: the data directory does not store the credentials or TLS "
                     "settings of "
                         + binding.uri + ": specify --sink as for `run`"};
    std::error_code error;
    const std::string here = fs::current_path(error).string() + '/';
    if (parts.isPath() && !error && parts.place.starts_with(here))
        parts.place.erase(0, here.size());
    const bool plain = parts.is(SinkKind::kFile) && isPlainSinkFile(disk, parts.place);
    return sinkWords(parts.text(), binding.mode) + (plain ? "&plain=true" : "");
}

}  // namespace foreshard
