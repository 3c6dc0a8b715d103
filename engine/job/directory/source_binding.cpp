#include "engine/job/directory/source_binding.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/job/archive/archive.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/job/directory/job_meaning.h"
#include "engine/job/directory/stream_words.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/common/model/job/job.h"
#include "engine/common/wire/codec.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/storage/journal/clean_seal.h"

#include <filesystem>

namespace foreshard {
namespace {

constexpr const char* kSourcePlaces = "source.places";  // engine/connectors/source/FORMAT.md

// "csv:/whole/path"; empty for anything but files.
std::string placeOf(const std::string& source)
{
    const Result<SourceUri> uri = parseSourceUri(source);
    if (!uri.ok() || uri->kind != SourceKind::kFile || uri->path == "-") return {};
    std::error_code unknown;
    const auto path =
        std::filesystem::weakly_canonical(std::filesystem::absolute(uri->path, unknown), unknown);
    return source.substr(0, source.find(':') + 1) + (unknown ? uri->path : path.native());
}

Bytes placesOf(const StreamSchema& schema)
{
    Bytes places = placeOf(schema.source);
    for (const NamedSource& source : schema.sources)
        places += '\n' + placeOf(source.uri);
    return places + '\0';
}

StreamSchema withFilesOf(StreamSchema schema, const StreamSchema& other)
{
    const auto take = [](std::string& own, const std::string& theirs) {
        if (!placeOf(own).empty() && !placeOf(theirs).empty()
            && theirs.starts_with(own.substr(0, own.find(':') + 1)))
            own = theirs;
    };
    take(schema.source, other.source);
    for (std::size_t i = 0; i < std::min(schema.sources.size(), other.sources.size()); ++i)
        take(schema.sources[i].uri, other.sources[i].uri);
    return schema;
}

// A database table has no files to compare. Its reader copies it again unless it was only renamed.
StreamSchema withDatabaseTablesOf(StreamSchema schema, const StreamSchema& other)
{
    const auto take = [](std::string& own, const std::string& theirs) {
        if (own.starts_with(kDatabaseLogPrefix) && theirs.starts_with(kDatabaseLogPrefix))
            own = theirs;
    };
    take(schema.source, other.source);
    for (std::size_t i = 0; i < std::min(schema.sources.size(), other.sources.size()); ++i)
        take(schema.sources[i].uri, other.sources[i].uri);
    return schema;
}

Error differentJob(const std::string& difference)
{
    return {Errc::kInvalid, difference + ": the directory belongs to a different job",
            ErrorReason::kDifferentJob};
}

constexpr char kAdoptAdvice[] =
    "if the source was moved or renamed, pass --adopt-source once; otherwise use another --data";

Error pipelineDifference(const StreamSchema& stored, const StreamSchema& wanted, bool moved)
{
    std::string settings;
    for (const std::string& change : changedJobSettings(stored, wanted))
        settings += change + ": ";
    if (!moved && sourcesOf(stored) == sourcesOf(wanted))
        return Error{Errc::kInvalid, " was created with a different query or table definition: "
                                         + settings + "its state does not fit this one"}
            .withAdvice(
                "add --reprocess to rebuild the state from the stored rows, which deletes and "
                "rewrites the rows of the sinks, or use another --data; "
                "--from-now applies a changed filter only to new input; "
                "`foreshard explain --data` shows the stored job");
    return differentJob(" has read " + sourcesOf(stored) + ", not " + sourcesOf(wanted))
        .withAdvice(moved ? kAdoptAdvice : "use another --data");
}

Status checkStream(Disk& disk, const std::string& data, const StreamSchema& stored,
                   const StreamSchema& wanted, bool adopt)
{
    if (isSameStream(stored, wanted)) return {};
    if (const auto renamed = withDatabaseTablesOf(stored, wanted); isSameStream(renamed, wanted)) {
        if (!adopt) return pipelineDifference(stored, wanted, true).withPrefix(data);
        FS_TRY_STATUS(breakSeal(disk, data));
        return disk.writeWhole(DataDirectory(data).schema(), encodeSchema(renamed));
    }
    const bool moved = isSameStream(withFilesOf(stored, wanted), wanted);
    if (moved) {
        const std::string path = DataDirectory(data).at(kSourcePlaces);
        const Result<Bytes> noted = disk.readWhole(path);
        const Bytes known = noted.ok() ? *noted : placesOf(stored);
        if (('\0' + known).find('\0' + placesOf(wanted)) != Bytes::npos) return {};
        if (adopt) return disk.writeWhole(path, known + placesOf(wanted));
    }
    if (traitsOf(stored).declaresTables || traitsOf(wanted).declaresTables)
        return pipelineDifference(stored, wanted, moved).withPrefix(data);
    if (moved)
        return differentJob(data + " was created with --source " + sourcesOf(stored, " --source "))
            .withAdvice(kAdoptAdvice);
    return differentJob(data + " was created with " + describe(stored) + ", not with "
                        + describe(wanted))
        .withAdvice(
            "use the same arguments, or another --data; `run --reprocess` changes the job of the "
            "same source, and deletes and rewrites the rows of its sinks");
}

}  // namespace

StreamSchema withLastPlaces(Disk& disk, const std::string& data, StreamSchema stored)
{
    const Result<Bytes> noted = disk.readWhole(DataDirectory(data).at(kSourcePlaces));
    if (!noted.ok() || noted->size() < 2) return stored;
    const BytesView all = BytesView(*noted).substr(0, noted->size() - 1);
    const auto places = splitAt(splitAt(all, '\0').back(), '\n');
    for (std::size_t i = 0; i < places.size() && i <= stored.sources.size(); ++i)
        if (!places[i].empty()) (i == 0 ? stored.source : stored.sources[i - 1].uri) = places[i];
    return stored;
}

Result<StreamSchema> bindSource(Disk& disk, const std::string& data, const StreamSchema& wanted,
                                bool adopt)
{
    const std::string path = DataDirectory(data).schema();
    const Result<Bytes> bytes = disk.readWhole(path);
    if (bytes.ok()) {
        FS_TRY(const StreamSchema stored, decodeSchema(*bytes).during("read " + path));
        FS_TRY_STATUS(checkStream(disk, data, stored, wanted, adopt));
        return resumedJob(stored, wanted);
    }
    if (bytes.error().code != Errc::kNotFound) return bytes.error();
    if (!holdsNothing(disk, data))
        return Error{Errc::kCorrupt, path + " is missing: it describes the records in " + data,
                     ErrorReason::kFileLost}
            .withAdvice("restore it from a backup, or use another --data");
    if (!placeOf(wanted.source).empty())
        FS_TRY_STATUS(disk.writeWhole(DataDirectory(data).at(kSourcePlaces), placesOf(wanted)));
    FS_TRY_STATUS(disk.writeWhole(path, encodeSchema(wanted)));
    return wanted;
}

Status bindTimeLimits(Disk& disk, const std::string& data, const StreamSchema& wanted, bool adopt)
{
    const std::string path = DataDirectory(data).schema();
    const Result<Bytes> bytes = disk.readWhole(path);
    const Result<StreamSchema> stored = decodeSchema(bytes.ok() ? *bytes : Bytes());
    // bindSource() reports every other difference, and a damaged file.
    if (!stored.ok() || !jobOf(*stored).ok()) return {};
    const StreamSchema changed = withLimitsOf(*stored, wanted, kNoTime);
    if (hasSameMeaning(*stored, changed) || holdsNothing(disk, data)
        || !checkStream(disk, data, changed, wanted, adopt).ok())
        return {};
    FS_TRY(const Archive archive, Archive::open(disk, data));
    FS_TRY_STATUS(archive.endHolds());
    if (!archive.lastFrame()) return {};
    FS_TRY(const Frame last, archive.read(*archive.lastFrame()));
    const std::int64_t streamMs = last.header.sourceAfter.streamTimeMs;
    return disk.writeWhole(path, encodeSchema(withLimitsOf(*stored, wanted, streamMs)));
}

}  // namespace foreshard
