#include "engine/server/deploy/version_log.h"

#include "engine/cluster/jobs/job_catalog.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/config/stored_settings.h"

#include <set>
#include <zstd.h>

namespace foreshard {
namespace {

constexpr char kVersionsKey[] = "job/versions";
constexpr char kPackedVersionsKey[] = "job/versions.zst";

// The spare key takes a new version's settings while the stored list still names the oldest.
std::string versionKey(const std::string& part, const StoredVersion& version)
{
    return "job/" + part + '/'
           + std::to_string(version.shown.number % (VersionLog::kVersionsMax + 1));
}

BytesView blobOf(const ControlState& state, const std::string& key)
{
    const auto found = state.blobs.find(key);
    return found == state.blobs.end() ? BytesView() : BytesView(found->second);
}

// Empty if the frame is missing or damaged.
Bytes unpackedVersions(BytesView frame)
{
    Bytes plain(VersionLog::kVersionsMax * 3 * BlobWritten::kValueBytesMax, '\0');
    const std::size_t size =
        ZSTD_decompress(plain.data(), plain.size(), frame.data(), frame.size());
    return ZSTD_isError(size) != 0 ? Bytes() : plain.substr(0, size);
}

// The defaults if they are missing or damaged.
RunWords wordsOfVersion(const StoredVersion& version)
{
    const Result<RunWords> words = decodeSettings(version.settings);
    return words.ok() ? *words : RunWords();
}

std::vector<std::string> changesBetween(const StoredVersion& before, const StoredVersion& now)
{
    return differingSettings(wordsOfVersion(before), wordsOfVersion(now));
}

// Names the settings, but not their values, which may contain passwords.
std::string summaryOf(const StoredVersion& before, const StoredVersion& now)
{
    if (before.shown.number == 0) return "first version";
    std::vector<std::string> changed = changesBetween(before, now);
    if (before.shown.partitions != now.shown.partitions) changed.emplace_back("partitions");
    std::ranges::sort(changed);
    std::string text;
    for (const std::string& key : changed)
        text.append(text.empty() ? "change " : ", ").append(key);
    if (!text.empty()) return text;
    return before.generation == now.generation ? "restart" : "reprocess";
}

// The stop of a switch stays in the log until the new generation's first coordinator removes it.
SavepointCut cutOfSwitch(const ControlState& state, const Roster& roster)
{
    BytesView stop = blobOf(state, kStoppedJobKey);
    const std::string name = switchSavepoint(roster.generation);
    if (!stop.ends_with(name)) return {};
    stop.remove_suffix(name.size());
    return decodeSavepointCut(stop).value_or(SavepointCut());
}

}  // namespace

VersionLog::VersionLog(const ControlState& state, std::optional<JobVersion> first)
    : first_(std::move(first))
{
    auto stored = decodeFields<std::vector<StoredVersion>>(
        first_ ? unpackedVersions(blobOf(state, kPackedVersionsKey))
               : Bytes(blobOf(state, kVersionsKey)));
    if (stored.ok()) versions_ = std::move(*stored);
    if (first_) return;
    for (StoredVersion& version : versions_) {
        version.settings = blobOf(state, versionKey("settings", version));
        version.shown.sql = blobOf(state, versionKey("sql", version));
    }
}

BlobWritten VersionLog::packed()
{
    FS_CHECK(!versions_.empty());
    for (;; versions_.erase(versions_.begin())) {
        const Bytes plain = encodeFields(versions_);
        Bytes frame(BlobWritten::kValueBytesMax, '\0');
        const std::size_t size =
            ZSTD_compress(frame.data(), frame.size(), plain.data(), plain.size(), 3);
        if (ZSTD_isError(size) == 0) return {kPackedVersionsKey, frame.substr(0, size)};
        if (versions_.size() == 1) return {kPackedVersionsKey, {}};
    }
}

std::vector<BlobWritten> VersionLog::follow(const Roster& roster, const ControlState& state,
                                            const StoredTask& task, WallMillis now)
{
    const StoredVersion& last = current();
    if (roster.awaitsJob || (!first_ && roster.settings.size() > BlobWritten::kValueBytesMax)
        || (last.generation == roster.generation
            && areSameSettings(last.settings, roster.settings)))
        return {};
    StoredVersion next{.shown = {last.shown.number + 1, now, "command line", {}, roster.partitions},
                       .generation = roster.generation,
                       .runStream = roster.runStream,
                       .settings = roster.settings};
    next.shown.summary = summaryOf(last, next);
    const std::string query = next.shown.sql = wordsOfVersion(next).sql;
    for (const StoredVersion& version : versions_)
        if (sql::withoutComments(version.shown.sql) == query) next.shown.sql = version.shown.sql;
    const JobTask& cause = task.shown;
    if (cause.state == JobTaskState::kRunning && createsVersion(cause.action)
        && cause.id != last.task) {
        next.task = cause.id;
        next.shown.actor = cause.actor;
        if (cause.action == JobAction::kRollBack) next.shown.summary = task.title;
        const BytesView written = blobOf(state, kDeployedSqlKey);
        if (sql::withoutComments(written) == query) next.shown.sql = written;
    }
    if (last.generation != roster.generation) {
        for (StoredVersion& version : versions_)
            if (version.generation == last.generation) version.cut = cutOfSwitch(state, roster);
    }
    if (first_ && versions_.empty()) next.shown = *first_;
    versions_.push_back(next);
    if (versions_.size() > kVersionsMax) versions_.erase(versions_.begin());
    if (first_) return {packed()};
    std::vector<StoredVersion> index = versions_;
    for (StoredVersion& version : index) {
        version.settings.clear();
        version.shown.sql.clear();
    }
    return {{versionKey("settings", next), next.settings},
            {versionKey("sql", next), next.shown.sql},
            {kVersionsKey, encodeFields(std::move(index))}};
}

std::vector<BlobWritten> VersionLog::reword(const ControlState& state)
{
    const BytesView written = blobOf(state, kDeployedSqlKey);
    if (versions_.empty() || sql::withoutComments(written) != wordsOfVersion(current()).sql)
        return {};
    versions_.back().shown.sql = written;
    if (first_) return {packed()};
    return {{versionKey("sql", current()), Bytes(written)}};
}

JobVersions VersionLog::list(bool hidesConnections) const
{
    JobVersions all;
    for (const StoredVersion& version : versions_) {
        sql::Plan plan;
        plan.text = version.shown.sql;
        if (hidesConnections) plan = sql::redactedPlan(std::move(plan));
        all.emplace_back(version.shown).sql = std::move(plan.text);
    }
    return all;
}

Result<StoredVersion> VersionLog::rollbackTarget(std::uint32_t number) const
{
    const StoredVersion* target = nullptr;
    for (const StoredVersion& version : versions_) {
        // A later return to the same job may have started from partial input.
        const bool isLaterRun = target != nullptr && &version == target + 1 && !version.cut.empty()
                                && changesBetween(*target, version).empty();
        if (version.shown.number == number || isLaterRun) target = &version;
    }
    if (target != nullptr) return *target;
    return Error{Errc::kNotFound, "the job has no version " + std::to_string(number)}.withAdvice(
        "choose one that `ctl job versions` lists");
}

const StoredVersion* VersionLog::oldestExpired(std::uint32_t after) const
{
    const StoredVersion* oldest = nullptr;
    std::set<std::uint64_t> generations;
    for (auto version = versions_.rbegin(); version != versions_.rend(); ++version) {
        const bool isLastOfGeneration = generations.insert(version->generation).second;
        if (isLastOfGeneration && generations.size() > JobCatalog::kGenerationsKept + 1
            && version->shown.number > after)
            oldest = &*version;
    }
    return oldest;
}

}  // namespace foreshard
