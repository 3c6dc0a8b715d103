#pragma once
// JobCatalog lists the objects that statements have created in a cluster, and the jobs that compute
// them. A plain value; see FORMAT.md. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/cluster.h"
#include "engine/common/model/scaling/job_reports.h"

#include <functional>
#include <memory>

namespace foreshard {

// A job that computes another's next generation, and its folder in that of the other.
inline constexpr char kReprocessingJob[] = "foreshard.reprocessing";
inline constexpr char kNextGenerationFolder[] = "next";
// CatalogEntry::kind of the deployed job, which has no name.
inline constexpr char kDeployedKind[] = "deployed job";

using ObjectId = std::int64_t;  // also the oid that PostgreSQL clients see
inline constexpr ObjectId kPublicSchemaId = 2200;

// The catalog stores these numbers.
enum class ObjectKind : std::uint8_t {
    kSchema,
    kTable,
    kView,
    kMaterializedView,
    kSink,
    kFunction,
    kSecret,
    kJob  // of a SQL file; its views are in a schema of the same name
};
template <>
inline constexpr std::array kNames<ObjectKind> = {
    "schema", "table", "view", "materialized view", "sink", "function", "secret", "job"};

// Tables, views and sinks share their names, and so do schemas and jobs.
constexpr ObjectKind nameGroupOf(ObjectKind kind)
{
    if (kind == ObjectKind::kJob) return ObjectKind::kSchema;
    return kind >= ObjectKind::kTable && kind <= ObjectKind::kSink ? ObjectKind::kTable : kind;
}

struct EarlierGeneration {
    std::uint64_t generation = 0;
    std::uint32_t partitions = 0;
};

// What a job's changes of generation have done since it was created.
struct JobChanges {
    std::uint64_t revision = 0;    // counts the steps
    std::uint64_t generation = 0;  // 0: the first one, which is named by the job's id
    GenerationChange change = {};
    std::vector<EarlierGeneration> earlier = {};  // kept for a rollback; oldest first
};

struct CatalogJob {
    std::uint64_t id = 0;  // 0: the object has no job
    std::uint64_t sinkStream = 0;
    std::uint64_t since = 0;  // the first version of the catalog that has the job
    std::uint32_t partitions = 0;
    std::uint32_t stages = 0;                  // that may have shuffle logs, in any generation
    Bytes settings = {};                       // as in Roster
    std::vector<std::uint64_t> streams = {};   // of each source table; 0: the table has a connector
    std::vector<std::uint64_t> backfill = {};  // the records that each had when the job began
    // Of a reprocessing job: its only machine, which has its settings, and the job that it
    // replaces.
    std::string host = {};
    std::uint64_t parent = 0;
    JobChanges changes = {};

    // Names its logs and checkpoints.
    std::uint64_t generation() const { return changes.generation != 0 ? changes.generation : id; }
};

struct CatalogObject {
    ObjectId id = 0;
    ObjectKind kind = ObjectKind::kSchema;
    ObjectId schema = 0;  // 0 for a schema
    std::string name = {};
    // A query, a table's list of columns, the text after a function's name, a secret's value, or
    // a job's statements.
    // Here and in the next two, "#ID" names an object.
    std::string definition = {};
    std::string options = {};  // of a job and a connector, without the parentheses
    std::string target = {};   // of a sink that writes to a table, with any list of columns
    std::vector<ObjectId> reads = {};
    Bytes shape = {};          // see encodeView(); of a job, all its views
    std::uint64_t stream = 0;  // that has the rows of a table without a connector
    CatalogJob job = {};
    JobVersions versions = {};  // of an object with a job; each has the clauses after the name
};

inline const char* kindText(const CatalogObject& object)
{
    return object.job.host.empty() ? nameOf(object.kind) : "reprocessing";
}

// What a dropped object has left in the broker and the repository.
struct DroppedStorage {
    std::uint64_t stream = 0;
    CatalogJob job = {};
};

struct JobCatalog {
    static constexpr std::size_t kBytesMax = 2U << 20U;
    static constexpr std::size_t kVersionsMax = 20;  // of an object
    static constexpr std::size_t kJobsMax = 100;     // each takes a few blobs of the control log
    // So many earlier generations of a job are kept as savepoints.
    static constexpr std::size_t kGenerationsKept = 3;

    std::uint64_t version = 0;
    // The ids of the newest changes, by which a client learns whether its change was committed.
    std::vector<std::uint64_t> changes = {};
    std::vector<CatalogObject> objects = {};  // each after those that it reads; without public
    std::vector<DroppedStorage> dropped = {};
    std::vector<CatalogObject> reprocessing = {};  // one for each job that is being reprocessed

    // The objects, and then `reprocessing`.
    std::vector<const CatalogObject*> listed() const;
    // Null if there is none.
    const CatalogObject* find(ObjectId id) const;
    // In the nameGroupOf() the kind. Schemas have the schema 0.
    const CatalogObject* find(ObjectId schema, const std::string& name, ObjectKind kind) const;
    const CatalogObject* ownerOfJob(std::uint64_t id) const;
    // By a fullName(), or by a jobAddressOf().
    const CatalogObject* ownerOfJobNamed(const std::string& name) const;
    // With its schema, unless that is public.
    std::string fullName(const CatalogObject& object) const;
    // All that need the object, directly or not, in the order of `objects`.
    std::vector<const CatalogObject*> dependentsOf(ObjectId id) const;

    // After an error, these four leave the catalog unchanged.
    Status add(CatalogObject object);
    Status rename(ObjectId id, const std::string& name);
    // An object with the same id keeps its job, and takes the options, settings and versions.
    Status replace(ObjectId id, CatalogObject changed);
    Status drop(ObjectId id, bool cascades);
    // Takes a change of a rosterOfJob(), and returns the job's owner. REQUIRES: the job exists.
    CatalogObject& storeJob(const Roster& changed);

    // "table \"orders\""
    std::string titleOf(const CatalogObject& object) const;
    // The storage is deleted some time after this version is committed.
    void discardStorage(CatalogObject& object);
};
using SharedJobCatalog = std::shared_ptr<const JobCatalog>;

using CatalogEdit = std::function<Status(JobCatalog&)>;
// The encoded next version, with the edit and the id of its change. Empty: `base` already has that
// change. A client offers the draft of each newer version until then.
Result<Bytes> draftOfChange(const JobCatalog& base, std::uint64_t change, const CatalogEdit& edit);

Bytes encodeCatalog(JobCatalog catalog);
Result<JobCatalog> decodeCatalog(BytesView bytes);

// The cluster's membership list, with the job in place of the deployed one. Its version grows with
// that of either.
Roster rosterOfJob(Roster cluster, const CatalogJob& job);
// The folder of the jobs in a machine's data directory, and that of one job.
std::string jobsFolderIn(const std::string& machineData);
std::string jobFolderIn(const std::string& machineData, const CatalogJob& job);
Error noSuchJob(const std::string& name);
// Makes `host` the only machine that may own a partition.
std::vector<Machine> withOnlyNode(std::vector<Machine> machines, const std::string& host);

}  // namespace foreshard
