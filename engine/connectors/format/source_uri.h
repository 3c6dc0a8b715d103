#pragma once
// What --source says, taken apart. Pure: nothing is opened or looked at here.
#include "engine/common/base/result.h"
#include "engine/common/model/connectors/connector.h"

#include <cstdint>
#include <map>
#include <string>

namespace foreshard {

enum class RecordFormatKind : std::uint8_t {
    kCsv,
    kJsonl,
    kLines,
    kJson  // an array of objects, or objects over several lines
};

struct SourceUri {
    SourceKind kind = SourceKind::kFile;
    RecordFormatKind format = RecordFormatKind::kLines;  // of files and standard input
    std::string path;  // file: as given; standard input: "-"; pushed: the endpoint
    std::string name;  // synth: which stream
    std::map<std::string, std::string> parameters;  // behind the question mark
    const Connector* connector = nullptr;

    bool isColumnar() const { return connector != nullptr && connector->source->isColumnar; }
};

// The address of any connector that has a source. Each may end in ?NAME=VALUE&...
// kInvalid: not understood (names what is); kUnsupported: a transport this program does not read.
Result<SourceUri> parseSourceUri(const std::string& uri);

// Replaces each %XX by its byte.
std::string percentDecoded(std::string_view text);

}  // namespace foreshard
