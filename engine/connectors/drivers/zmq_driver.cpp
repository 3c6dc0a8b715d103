// Producers and `foreshard sink`. The engine reaches both through its own transport.
#include "engine/common/env/zmq/endpoint_probe.h"
#include "engine/common/model/endpoint.h"
#include "engine/connectors/drivers/all_drivers.h"

namespace foreshard {
namespace {

// Does not listen, because a producer would start to send its rows.
Result<SourceSample> testProducerEndpoint(const std::string& text)
{
    FS_TRY(const SourceUri uri, parseSourceUri(text));
    FS_TRY_STATUS(checkEndpoint("listen on", uri.path));
    return SourceSample{};
}

bool haveSameFormat(const std::string& stored, const std::string& wanted)
{
    const Result<SourceUri> before = parseSourceUri(stored);
    const Result<SourceUri> now = parseSourceUri(wanted);
    return before.ok() && now.ok() && before->format == now->format;
}

Result<std::uint64_t> testSinkService(Disk& /*disk*/, const SinkUri& uri,
                                      const OutputLayout& /*layout*/)
{
    if (listenerAt(uri.target) == Listener::kPeer) return std::uint64_t{0};
    return Error{Errc::kUnavailable, "no sink service answers at this endpoint: start it"};
}

}  // namespace

ConnectorDriver zmqDriver()
{
    ConnectorDriver driver;
    driver.source.test = testProducerEndpoint;
    driver.source.isSameInput = haveSameFormat;
    driver.sink.test = testSinkService;
    return driver;
}

}  // namespace foreshard
