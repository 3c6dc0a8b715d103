#pragma once
// The files of a folder or a shell pattern as one stream, and files that are rotated (`follow`).
// They are merged by event time (file_merge.h) or read one after the other, each with its own
// header, compression and encoding. Every content is read once, whether its file is renamed, copied
// and cut, or compressed (file_census.h). Where one is gone that may have held more, a kLostInput
// record says so.
//
// With `follow`, rotated forms of the names count as well, but for those that were there when the
// stream began; and a file that holds something else is read from its start. Without, that is
// kStale. So is a copy of another file (file_copies.h). A file that cannot be opened holds up no
// other, once the stream has a record and is not to end.
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/source/source_doors.h"

namespace foreshard {

// Once a set, always a set. A single file may become one, and goes on where it stood.
bool isFileSet(const SourceRequest& request, const SourceUri& uri);
// By default, a job that uses event time merges the files of a folder or pattern.
bool mergesFiles(const StreamSchema& schema, const SourceDoors& doors, std::size_t source = 0);
// REQUIRES: isFileSet(). Errors as openSource().
Result<std::unique_ptr<Source>> openFileSet(const SourceRequest& request, Disk& disk,
                                            const SourceUri& uri);

}  // namespace foreshard
