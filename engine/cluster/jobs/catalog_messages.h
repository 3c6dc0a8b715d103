#pragma once
// The messages between the machines and the leader about the catalog and its jobs; see FORMAT.md.
#include "engine/common/model/scaling/field_codec.h"
#include "engine/common/model/scaling/job_management.h"

namespace foreshard {

struct CatalogOrder {
    std::uint64_t known = 0;    // the sender's version plus one; 0: it has no catalog
    Bytes draft = {};           // the next version, to be committed; may be empty
    std::uint64_t listing = 0;  // not 0: asks for the present state of the jobs
    std::string actor = {};     // of the draft, for the audit log
};

struct CatalogNews {
    Bytes catalog = {};  // may be empty
    std::uint64_t listing = 0;
    std::vector<CatalogEntry> jobs = {};  // with the listing 0, up to a second old
};

// A message of one job's coordinator, agents or routers.
struct JobTraffic {
    std::uint64_t job = 0;
    std::string to = {};
    Bytes message = {};
};

inline auto fieldsOf(CatalogOrder& v) { return std::tie(v.known, v.draft, v.listing, v.actor); }
inline auto fieldsOf(CatalogEntry& v)
{
    return std::tie(v.name, v.kind, v.reads, v.generation, v.state, v.machines, v.records,
                    v.recordsPerSecond, v.lagRecords, v.lagMs, v.problem);
}
inline auto fieldsOf(CatalogNews& v) { return std::tie(v.catalog, v.listing, v.jobs); }
inline auto fieldsOf(JobTraffic& v) { return std::tie(v.job, v.to, v.message); }

}  // namespace foreshard
