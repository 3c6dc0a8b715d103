#pragma once
// Checks, redacts, tests and opens a source through its connector's driver. Each `uri` is a value
// of --source without a name, and may contain secrets. No error does. Any thread.
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/source/source_doors.h"

namespace foreshard {

// Checks the options that parseSourceUri() leaves to the driver. Opens nothing.
Status checkSourceOptions(const std::string& uri);

// The address that may be shown and stored. An invalid server address is reduced to its scheme.
std::string withoutSecrets(const std::string& uri);

// Whether a job that has read `stored` may resume from the different address `wanted`.
bool isSameInput(const std::string& stored, const std::string& wanted);

// About how many bytes a server holds for the source. 0: unknown. May block for seconds.
std::uint64_t bytesOnServer(const std::string& uri);

// Empty if the source has no rows yet, or if reading would consume them.
struct SourceSample {
    std::string file = {};  // a file that represents the source, instead of `rows`
    Bytes rows = {};
    RecordFormatKind format = RecordFormatKind::kCsv;  // of `rows`
};

// The connection test. Blocks for seconds, and neither commits a position nor changes any data.
Result<SourceSample> testSource(const std::string& uri);

// Lets openSource() read the servers among `uris`, which are a job's sources in their order.
void connectSources(SourceDoors& doors, const std::vector<std::string>& uris);
// The same for a preview, which reads from the beginning and commits no position.
void connectPreviewSources(SourceDoors& doors, const std::vector<std::string>& uris);

}  // namespace foreshard
