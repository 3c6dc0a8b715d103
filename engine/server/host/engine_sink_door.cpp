#include "engine/server/host/engine_sink_door.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/common/wire/codec.h"

namespace foreshard {
namespace {

// What a sink says that takes no rows of this stream.
Bytes refusalOf(const std::string& file, const Bytes& message)
{
    const Result<Message> decoded = decode(message);
    const auto* batch = decoded.ok() ? std::get_if<OutputBatch>(&*decoded) : nullptr;
    if (batch == nullptr) return {};
    OutputTaken taken{*batch, batch->node, 0, {}};
    taken.failure = Error{
        Errc::kInvalid,
        "sink " + file
            + " contains the outputs of another data directory: the outputs would be mixed: use "
              "a separate file for this one"};
    return encode(taken);
}

bool takesRows(const Bytes& message)
{
    const Result<Message> decoded = decode(message);
    if (!decoded.ok()) return false;
    if (std::holds_alternative<SinkStatus>(*decoded)) return true;
    const auto* taken = std::get_if<OutputTaken>(&*decoded);
    return taken != nullptr && !taken->failure;
}

// A database may have the tables of several streams, and a server has no place for a secret.
std::string identityPathOf(const SinkUri& sink)
{
    if (sink.kind == SinkUri::Kind::kFile) return sink.target + ".identity";
    const std::string stem = isOnDisk(sink) ? sink.target : "foreshard-sink";
    const std::string which = isOnDisk(sink) ? sink.uri.substr(sink.uri.rfind('?')) : sink.uri;
    return stem + '.' + std::to_string(crc32c(which)) + ".identity";
}

}  // namespace

Result<std::unique_ptr<Network>> openSinkDoor(Network& network, const DataDirectory& dataDirectory,
                                              const StreamDescription& description)
{
    const std::string secretPath = dataDirectory.sinkSecret();
    const std::string pairedPath = dataDirectory.pairedSink();
    Result<Bytes> secret = readPrivate(secretPath, kSinkKeyBytes);
    const Result<Bytes> paired = readPrivate(pairedPath, 0);
    if (!paired.ok() && paired.error().code != Errc::kNotFound) return paired.error();
    if (!secret.ok() && secret.error().code == Errc::kNotFound && !paired.ok()) {
        secret = newSinkSecret();
        FS_TRY_STATUS(writePrivate(secretPath, *secret));
    }
    if (!secret.ok()) return secret.error();
    EngineSinkDoor::Options options;
    options.key = sinkKeyOf(*secret);
    options.paired = paired.ok();
    options.onPaired = [pairedPath] { return writePrivate(pairedPath, {}); };
    options.accepts = takesRows;
    options.description = packDescription(description);
    return std::unique_ptr<Network>(std::make_unique<EngineSinkDoor>(network, std::move(options)));
}

Result<SinkDoor::Options> sinkIdentity(const SinkUri& sink, const std::string& identity,
                                       LogSink log)
{
    const std::string file = isOnDisk(sink) ? sink.target : sink.uri;
    const std::string path = identityPathOf(sink);
    SinkDoor::Options options;
    options.log = std::move(log);
    options.refusal = [file](const Bytes& message) { return refusalOf(file, message); };
    options.onFirstContact = [path, say = options.log](const Bytes& key) -> Status {
        FS_TRY_STATUS(writePrivate(path, key));
        say(LogLevel::kInfo,
            "first connection: this sink now accepts outputs only from this engine's data "
            "directory, as recorded in "
                + path);
        return {};
    };
    const Result<Bytes> known = readPrivate(path, kSinkKeyBytes);
    if (!known.ok() && known.error().code != Errc::kNotFound) return known.error();
    if (known.ok()) options.key = *known;
    if (identity.empty()) return options;
    FS_TRY(const Bytes secret, readPrivate(identity, kSinkKeyBytes));
    const Bytes key = sinkKeyOf(secret);
    if (known.ok() && *known != key) {
        return Error{Errc::kInvalid,
                     file + " belongs to a different data directory than " + identity
                         + ": the outputs would be mixed: use a separate file for this one"};
    }
    if (!known.ok() && isOnDisk(sink)) FS_TRY_STATUS(writePrivate(path, key));
    options.key = key;
    return options;
}

}  // namespace foreshard
