#pragma once
// Several sources of any kinds as one stream. Brokers, producers and file sets have a position only
// after a whole batch, so the sources take turns by batch. A row's stream time does not pass that
// of a source that it is combined with. FORMAT.md describes the cursor.
#include "engine/connectors/source/source_doors.h"

namespace foreshard {

// False: every source is a single file, and merged_source.h merges them by row.
bool needsInterleaving(const SourceRequest& request);
// As openSource(). kUnsupported: a generator, or two sources of standard input or of producers.
Result<std::unique_ptr<Source>> openInterleaved(const SourceRequest& request, Disk& disk);

}  // namespace foreshard
