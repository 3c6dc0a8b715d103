#include "engine/job/directory/input_marks.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/model/job/event_time.h"
#include "engine/connectors/drivers/source_files.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/files/file_names.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <set>
#include <sstream>

namespace foreshard {
namespace {

// Every commit writes all marks, so older files are only counted.
constexpr std::size_t kRecordedFilesMax = 32;

struct MarkedInput {
    std::size_t source = 0;
    SourceFiles files;

    std::string markName(std::string_view part) const
    {
        return std::format("input.{}.{}", source, part);
    }
};

struct RecordedFile {
    std::int64_t modifiedNs = 0;
    std::uint32_t pathCrc = 0;
    std::uint64_t bytes = 0;
    std::uint32_t checksum = 0;

    friend auto operator<=>(const RecordedFile&, const RecordedFile&) = default;
};

std::vector<MarkedInput> markedInputsOf(const StreamSchema& schema)
{
    std::vector<MarkedInput> all;
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i)
        if (auto files = SourceFiles::of(sourceText(schema, i)))
            all.push_back({i, std::move(*files)});
    return all;
}

std::vector<RecordedFile> recordedFilesOf(const MarkedInput& input, const ProgressMarks& marks)
{
    const std::string prefix = input.markName("file.");
    std::vector<RecordedFile> files;
    for (const auto& [name, value] : marks) {
        if (!name.starts_with(prefix)) continue;
        RecordedFile file{static_cast<std::int64_t>(value)};
        char point = 0;
        std::istringstream numbers(name.substr(prefix.size()));
        if (numbers >> file.pathCrc >> point >> file.bytes >> point >> file.checksum)
            files.push_back(file);
    }
    return files;
}

// A file that has disappeared stays recorded until newer ones displace it.
void recordNewestFiles(const MarkedInput& input, const std::vector<FileFacts>& newestFirst,
                       ProgressMarks& marks)
{
    std::vector<RecordedFile> recorded = recordedFilesOf(input, marks);
    for (const FileFacts& file : newestFirst | std::views::take(kRecordedFilesMax)) {
        const std::uint32_t pathCrc = crc32c(file.path);
        const auto known = std::ranges::find(recorded, pathCrc, &RecordedFile::pathCrc);
        const bool isKnown = known != recorded.end();
        if (isKnown && known->modifiedNs == file.modifiedNs && known->bytes == file.size) continue;
        const auto checksum = input.files.checksumBefore(file, file.size);
        if (!checksum) continue;
        if (isKnown) recorded.erase(known);
        recorded.push_back({file.modifiedNs, pathCrc, file.size, *checksum});
    }
    std::ranges::sort(recorded, std::greater());
    const std::string prefix = input.markName("file.");
    std::erase_if(marks, [&prefix](const auto& mark) { return mark.first.starts_with(prefix); });
    for (const RecordedFile& file : recorded | std::views::take(kRecordedFilesMax))
        marks[std::format("{}{}.{}.{}", prefix, file.pathCrc, file.bytes, file.checksum)] =
            static_cast<std::uint64_t>(file.modifiedNs);
}

// The former marks stay while the source cannot be listed. Returns the number of files.
std::size_t recordInputFiles(MarkedInput& input, ProgressMarks& marks)
{
    if (input.files.wasJustListed()) return 0;
    Result<std::vector<FileFacts>> files = input.files.list();
    if (!files.ok()) return 0;
    std::ranges::stable_sort(*files, std::greater(), &FileFacts::modifiedNs);
    recordNewestFiles(input, *files, marks);
    if (files->size() <= kRecordedFilesMax) {
        for (const char* part : {"count", "oldest", "newest"})
            marks.erase(input.markName(part));
        return files->size();
    }
    marks[input.markName("count")] = files->size();
    marks[input.markName("oldest")] = static_cast<std::uint64_t>(files->back().modifiedNs);
    marks[input.markName("newest")] = static_cast<std::uint64_t>(files->front().modifiedNs);
    return files->size();
}

// The file may since have been renamed or compressed, which keeps its time, or have grown.
bool coversRecordedFile(const FileFacts& read, const RecordedFile& file)
{
    if (read.modifiedNs != file.modifiedNs)
        return read.modifiedNs > file.modifiedNs && crc32c(read.path) == file.pathCrc;
    // Parquet files, which have no device here, may share both their time and their size in S3.
    if (read.id.device == 0) return read.size == file.bytes && crc32c(read.path) == file.pathCrc;
    return read.size == file.bytes || uncompressedPath(read.path) != read.path;
}

std::string findMissingNewestFile(const MarkedInput& input, const ProgressMarks& marks,
                                  const std::vector<FileFacts>& present,
                                  const std::vector<FileFacts>& finished)
{
    for (const RecordedFile& file : recordedFilesOf(input, marks)) {
        const auto coversIt = [&](const FileFacts& one) { return coversRecordedFile(one, file); };
        const auto hasIt = [&](const FileFacts& one) {
            return input.files.checksumBefore(one, file.bytes) == file.checksum;
        };
        if (std::ranges::none_of(finished, coversIt) && std::ranges::none_of(present, hasIt))
            return std::format("a file with {} bytes from {} was shortened, changed or deleted",
                               file.bytes, isoMoment(file.modifiedNs / 1'000'000));
    }
    return {};
}

// Files that were created after the commit do not make up for a lost one.
std::string findMissingOlderFile(const MarkedInput& input, const ProgressMarks& marks,
                                 const std::vector<FileFacts>& present,
                                 const std::vector<FileFacts>& finished)
{
    const auto markOf = [&](const char* part) {
        const auto mark = marks.find(input.markName(part));
        return mark == marks.end() ? 0 : static_cast<std::int64_t>(mark->second);
    };
    const std::int64_t oldest = markOf("oldest");
    const std::int64_t newest = markOf("newest");
    std::set<std::string> paths;
    for (const FileFacts& file : finished)
        if (file.modifiedNs >= oldest) paths.insert(file.path);
    for (const FileFacts& file : present) {
        const bool hasGrown = file.id.bornNs != 0 && file.id.bornNs <= newest;
        if (file.modifiedNs >= oldest && (file.modifiedNs <= newest || hasGrown))
            paths.insert(file.path);
    }
    const std::int64_t count = markOf("count");
    if (std::ssize(paths) >= count) return {};
    return std::format("{} of its {} files were deleted, or have a later time",
                       count - std::ssize(paths), count);
}

}  // namespace

