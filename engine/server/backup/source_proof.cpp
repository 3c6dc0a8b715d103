#include "engine/server/backup/source_proof.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/drivers/source_files.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/parquet/parquet_dataset.h"
#include "engine/connectors/source/files/file_names.h"
#include "engine/job/generation/saved_partition.h"
#include "engine/job/generation/source_division.h"

#include <filesystem>
#include <thread>
#include <utility>

namespace foreshard {
namespace {

// A feed reports a loss with its first look at the broker.
constexpr Nanos kLossShowsWithin = 500ms;

// Reads one source from a position, until it is known whether the source can resume there.
struct ResumeTrial {
    std::size_t source = 0;
    std::unique_ptr<Source> reader;
    std::optional<Instant> surveyedAt = {};
    std::string trouble = "its broker does not answer";

    std::optional<Result<bool>> poll(Instant now, Instant deadline)
    {
        if (now >= deadline) return Error{Errc::kUnavailable, trouble};
        const Result<Source::Batch> batch = reader->read(1U << 20U, now);
        if (!batch.ok() && batch.error().code == Errc::kGap) return Result<bool>(false);
        if (!batch.ok()) return batch.error();
        if (!batch->sight) return std::nullopt;
        if (!batch->sight->waitingFor.empty()) trouble = batch->sight->waitingFor;
        if (!batch->sight->waitingFor.empty() || batch->sight->parts.empty()) return std::nullopt;
        surveyedAt = surveyedAt.value_or(now);
        if (now - *surveyedAt < kLossShowsWithin) return std::nullopt;
        return Result<bool>(true);
    }
};

void finishTrials(std::vector<ResumeTrial> trials, Nanos timeout,
                  std::vector<Result<bool>>& answers)
{
    const StrandThread clock("fs-clock");
    for (const Instant deadline = clock.now() + timeout; !trials.empty();
         std::this_thread::sleep_for(5ms)) {
        for (ResumeTrial& trial : trials) {
            std::optional<Result<bool>> answer = trial.poll(clock.now(), deadline);
            if (!answer) continue;
            answers[trial.source] = std::move(*answer);
            trial.reader.reset();
        }
        std::erase_if(trials, [](const ResumeTrial& trial) { return !trial.reader; });
    }
}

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

void addFinishedFiles(const StreamSchema& schema, const SavedPartition& saved,
                      std::size_t partitions, FinishedFiles& files)
{
    const Result<SourceCursor> own = positionInShare(saved.position(), partitions);
    if (!own.ok()) return;
    const auto positions = positionsBySource(schema, own->position);
    for (std::size_t i = 0; positions.ok() && i < positions->size(); ++i) {
        const Bytes& cursor = (*positions)[i].cursor;
        if (cursor.empty() || !SourceFiles::of(sourceText(schema, i))) continue;
        FileLedger ledger(saved.disk(), saved.data(), i);
        if (!ledger.load(cursor).ok()) continue;
        for (const auto& [number, mark] : ledger.marks()) {
            // A file may be marked as finished only after its last batch.
            const bool isAtEnd =
                mark.byte == mark.file.size && uncompressedPath(mark.file.path) == mark.file.path;
            if (mark.skipped || (!mark.unmerged && (mark.finished || isAtEnd)))
                files[i].push_back(mark.file);
        }
    }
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
    std::vector<const SourcePosition*> starts(source);
    starts.push_back(&start);
    return canResumeAll(starts, schema, doors, timeout).back();
}

std::vector<Result<bool>> canResumeAll(const std::vector<const SourcePosition*>& starts,
                                       const StreamSchema& schema, const SourceDoors& doors,
                                       Nanos timeout)
{
    constexpr std::size_t kReadersMax = 16;  // each has connections and buffers of its own
    std::vector<Result<bool>> answers(starts.size(), true);
    std::vector<ResumeTrial> trials;
    for (std::size_t i = 0; i < starts.size(); ++i) {
        if (starts[i] == nullptr) continue;
        SourceHelp help;
        if (!schema.sources.empty()) help.only = i;
        auto reader = doors.openBroker({schema, *starts[i], 0, false, help});
        if (reader.ok())
            trials.push_back({i, std::move(*reader)});
        else
            answers[i] = reader.error();
        if (trials.size() == kReadersMax) finishTrials(std::exchange(trials, {}), timeout, answers);
    }
    finishTrials(std::move(trials), timeout, answers);
    return answers;
}

std::string findLostInput(const StreamSchema& schema, const std::vector<std::string>& uris,
                          const std::vector<SourcePosition>& logged)
{
    constexpr Nanos kSourceAnswersWithin = 10s;
    const auto positions = jointPositions(schema, logged);
    SourceDoors doors;
    connectPreviewSources(doors, uris);
    std::vector<const SourcePosition*> starts;
    for (std::size_t i = 0; positions.ok() && i < std::min(uris.size(), positions->size()); ++i) {
        const SourcePosition& position = (*positions)[i];
        if (hasFileChanged(schema, i, position))
            return "source " + sourceText(schema, i)
                   + " differs from the file that the job has read";
        starts.push_back(isBrokerUri(uris[i]) && position.nextOffset > 0 ? &position : nullptr);
    }
    const auto answers = canResumeAll(starts, schema, doors, kSourceAnswersWithin);
    for (std::size_t i = 0; i < answers.size(); ++i) {
        const std::string name = "source " + sourceText(schema, i);
        const Result<bool>& resumes = answers[i];
        if (!resumes.ok())
            return name + " cannot resume: " + resumes.error().withoutAdvice().message;
        if (!*resumes) return name + " has deleted input from after the saved state";
    }
    return {};
}

}  // namespace foreshard
