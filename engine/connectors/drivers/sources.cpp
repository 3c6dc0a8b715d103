#include "engine/connectors/drivers/sources.h"

#include "engine/connectors/drivers/address_files.h"
#include "engine/connectors/drivers/driver.h"

namespace foreshard {
namespace {

// All null for an unknown scheme, which parseSourceUri() reports.
SourceFunctions sourceFunctionsOf(const std::string& uri)
{
    const Connector* connector = connectorOf(uri, ConnectorRole::kSource);
    return connector != nullptr ? driverOf(*connector).source : SourceFunctions{};
}

}  // namespace

Status checkSourceOptions(const std::string& uri)
{
    if (const Result<SourceUri> parsed = parseSourceUri(uri); parsed.ok())
        FS_TRY_STATUS(checkAddressFiles(*parsed->connector, parsed->path, uri));
    const auto check = sourceFunctionsOf(uri).check;
    return check != nullptr ? check(uri) : Status{};
}

std::string withoutSecrets(const std::string& uri)
{
    const auto publicName = sourceFunctionsOf(uri).publicName;
    if (publicName == nullptr) return uri;
    const Result<std::string> name = publicName(uri);
    return name.ok() ? *name : uri.substr(0, uri.find(':') + 1);
}

bool isSameInput(const std::string& stored, const std::string& wanted)
{
    const auto isSame = sourceFunctionsOf(stored).isSameInput;
    return isSame != nullptr && connectorOf(stored) == connectorOf(wanted)
           && isSame(stored, wanted);
}

std::uint64_t bytesOnServer(const std::string& uri)
{
    const auto measure = sourceFunctionsOf(uri).measure;
    if (measure == nullptr) return 0;
    const Result<std::uint64_t> bytes = measure(uri);
    return bytes.ok() ? *bytes : 0;
}

Result<SourceSample> testSource(const std::string& uri)
{
    FS_TRY(const SourceUri parsed, parseSourceUri(uri));
    return driverOf(*parsed.connector).source.test(uri);
}

void connectSources(SourceDoors& doors, const std::vector<std::string>& uris)
{
    doors.openBroker = [uris](const SourceRequest& request) {
        const std::string& uri = uris.at(request.help.only.value_or(0));
        const auto open = sourceFunctionsOf(uri).open;
        FS_CHECK(open != nullptr);
        return open(uri, request);
    };
    doors.openReplay =
        [uris](const SourceRequest& request,
               std::vector<InputTrace> traces) -> Result<std::unique_ptr<SourceReplay>> {
        const std::string& uri = uris.at(request.help.only.value_or(0));
        if (const auto replay = sourceFunctionsOf(uri).replay)
            return replay(uri, request, std::move(traces));
        return Error{Errc::kInvalid,
                     "the input cannot be replayed: the partition log refers to another kind of "
                     "source: use the job's original sources"};
    };
}

void connectPreviewSources(SourceDoors& doors, const std::vector<std::string>& uris)
{
    doors.openBroker = [uris](const SourceRequest& request) -> Result<std::unique_ptr<Source>> {
        const std::string& uri = uris.at(request.help.only.value_or(0));
        const SourceFunctions source = sourceFunctionsOf(uri);
        FS_CHECK(source.previewUri != nullptr && source.open != nullptr);
        FS_TRY(const std::string preview, source.previewUri(uri));
        return source.open(preview, request);
    };
}

}  // namespace foreshard