std::function<void(ProgressMarks&)> inputRecorderOf(const StreamSchema& schema)
{
    std::vector<MarkedInput> inputs = markedInputsOf(schema);
    if (inputs.empty()) return {};
    // Listing a large folder must not slow the commits down. Its marks then lag a little.
    static constexpr std::size_t kFilesPerCommit = 1024;
    return [inputs = std::move(inputs), listed = std::size_t{0}](ProgressMarks& marks) mutable {
        listed -= std::min(listed, kFilesPerCommit);
        if (listed > 0) return;
        for (MarkedInput& input : inputs)
            listed += recordInputFiles(input, marks);
    };
}

std::string findShortenedInput(const StreamSchema& schema, const ProgressMarks& marks,
                               const FinishedFiles& finished)
{
    const std::vector<FileFacts> none;
    for (MarkedInput& input : markedInputsOf(schema)) {
        if (recordedFilesOf(input, marks).empty()) continue;
        const std::string name = "source " + sourceText(schema, input.source);
        const Result<std::vector<FileFacts>> present = input.files.list(true);
        if (!present.ok())
            return name + " cannot be listed: " + present.error().withoutAdvice().message;
        const auto& read = finished.contains(input.source) ? finished.at(input.source) : none;
        std::string lost = findMissingNewestFile(input, marks, *present, read);
        if (lost.empty()) lost = findMissingOlderFile(input, marks, *present, read);
        if (!lost.empty())
            return std::format("{} lacks input that the sink reflects: {}", name, lost);
    }
    return {};
}

}  // namespace foreshard
