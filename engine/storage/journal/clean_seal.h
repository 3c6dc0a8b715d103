#pragma once
// The seal of a data directory: written when an engine has ended well, after everything it wrote is
// durable, and taken away before the next one writes. While it is there, every file has exactly the
// length and checksum it names, so that no damage at the end of a file can pass for what a crash
// leaves. FORMAT.md gives the bytes. Any thread; the caller sees to it that nobody writes
// meanwhile.
#include "engine/common/base/result.h"
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

struct SealProblem {
    std::string file;
    std::uint64_t position = 0;
    Errc code = Errc::kCorrupt;  // or kGap: the file is missing
    std::string text;
};

enum class SealCheck : std::uint8_t {
    kComplete,
    kForQuery  // large indexes and checkpoint files by length: a query checks the parts it reads
};

// REQUIRES: everything in `dataDirectory` is durable.
Status writeSeal(Disk& disk, const DataDirectory& dataDirectory);

// Every difference between the files and the seal; empty when there is none, or no seal. Reads the
// newest segment of every journal, of older ones the length and the header.
std::vector<SealProblem> sealProblems(Disk& disk, const DataDirectory& dataDirectory,
                                      SealCheck check = SealCheck::kComplete);

// Did the last engine here end well? False where there was none.
bool isSealed(Disk& disk, const DataDirectory& dataDirectory);

// The first of sealProblems() as an error naming the file.
Status checkSeal(Disk& disk, const DataDirectory& dataDirectory,
                 SealCheck check = SealCheck::kComplete);

// checkSeal(), then removes the seal durably: from here on the files change.
Status breakSeal(Disk& disk, const DataDirectory& dataDirectory);

}  // namespace foreshard
