#include "engine/cluster/jobs/job_catalog.h"

#include "engine/common/model/scaling/field_codec.h"
#include "engine/query/pipeline/sql_state.h"

#include <algorithm>
#include <set>

namespace foreshard {

inline auto fieldsOf(CatalogJob& v)
{
    return std::tie(v.generation, v.sinkStream, v.since, v.partitions, v.stages, v.settings,
                    v.streams, v.backfill, v.host);
}
inline auto fieldsOf(CatalogObject& v)
{
    return std::tie(v.id, v.kind, v.schema, v.name, v.definition, v.options, v.target, v.reads,
                    v.shape, v.stream, v.job, v.versions);
}
inline auto fieldsOf(DroppedStorage& v) { return std::tie(v.stream, v.job); }
inline auto fieldsOf(JobCatalog& v)
{
    return std::tie(v.version, v.changes, v.objects, v.dropped, v.reprocessing);
}

namespace {

constexpr std::size_t kRememberedChanges = 256;
constexpr std::size_t kObjectsMax = 2000;
// Follows the fields, where a machine of format 5 ignores it.
constexpr char kFormatStamp[] = "format=6";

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
    if (reprocessing.job.generation != 0) all.push_back(&reprocessing);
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

const CatalogObject* JobCatalog::ownerOfJob(std::uint64_t generation) const
{
    if (generation == 0) return nullptr;
    if (generation == reprocessing.job.generation) return &reprocessing;
    const auto found = std::ranges::find(
        objects, generation, [](const CatalogObject& one) { return one.job.generation; });
    return found == objects.end() ? nullptr : &*found;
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
    const auto hasJob = [](const CatalogObject& one) { return one.job.generation != 0; };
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
    object->name = name;
    return {};
}

Status JobCatalog::replace(ObjectId id, CatalogObject changed)
{
    const auto object = std::ranges::find(objects, id, &CatalogObject::id);
    if (object == objects.end()) return droppedMeanwhile();
    if (changed.id == id) {
        if (object->job.generation != changed.job.generation) return droppedMeanwhile();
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
    for (CatalogObject& one : objects)
        if (ids.contains(one.id)) discardStorage(one);
    std::erase_if(objects, [&ids](const CatalogObject& one) { return ids.contains(one.id); });
    return {};
}

void JobCatalog::discardStorage(CatalogObject& object)
{
    DroppedStorage storage{std::exchange(object.stream, 0), std::exchange(object.job, {})};
    if (storage.stream != 0 || storage.job.generation != 0) dropped.push_back(std::move(storage));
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
        if (object.job.generation != 0 && object.job.since == 0) object.job.since = draft.version;
    const bool hasFewDropped = draft.dropped.size() <= field_codec::kItemsMax;
    Bytes encoded = encodeCatalog(draft);
    while (encoded.size() > JobCatalog::kBytesMax && forgetOldestVersions(draft))
        encoded = encodeCatalog(draft);
    if (hasFewDropped && encoded.size() <= JobCatalog::kBytesMax) return encoded;
    return Error{Errc::kBusy, "the catalog would be too large"}.withAdvice(
        "drop some objects, and wait until their storage is deleted");
}

Bytes encodeCatalog(JobCatalog catalog) { return encodeFields(std::move(catalog)) + kFormatStamp; }

Result<JobCatalog> decodeCatalog(BytesView bytes)
{
    FS_TRY(JobCatalog catalog, decodeFields<JobCatalog>(bytes).during("read the catalog"));
    if (bytes.ends_with(kFormatStamp)) return catalog;
    // The jobs of format 5 skip rows with errors.
    for (CatalogObject& object : catalog.objects)
        if (object.job.generation != 0)
            object.options += object.options.empty() ? "on_error = 'skip'" : ", on_error = 'skip'";
    return catalog;
}

Roster rosterOfJob(Roster cluster, const CatalogJob& job)
{
    cluster.settings = job.settings;
    cluster.partitions = job.partitions;
    cluster.generation = job.generation;
    cluster.runStream = job.sinkStream;
    cluster.runSchema.clear();
    cluster.change = {};
    cluster.localAck = cluster.runMigrated = cluster.awaitsJob = cluster.plainFirstSink = false;
    return cluster;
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
