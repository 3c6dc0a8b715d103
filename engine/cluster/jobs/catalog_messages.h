#pragma once
// The messages between the machines and the leader about the catalog and its jobs; see FORMAT.md.
#include "engine/common/model/scaling/field_codec.h"

namespace foreshard {

struct CatalogOrder {
    std::uint64_t known = 0;    // the sender's version plus one; 0: it has no catalog
    Bytes draft = {};           // the next version, to be committed; may be empty
    std::uint64_t listing = 0;  // not 0: asks for the state of the jobs
};

struct JobState {
    std::uint64_t generation = 0;
    std::string state = {};
    std::string machines = {};
    std::uint64_t records = 0;
    std::uint64_t lagRecords = 0;
    std::string problem = {};
};

struct CatalogNews {
    Bytes catalog = {};  // may be empty
    std::uint64_t listing = 0;
    std::vector<JobState> jobs = {};
};

// A message of one job's coordinator, agents or routers.
struct JobTraffic {
    std::uint64_t generation = 0;
    std::string to = {};
    Bytes message = {};
};

inline auto fieldsOf(CatalogOrder& v) { return std::tie(v.known, v.draft, v.listing); }
inline auto fieldsOf(JobState& v)
{
    return std::tie(v.generation, v.state, v.machines, v.records, v.lagRecords, v.problem);
}
inline auto fieldsOf(CatalogNews& v) { return std::tie(v.catalog, v.listing, v.jobs); }
inline auto fieldsOf(JobTraffic& v) { return std::tie(v.generation, v.to, v.message); }

}  // namespace foreshard
