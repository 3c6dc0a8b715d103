#pragma once
// What --source says, taken apart. Pure: nothing is opened or looked at here.
#include "engine/common/base/result.h"

#include <cstdint>
#include <map>
#include <string>

namespace foreshard {

enum class SourceKind : std::uint8_t {
    kFile,
    kStandardInput,
    kSynth,
    kPushed,  // by producers, at an endpoint
    kKafka,
    kNats
};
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
};

// csv:, jsonl:, json: or lines: with a file, folder or pattern; - for standard input; synth:NAME;
// zmq:ENDPOINT; kafka:BROKERS/TOPICS; nats:SERVERS/STREAM. Each may end in ?NAME=VALUE&...
// kInvalid: not understood (names what is); kUnsupported: a transport this program does not read.
Result<SourceUri> parseSourceUri(const std::string& uri);

// Replaces each %XX by its byte.
std::string percentDecoded(std::string_view text);

}  // namespace foreshard
