#pragma once
// A PostgreSQL table as a Source of change events, which is also a StreamMember.
#include "engine/connectors/source/source_doors.h"

namespace foreshard::cdc {

// Connects at the first read. Errors as openSource().
Result<std::unique_ptr<Source>> openPostgresSource(const std::string& uri,
                                                   const SourceRequest& request);

}  // namespace foreshard::cdc
