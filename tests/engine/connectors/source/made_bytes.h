#pragma once

// The bytes of a made-up stream (`synth:`), read as the engine reads them.
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/source/synth.h"
#include "tests/engine/connectors/source/memory_input_disk.h"

#include <string>

namespace foreshard {

inline StreamSchema schemaFor(const std::string& uri)
{
    StreamSchema schema;
    schema.source = uri;
    return schema;
}

// All records from `from` on, however small the reads.
inline Bytes bytesOf(const std::string& uri, const SourcePosition& from, std::size_t bytesMax,
                     SourcePosition* after = nullptr)
{
    MemoryInputDisk disk;
    auto source = openSource(schemaFor(uri), disk, from, 0, {}, true);
    Bytes all;
    for (bool end = false; !end;) {
        auto batch = (*source)->read(bytesMax, Instant{0});
        for (const RecordView& record : batch->parsed.records)
            all += record.raw;
        if (after != nullptr) *after = batch->after;
        end = batch->end;
    }
    return all;
}

}  // namespace foreshard
