#include "engine/server/backup/source_proof.h"

#include "engine/common/env/real/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/parquet/parquet_dataset.h"
#include "engine/job/generation/source_division.h"

#include <filesystem>
#include <thread>

namespace foreshard {
namespace {

// A feed reports a loss with its first look at the broker.
constexpr Nanos kLossShowsWithin = 500ms;

// The mark has the checksum of the file's footer.
bool hasParquetFileChanged(const std::string& uri, BytesView cursor)
{
    Result<ParquetDataset> dataset = ParquetDataset::open(uri);
    if (cursor.empty() || !dataset.ok()) return false;
    const auto files = dataset->list();
    auto [number, mark] = FileLedger::currentOf(cursor);
    if (!files.ok() || files->size() != 1) return true;
    mark.file.path = files->front().path;
    mark.file.size = files->front().size;
    return !dataset->use(number, mark).ok();
}

}  // namespace

Result<std::vector<SourcePosition>> jointPositions(const StreamSchema& schema,
                                                   const std::vector<SourcePosition>& logged)
{
    std::vector<SourceCursor> shares;
    for (const SourcePosition& position : logged) {
        FS_TRY(shares.emplace_back(), positionInShare(position, logged.size()));
    }
    FS_TRY(shares, divideSources(schema, shares, 1));
    return positionsBySource(schema, shares.front().position);
}

bool hasFileChanged(const StreamSchema& schema, std::size_t source, const SourcePosition& position)
{
    const Result<SourceUri> uri = parseSourceUri(sourceText(schema, source));
    std::error_code unknown;
    if (!uri.ok() || uri->kind != SourceKind::kFile
        || !std::filesystem::is_regular_file(uri->path, unknown))
        return false;
    if (uri->isColumnar())
        return hasParquetFileChanged(sourceText(schema, source), position.cursor);
    if (!position.cursor.empty()) return false;
    PosixDisk disk;
    SourceHelp help;
    if (!schema.sources.empty()) help.only = source;
    const auto reader = openSource(schema, disk, position, 0, nullptr, false, help);
    return !reader.ok()
           && (reader.error().code == Errc::kGap || reader.error().code == Errc::kStale);
}

Result<bool> canResumeAt(const SourcePosition& start, const StreamSchema& schema,
                         const SourceDoors& doors, std::size_t source, Nanos timeout)
{
    StrandThread clock("fs-clock");
    SourceHelp help;
    if (!schema.sources.empty()) help.only = source;
    FS_TRY(const std::unique_ptr<Source> reader, doors.openBroker({schema, start, 0, false, help}));
    const Instant deadline = clock.now() + timeout;
    std::optional<Instant> surveyedAt;
    std::string trouble = "its broker does not answer";
    for (; clock.now() < deadline; std::this_thread::sleep_for(5ms)) {
        const Result<Source::Batch> batch = reader->read(1U << 20U, clock.now());
        if (!batch.ok() && batch.error().code == Errc::kGap) return false;
        if (!batch.ok()) return batch.error();
        if (!batch->sight) continue;
        if (!batch->sight->waitingFor.empty()) trouble = batch->sight->waitingFor;
        if (!batch->sight->waitingFor.empty() || batch->sight->parts.empty()) continue;
        if (!surveyedAt) surveyedAt = clock.now();
        if (clock.now() - *surveyedAt >= kLossShowsWithin) return true;
    }
    return Error{Errc::kUnavailable, trouble};
}

std::string findLostInput(const StreamSchema& schema, const std::vector<std::string>& uris,
                          const std::vector<SourcePosition>& logged)
{
    constexpr Nanos kSourceAnswersWithin = 10s;
    const auto positions = jointPositions(schema, logged);
    SourceDoors doors;
    connectPreviewSources(doors, uris);
    for (std::size_t i = 0; positions.ok() && i < std::min(uris.size(), positions->size()); ++i) {
        const std::string name = "source " + sourceText(schema, i);
        if (hasFileChanged(schema, i, (*positions)[i]))
            return name + " differs from the file that the job has read";
        if (!isBrokerUri(uris[i]) || (*positions)[i].nextOffset == 0) continue;
        const Result<bool> resumes =
            canResumeAt((*positions)[i], schema, doors, i, kSourceAnswersWithin);
        if (!resumes.ok())
            return name + " cannot resume: " + resumes.error().withoutAdvice().message;
        if (!*resumes) return name + " has deleted input from after the saved state";
    }
    return {};
}

}  // namespace foreshard
