#include "engine/cluster/jobs/job_catalog.h"

#include "engine/cluster/membership/generation_change.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/field_codec.h"
#include "engine/query/pipeline/sql_state.h"

#include <algorithm>
#include <set>

namespace foreshard {

inline auto fieldsOf(CatalogJob& v)
{
    return std::tie(v.id, v.sinkStream, v.since, v.partitions, v.stages, v.settings, v.streams,
                    v.backfill, v.host);
}
inline auto fieldsOf(CatalogObject& v)
{
    return std::tie(v.id, v.kind, v.schema, v.name, v.definition, v.options, v.target, v.reads,
                    v.shape, v.stream, v.job, v.versions);
}
inline auto fieldsOf(DroppedStorage& v) { return std::tie(v.stream, v.job); }
inline auto fieldsOf(EarlierGeneration& v) { return std::tie(v.generation, v.partitions); }
inline auto fieldsOf(JobChanges& v)
{
    GenerationChange& c = v.change;
    return std::tie(v.revision, v.generation, c.step, c.generation, c.partitions, c.sinkStream,
                    v.earlier);
}

namespace {

constexpr std::size_t kRememberedChanges = 256;
constexpr std::size_t kObjectsMax = 2000;
// Follows the fields, where a machine of format 5 ignores it.
constexpr char kFormatStamp[] = "format=6";

struct CatalogOfFormat5 {
    JobCatalog catalog = {};
    CatalogObject reprocessing = {};  // of the deployed job
};
struct ReprocessingEntry {
    CatalogObject object = {};
    std::uint64_t parent = 0;
};
struct ChangedJob {
    std::uint64_t id = 0;
    JobChanges changes = {};
};
struct CatalogOfFormat6 {
    CatalogOfFormat5 base = {};
    std::vector<ReprocessingEntry> reprocessing = {};  // of the catalog's jobs
    std::vector<ChangedJob> changed = {};
};
auto fieldsOf(CatalogOfFormat5& v)
{
    JobCatalog& c = v.catalog;
    return std::tie(c.version, c.changes, c.objects, c.dropped, v.reprocessing);
}
auto fieldsOf(ReprocessingEntry& v) { return std::tie(v.object, v.parent); }
auto fieldsOf(ChangedJob& v) { return std::tie(v.id, v.changes); }
auto fieldsOf(CatalogOfFormat6& v) { return std::tie(v.base, v.reprocessing, v.changed); }

JobCatalog catalogOf(CatalogOfFormat5 stored)
{
    if (stored.reprocessing.job.id != 0)
        stored.catalog.reprocessing.push_back(std::move(stored.reprocessing));
    return std::move(stored.catalog);
}

DroppedStorage storageOfGeneration(const CatalogJob& job, EarlierGeneration one)
{
    return {0, {.id = one.generation, .partitions = one.partitions, .stages = job.stages}};
}

// The client of the change would go on writing the next generation.
Status checkNotChanging(const JobCatalog& catalog, const CatalogObject& object)
{
    if (object.job.changes.change.step != GenerationStep::kPreparing) return {};
    return Error{Errc::kBusy, "the job of " + catalog.titleOf(object) + " is being changed"}
        .withAdvice(
            "wait for that change, or cancel it with `foreshard ctl --job NAME job cancel`");
}

Error droppedMeanwhile()
{
    return sql::withState(
        sql::SqlState::kSerializationFailure,
        Error{Errc::kBusy, "another session has dropped an object that the statement needs"}
            .withAdvice("repeat the statement"));
}

Status checkFreeName(const JobCatalog& catalog, const CatalogObject& object,
                     const std::string& name)
{
    const CatalogObject* const same = catalog.find(object.schema, name, object.kind);
    if (same == nullptr) return {};
    const sql::SqlState state = object.kind == ObjectKind::kSchema ? sql::SqlState::kDuplicateSchema
                                : nameGroupOf(object.kind) == ObjectKind::kTable
                                    ? sql::SqlState::kDuplicateTable
                                    : sql::SqlState::kDuplicateObject;
    return sql::withState(
        state, Error{Errc::kInvalid, catalog.titleOf(*same) + " already exists"}.withAdvice(
                   "choose another name, or drop it first"));
}

// Commands address a job by its owner's name alone.
Status checkFreeJobName(const JobCatalog& catalog, const CatalogObject& object)
{
    const CatalogObject* const same = catalog.ownerOfJobNamed(catalog.fullName(object));
    if (object.job.id == 0 || same == nullptr) return {};
    return sql::withState(
        sql::SqlState::kDuplicateObject,
        Error{Errc::kInvalid, catalog.titleOf(*same) + " already exists"}.withAdvice(
            "choose another name: each job needs its own"));
}

// False if no object has an earlier version.
bool forgetOldestVersions(JobCatalog& catalog)
{
    bool hasForgotten = false;
    for (CatalogObject& object : catalog.objects) {
        if (object.versions.size() <= 1) continue;
        object.versions.erase(object.versions.begin());
        hasForgotten = true;
    }
    return hasForgotten;
}

}  // namespace

std::vector<const CatalogObject*> JobCatalog::listed() const
{
    std::vector<const CatalogObject*> all;
    all.reserve(objects.size());
    for (const CatalogObject& object : objects)
        all.push_back(&object);
    for (const CatalogObject& object : reprocessing)
        all.push_back(&object);
    return all;
}

const CatalogObject* JobCatalog::find(ObjectId id) const
{
    const auto found = std::ranges::find(objects, id, &CatalogObject::id);
    return found == objects.end() ? nullptr : &*found;
}

const CatalogObject* JobCatalog::find(ObjectId schema, const std::string& name,
                                      ObjectKind kind) const
{
    const auto found = std::ranges::find_if(objects, [&](const CatalogObject& one) {
        return one.schema == schema && one.name == name
               && nameGroupOf(one.kind) == nameGroupOf(kind);
    });
    return found == objects.end() ? nullptr : &*found;
}

const CatalogObject* JobCatalog::ownerOfJob(std::uint64_t id) const
{
    if (id == 0) return nullptr;
    for (const std::vector<CatalogObject>* const list : {&objects, &reprocessing})
        for (const CatalogObject& object : *list)
            if (object.job.id == id) return &object;
    return nullptr;
}

const CatalogObject* JobCatalog::ownerOfJobNamed(const std::string& name) const
{
    for (const CatalogObject* const object : listed())
        if (object->job.id != 0
            && (fullName(*object) == name || jobAddressOf(object->job.id) == name))
            return object;
    return nullptr;
}

std::string JobCatalog::titleOf(const CatalogObject& object) const
{
    return std::string(nameOf(object.kind)) + " \"" + fullName(object) + '"';
}

std::string JobCatalog::fullName(const CatalogObject& object) const
{
    const CatalogObject* const schema = find(object.schema);
    return schema == nullptr ? object.name : schema->name + '.' + object.name;
}

std::vector<const CatalogObject*> JobCatalog::dependentsOf(ObjectId id) const
{
    std::set<ObjectId> needed{id};
    const auto isNeeded = [&needed](ObjectId one) { return needed.contains(one); };
    std::vector<const CatalogObject*> dependents;
    for (const CatalogObject& object : objects) {
        if (!isNeeded(object.schema) && std::ranges::none_of(object.reads, isNeeded)) continue;
        needed.insert(object.id);
        dependents.push_back(&object);
    }
    return dependents;
}

Status JobCatalog::add(CatalogObject object)
{
    FS_TRY_STATUS(checkFreeName(*this, object, object.name));
    const auto isMissing = [this](ObjectId id) { return find(id) == nullptr; };
    const bool hasSchema =
        object.schema == 0 || object.schema == kPublicSchemaId || !isMissing(object.schema);
    if (!hasSchema || !isMissing(object.id) || std::ranges::any_of(object.reads, isMissing))
        return droppedMeanwhile();
    for (const std::uint64_t stream : object.job.streams)
        if (stream != 0 && std::ranges::count(objects, stream, &CatalogObject::stream) == 0)
            return droppedMeanwhile();
    if (const CatalogObject* const schema = find(object.schema);
        schema != nullptr && schema->kind == ObjectKind::kJob)
        return Error{Errc::kInvalid, "the schema belongs to " + titleOf(*schema)}.withAdvice(
            "add the object to that job's file, or use another schema");
    FS_TRY_STATUS(checkFreeJobName(*this, object));
    const auto hasJob = [](const CatalogObject& one) { return one.job.id != 0; };
    if (objects.size() >= kObjectsMax
        || (hasJob(object) && std::ranges::count_if(objects, hasJob) >= std::ptrdiff_t{kJobsMax}))
        return Error{Errc::kBusy, "a cluster has at most " + std::to_string(kObjectsMax)
                                      + " objects and " + std::to_string(kJobsMax) + " jobs"}
            .withAdvice("drop some first");
    objects.push_back(std::move(object));
    return {};
}

Status JobCatalog::rename(ObjectId id, const std::string& name)
{
    const auto object = std::ranges::find(objects, id, &CatalogObject::id);
    if (object == objects.end()) return droppedMeanwhile();
    FS_TRY_STATUS(checkFreeName(*this, *object, name));
    if (object->kind == ObjectKind::kFunction && !dependentsOf(id).empty())
        return sql::withState(sql::SqlState::kDependentObjects,
                              Error{Errc::kInvalid, "cannot rename " + titleOf(*object) + ": "
                                                        + titleOf(*dependentsOf(id).front())
                                                        + " calls it by its name"}
                                  .withAdvice("drop that first"));
    CatalogObject renamed = *object;
    renamed.name = name;
    FS_TRY_STATUS(checkFreeJobName(*this, renamed));
    object->name = name;
    return {};
}

Status JobCatalog::replace(ObjectId id, CatalogObject changed)
{
    const auto object = std::ranges::find(objects, id, &CatalogObject::id);
    if (object == objects.end()) return droppedMeanwhile();
    if (changed.id == id) {
        FS_TRY_STATUS(checkNotChanging(*this, *object));
        if (object->job.generation() != changed.job.generation()) return droppedMeanwhile();
        object->options = changed.options;
        object->job.settings = changed.job.settings;
        object->versions = changed.versions;
        return {};
    }
    const auto refusal = [&](const std::string& cause, const std::string& advice) {
        return sql::withState(
            sql::SqlState::kDependentObjects,
            Error{Errc::kInvalid, "cannot replace " + titleOf(*object) + ": " + cause}.withAdvice(
                advice));
    };
    if (std::ranges::count(changed.reads, id) > 0)
        return refusal("the new definition reads it", "choose another name");
    if (const auto dependents = dependentsOf(id); !dependents.empty())
        return refusal(titleOf(*dependents.front()) + " depends on it",
                       "drop that first, and create it again afterwards");
    JobCatalog next = *this;
    FS_TRY_STATUS(next.drop(id, false));
    FS_TRY_STATUS(next.add(std::move(changed)));
    *this = std::move(next);
    return {};
}

Status JobCatalog::drop(ObjectId id, bool cascades)
{
    const CatalogObject* const object = find(id);
    if (object == nullptr) return {};
    std::set<ObjectId> ids{id};
    for (const CatalogObject* const dependent : dependentsOf(id)) {
        if (!cascades)
            return sql::withState(
                sql::SqlState::kDependentObjects,
                Error{Errc::kInvalid, "cannot drop " + titleOf(*object) + ": " + titleOf(*dependent)
                                          + " depends on it"}
                    .withAdvice("drop that first, or add CASCADE"));
        ids.insert(dependent->id);
    }
    for (const CatalogObject& one : objects)
        if (ids.contains(one.id)) FS_TRY_STATUS(checkNotChanging(*this, one));
    for (CatalogObject& one : objects)
        if (ids.contains(one.id)) discardStorage(one);
    std::erase_if(objects, [&ids](const CatalogObject& one) { return ids.contains(one.id); });
    return {};
}

void JobCatalog::discardStorage(CatalogObject& object)
{
    DroppedStorage storage{std::exchange(object.stream, 0), std::exchange(object.job, {})};
    storage.job.id = storage.job.generation();
    for (const EarlierGeneration& one : std::exchange(storage.job.changes, {}).earlier)
        dropped.push_back(storageOfGeneration(storage.job, one));
    if (storage.stream != 0 || storage.job.id != 0) dropped.push_back(std::move(storage));
}

CatalogObject& JobCatalog::storeJob(const Roster& changed)
{
    const auto object =
        std::ranges::find(objects, changed.job, [](const auto& one) { return one.job.id; });
    FS_CHECK(changed.job != 0 && object != objects.end());
    CatalogJob& job = object->job;
    JobChanges& steps = job.changes;
    if (changed.generation != job.generation()) {
        steps.earlier.push_back({job.generation(), job.partitions});
        steps.generation = changed.generation;
    }
    if (steps.earlier.size() > kGenerationsKept) {
        dropped.push_back(storageOfGeneration(job, steps.earlier.front()));
        steps.earlier.erase(steps.earlier.begin());
    }
    ++steps.revision;
    steps.change = changed.change;
    job.partitions = changed.partitions;
    job.sinkStream = changed.runStream;
    job.settings = changed.settings;
    return *object;
}

Result<Bytes> draftOfChange(const JobCatalog& base, std::uint64_t change, const CatalogEdit& edit)
{
    if (std::ranges::count(base.changes, change) > 0) return Bytes();
    JobCatalog draft = base;
    FS_TRY_STATUS(edit(draft));
    ++draft.version;
    if (draft.changes.size() >= kRememberedChanges) draft.changes.erase(draft.changes.begin());
    draft.changes.push_back(change);
    for (CatalogObject& object : draft.objects)
        if (object.job.id != 0 && object.job.since == 0) object.job.since = draft.version;
    const bool hasFewDropped = draft.dropped.size() <= field_codec::kItemsMax;
    Bytes encoded = encodeCatalog(draft);
    while (encoded.size() > JobCatalog::kBytesMax && forgetOldestVersions(draft))
        encoded = encodeCatalog(draft);
    if (hasFewDropped && encoded.size() <= JobCatalog::kBytesMax) return encoded;
    return Error{Errc::kBusy, "the catalog would be too large"}.withAdvice(
        "drop some objects, and wait until their storage is deleted");
}

Bytes encodeCatalog(JobCatalog catalog)
{
    CatalogOfFormat6 stored;
    for (CatalogObject& object : catalog.reprocessing) {
        if (const std::uint64_t parent = object.job.parent; parent != 0)
            stored.reprocessing.push_back({std::move(object), parent});
        else
            stored.base.reprocessing = std::move(object);
    }
    for (const CatalogObject& object : catalog.objects)
        if (object.job.changes.revision != 0)
            stored.changed.push_back({object.job.id, object.job.changes});
    stored.base.catalog = std::move(catalog);
    return encodeFields(std::move(stored)) + kFormatStamp;
}

Result<JobCatalog> decodeCatalog(BytesView bytes)
{
    if (bytes.ends_with(kFormatStamp)) {
        FS_TRY(auto stored, decodeFields<CatalogOfFormat6>(bytes).during("read the catalog"));
        JobCatalog catalog = catalogOf(std::move(stored.base));
        for (ReprocessingEntry& entry : stored.reprocessing)
            catalog.reprocessing.emplace_back(std::move(entry.object)).job.parent = entry.parent;
        for (CatalogObject& object : catalog.objects)
            if (const auto found =
                    std::ranges::find(stored.changed, object.job.id, &ChangedJob::id);
                found != stored.changed.end())
                object.job.changes = found->changes;
        return catalog;
    }
    FS_TRY(auto stored, decodeFields<CatalogOfFormat5>(bytes).during("read the catalog"));
    JobCatalog catalog = catalogOf(std::move(stored));
    // The jobs of format 5 skip rows with errors.
    for (CatalogObject& object : catalog.objects)
        if (object.job.id != 0)
            object.options += object.options.empty() ? "on_error = 'skip'" : ", on_error = 'skip'";
    return catalog;
}

Roster rosterOfJob(Roster cluster, const CatalogJob& job)
{
    cluster.settings = job.settings;
    cluster.partitions = job.partitions;
    cluster.job = job.id;
    cluster.version += job.changes.revision;
    cluster.generation = job.generation();
    cluster.runStream = job.sinkStream;
    cluster.runSchema.clear();
    cluster.change = job.changes.change;
    cluster.localAck = cluster.runMigrated = cluster.awaitsJob = cluster.plainFirstSink = false;
    return cluster;
}

std::string jobsFolderIn(const std::string& machineData) { return machineData + "/jobs"; }

std::string jobFolderIn(const std::string& machineData, const CatalogJob& job)
{
    return jobsFolderIn(machineData) + '/' + std::to_string(job.since) + '-'
           + generationName(job.id);
}

Error noSuchJob(const std::string& name)
{
    return Error{Errc::kNotFound, "there is no job \"" + printable(name) + '"'}.withAdvice(
        "list the jobs with `ctl jobs`");
}

std::vector<Machine> withOnlyNode(std::vector<Machine> machines, const std::string& host)
{
    for (Machine& machine : machines) {
        if (machine.name == host)
            machine.roles |= bitOf(MachineRole::kNode);
        else
            machine.roles &= bitOf(MachineRole::kControl);
    }
    return machines;
}

}  // namespace foreshard
