#include "engine/job/directory/input_marks.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/env/real/files/posix_input.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/text_input.h"

#include <algorithm>
#include <filesystem>
#include <glob.h>
#include <span>

namespace foreshard {
namespace {

namespace fs = std::filesystem;

struct InputPath {
    std::size_t source = 0;
    std::string path;
    bool isColumnar = false;

    std::string markName(const char* part) const
    {
        return "input." + std::to_string(source) + '.' + part;
    }
};

std::vector<InputPath> inputPathsOf(const StreamSchema& schema)
{
    std::vector<InputPath> all;
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        const Result<SourceUri> uri = parseSourceUri(sourceText(schema, i));
        if (uri.ok() && uri->kind == SourceKind::kFile && uri->path != "-"
            && !uri->path.starts_with("s3://"))
            all.push_back({i, uri->path, uri->isColumnar()});
    }
    return all;
}

// `suffix` extends the pattern of a file. Hidden files and markers such as _SUCCESS are no input.
std::vector<fs::path> filesOfInput(const InputPath& input, const std::string& suffix = {})
{
    std::error_code error;
    std::vector<fs::path> places{input.path};
    if (!suffix.empty() || !fs::exists(input.path, error)) {
        glob_t found{};
        const std::unique_ptr<glob_t, void (*)(glob_t*)> owner(&found, ::globfree);
        // NOLINTNEXTLINE(concurrency-mt-unsafe): it is safe without GLOB_TILDE.
        if (::glob((input.path + suffix).c_str(), GLOB_NOSORT, nullptr, &found) == 0)
            places.append_range(std::span(found.gl_pathv, found.gl_pathc));
    }
    std::vector<fs::path> files;
    for (const fs::path& place : places) {
        if (fs::is_regular_file(place, error)) files.push_back(place);
        if (!fs::is_directory(place, error)) continue;
        for (fs::recursive_directory_iterator entry(place, error);
             !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
            const char first = entry->path().filename().native().front();
            const bool isHidden = first == '.' || (input.isColumnar && first == '_');
            if (isHidden || !input.isColumnar) entry.disable_recursion_pending();
            if (std::error_code unknown; !isHidden && entry->is_regular_file(unknown))
                files.push_back(entry->path());
        }
    }
    return files;
}

// Of the 4 KiB before `end`. Nothing: the file is shorter, or cannot be read.
std::optional<std::uint32_t> checksumBefore(const fs::path& path, std::uint64_t end)
{
    const std::uint64_t length = std::min<std::uint64_t>(end, 4096);
    const auto file = openPosixInput(path.string());
    const Result<Bytes> tail = file.ok() ? readExactly(**file, end - length, length) : file.error();
    if (!tail.ok() || tail->size() < length) return std::nullopt;
    return crc32c(*tail);
}

// The former marks stay while the source has no file with content. Returns the number of files.
std::size_t noteNewestFile(const InputPath& input, ProgressMarks& marks)
{
    fs::path newest;
    std::pair<fs::file_time_type, std::uint64_t> timeAndSize{fs::file_time_type::min(), 0};
    const std::vector<fs::path> files = filesOfInput(input);
    for (const fs::path& path : files) {
        std::error_code error;
        const std::uint64_t size = fs::file_size(path, error);
        if (error || size == 0) continue;
        const std::pair found{fs::last_write_time(path, error), size};
        if (found <= timeAndSize) continue;
        timeAndSize = found;
        newest = path;
    }
    const std::uint64_t size = timeAndSize.second;
    if (const auto crc = size > 0 ? checksumBefore(newest, size) : std::nullopt) {
        marks[input.markName("bytes")] = size;
        marks[input.markName("crc")] = *crc;
    }
    return files.size();
}

}  // namespace

std::function<void(ProgressMarks&)> inputRecorderOf(const StreamSchema& schema)
{
    std::vector<InputPath> inputs = inputPathsOf(schema);
    if (inputs.empty()) return {};
    // Listing a large folder must not slow the commits down. Its marks then lag a little.
    static constexpr std::size_t kFilesPerCommit = 1024;
    return [inputs = std::move(inputs), listed = std::size_t{0}](ProgressMarks& marks) mutable {
        listed -= std::min(listed, kFilesPerCommit);
        if (listed > 0) return;
        for (const InputPath& input : inputs)
            listed += noteNewestFile(input, marks);
    };
}

std::string findShortenedInput(const StreamSchema& schema, const ProgressMarks& marks)
{
    for (const InputPath& input : inputPathsOf(schema)) {
        const auto bytes = marks.find(input.markName("bytes"));
        const auto crc = marks.find(input.markName("crc"));
        if (bytes == marks.end() || crc == marks.end()) continue;
        const auto hasIt = [&](const fs::path& path) {
            return checksumBefore(path, bytes->second) == crc->second;
        };
        // The file may have been rotated since.
        if (std::ranges::none_of(filesOfInput(input, "*"), hasIt))
            return "source " + sourceText(schema, input.source)
                   + " lacks input that the sink reflects: its newest file had "
                   + std::to_string(bytes->second)
                   + " bytes, and was shortened, changed or deleted";
    }
    return {};
}

}  // namespace foreshard
