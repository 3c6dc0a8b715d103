#pragma once
// Compares a job with the one that a data directory has stored, by meaning instead of spelling.
#include "engine/common/model/rows/record.h"

namespace foreshard {

// `wanted` under the stored rules, and with the stored detected format unless it has its own.
StreamSchema underStoredRules(StreamSchema wanted, const StreamSchema& stored);

// Both give the same results for the same input. Source addresses are compared as written.
bool hasSameMeaning(const StreamSchema& one, const StreamSchema& other);

// They differ in lateness or keep, and in nothing else. REQUIRES: `wanted` is under the stored
// rules.
bool differsInLimitsOnly(const StreamSchema& stored, const StreamSchema& wanted);

// The job that the engine runs: the stored spelling, so that column names stay as they are, with
// what may change between runs. REQUIRES: both have the same meaning, except for their addresses.
StreamSchema resumedJob(StreamSchema stored, const StreamSchema& wanted);

// The value of --shards that corresponds to a total. A pipeline's stage 0 does not count.
std::uint32_t shardsPerStage(const StreamSchema& schema, std::size_t total);

// Of two results of schemaOfSource() for SQL tables: the options that the user has written parse
// the rows alike.
bool declaresSameFormat(const StreamSchema& one, const StreamSchema& other);

}  // namespace foreshard
