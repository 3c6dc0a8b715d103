#include "engine/connectors/drivers/secrets.h"

#include "engine/common/model/password_text.h"
#include "engine/connectors/drivers/driver.h"

namespace foreshard {
namespace {

// An address that is taken for a path would be stored with its password.
Status checkIsNoAddress(const std::string& path)
{
    // Making the path absolute may have shortened "://".
    const std::size_t scheme = path.find(":/");
    if (scheme == std::string::npos || !mayContainPassword(path.substr(scheme))) return {};
    return Error{Errc::kInvalid,
                 "a file's path looks like a server address with a password: choose the server's "
                 "type instead of a file"};
}

Result<std::string> placeOfAddress(const std::string& uri, ConnectorRole role)
{
    if (role == ConnectorRole::kSource) {
        FS_TRY(const SourceUri source, parseSourceUri(uri));
        return source.path;
    }
    FS_TRY(const SinkUri sink, parseSinkUri(uri));
    return sink.target;
}

}  // namespace

Result<std::string> withStoredSecrets(const std::string& uri, ConnectorRole role,
                                      const StoreSecret& store)
{
    FS_TRY(const std::string place, placeOfAddress(uri, role));
    const Connector& connector = *connectorOf(uri, role);
    if (connector.location == ConnectorLocation::kPath) FS_TRY_STATUS(checkIsNoAddress(place));
    if (connector.secrets.empty()) return uri;
    return driverOf(connector).storeSecrets(uri, store);
}

}  // namespace foreshard
