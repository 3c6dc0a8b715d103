#pragma once
// The steps that the connection tests of several drivers share. All of them block.
#include "engine/connectors/drivers/driver.h"

namespace foreshard {

// The first rows, up to about 128 KiB. kUnavailable: the source has neither rows nor an end.
Result<Bytes> sampleOf(Source& source);

// Connects and reads the number of the stream that has written to the store; 0 if there is none.
Result<std::uint64_t> ownerOfStore(Store& store);
// SinkFunctions::test for a store whose connect() changes nothing.
Result<std::uint64_t> testStore(Disk& disk, const SinkUri& uri, const OutputLayout& layout);

}  // namespace foreshard
