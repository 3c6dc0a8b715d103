#include "engine/job/change/job_record.h"

#include "engine/common/model/data_directory.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/time_limits.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/source/files/source_file.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/stream_words.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint32_t kJobRecordMagic = 0x524A5346;  // "FSJR"
constexpr char kJobRecordPrefix[] = "job-";

// Names sort by age.
std::string recordNamePrefix(const JobRecord& record)
{
    constexpr std::size_t kDigits = 20;
    const std::string claim = std::to_string(record.claim);
    return kJobRecordPrefix + std::string(kDigits - claim.size(), '0') + claim
           + (record.complete ? "-1-" : "-0-");
}

Bytes packJobRecord(const JobRecord& record)
{
    Bytes body;
    appendNumber(body, record.claim);
    appendNumber(body, static_cast<std::uint8_t>(record.complete));
    appendNumber(body, record.rosterVersion);
    appendNumber(body, static_cast<std::uint32_t>(record.sinks.size()));
    for (const std::string& sink : record.sinks) {
        appendNumber(body, static_cast<std::uint32_t>(sink.size()));
        body += sink;
    }
    return sealSourceFile(kJobRecordMagic, body + encodeSchema(record.schema));
}

Result<JobRecord> unpackJobRecord(const Bytes& bytes, const std::string& name)
{
    FS_TRY(const BytesView body, openSourceFile(kJobRecordMagic, bytes, name));
    NumberReader in(body);
    JobRecord record;
    record.claim = in.take<std::uint64_t>();
    record.complete = in.take<std::uint8_t>() != 0;
    record.rosterVersion = in.take<std::uint64_t>();
    for (auto left = in.take<std::uint32_t>(); left > 0 && in.ok(); --left)
        record.sinks.emplace_back(in.takeBytes(in.take<std::uint32_t>()));
    FS_TRY(record.schema, decodeSchema(in.ok() ? in.rest() : BytesView()).during("read " + name));
    return record;
}

std::vector<std::string> jobRecordsAmong(std::vector<std::string> objects)
{
    std::erase_if(objects, [](const std::string& name) { return !isJobRecord(name); });
    return objects;
}

// Removes the first name that `matches` accepts. False: there is none.
bool takeName(std::vector<std::string>& names,
              const std::function<bool(const std::string&)>& matches)
{
    const auto found = std::ranges::find_if(names, matches);
    if (found == names.end()) return false;
    names.erase(found);
    return true;
}

}  // namespace

bool isJobRecord(const std::string& objectName) { return objectName.starts_with(kJobRecordPrefix); }

Result<std::optional<JobRecord>> readJobRecord(Repository& repository,
                                               const std::vector<std::string>& objects)
{
    const std::vector<std::string> names = jobRecordsAmong(objects);
    for (std::size_t left = names.size(); left > 0; --left) {
        const Result<Bytes> bytes = repository.get(names[left - 1]);
        // Its put did not finish, or a newer record has replaced it and all before it.
        if (!bytes.ok() && bytes.error().code == Errc::kNotFound) continue;
        if (!bytes.ok()) return bytes.error();
        FS_TRY(JobRecord record, unpackJobRecord(*bytes, names[left - 1]));
        return std::optional(std::move(record));
    }
    if (names.empty()) return std::optional<JobRecord>();
    FS_TRY(std::vector<std::string> again, repository.list());
    if (jobRecordsAmong(std::move(again)) == names) return std::optional<JobRecord>();
    return Error{Errc::kUnavailable, "the job was changed while it was being read: try again"};
}

void putJobRecord(Repository& repository, Strand& strand, const JobRecord& record,
                  std::uint64_t unique, File::Done done)
{
    repository.put(recordNamePrefix(record) + std::to_string(unique),
                   {SharedBytes(packJobRecord(record))}, strand, std::move(done));
}

void removeReplacedRecords(Repository& repository, const JobRecord& record)
{
    if (!record.complete) return;
    // What remains after a failure is harmless, and goes with the next change.
    const auto objects = repository.list();
    if (!objects.ok()) return;
    const std::string prefix = recordNamePrefix(record);
    for (const std::string& name : jobRecordsAmong(*objects))
        if (name >= prefix || !repository.remove(name).ok()) break;
}

bool isSameUpToLimits(const StreamSchema& stored, const StreamSchema& wanted)
{
    return isSameStream(stored, wanted)
           || (jobOf(stored).ok() && isSameStream(withLimitsOf(stored, wanted, kNoTime), wanted));
}

Status adoptRecordedJob(Disk& disk, const std::string& dataDirectory, const JobRecord& record)
{
    const std::string path = DataDirectory(dataDirectory).schema();
    const Bytes recorded = encodeSchema(record.schema);
    const Result<Bytes> local = disk.readWhole(path);
    return local.ok() && *local == recorded ? Status{} : disk.writeWhole(path, recorded);
}

SinkComparison compareSinkNames(std::vector<std::string> before, const std::vector<SinkUri>& now)
{
    SinkComparison comparison;
    std::vector<SinkUri> others;
    // Equal names first, because two servers may have a table of the same name.
    for (const SinkUri& sink : now) {
        const bool isKept = takeName(before, [&](const auto& name) { return name == sink.uri; });
        (isKept ? comparison.kept : others).push_back(sink);
    }
    for (const SinkUri& sink : others) {
        const bool isKept =
            takeName(before, [&](const auto& name) { return isSameSink(name, sink.uri); });
        (isKept ? comparison.readdressed : comparison.added).push_back(sink);
        if (isKept) comparison.kept.push_back(sink);
    }
    comparison.omitted = std::move(before);
    return comparison;
}

std::vector<std::string> namesOfSinks(const std::vector<SinkUri>& sinks)
{
    std::vector<std::string> names(sinks.size());
    std::ranges::transform(sinks, names.begin(), &SinkUri::uri);
    return names;
}

}  // namespace foreshard
