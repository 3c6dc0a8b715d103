#include "engine/job/directory/format_detection.h"

#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/form_detection.h"
#include "engine/connectors/source/table_formats.h"
#include "engine/connectors/source/text_input.h"
#include "engine/job/directory/unused_directory.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kSampleBytes = 128U << 10U;

constexpr std::size_t kPieceBytes = 64U << 10U;

Result<std::vector<FileFacts>> filesOfPattern(FileTree& tree, const std::string& path)
{
    const FilePattern pattern = FilePattern::of(tree, path);
    FS_TRY(FileTree::Listing listing, tree.list(pattern.folders));
    FS_TRY_STATUS(checkPlainFolders(pattern, listing, tree));
    std::erase_if(listing.files, [&](const FileFacts& one) { return !pattern.matches(one.path); });
    return std::move(listing.files);
}

// The start of the largest file that `path` matches, decoded. Empty if there is no such file.
Result<Bytes> sampleOfFiles(const std::string& path, const std::string& encoding, std::size_t bytes)
{
    const auto tree = makePosixFileTree();
    FS_TRY(const std::vector<FileFacts> files, filesOfPattern(*tree, path));
    if (files.empty()) return Bytes();
    FS_TRY(auto file, tree->open(std::ranges::max(files, {}, &FileFacts::size)));
    TextInput input(std::move(file), {encoding}, true);
    return readExactly(input, 0, bytes);
}

// Only a plain file can be read from the middle. Its last piece ends with the file.
Status addPieces(TextInput& input, std::size_t bytes, bool onlyStart,
                 std::vector<sql::TextPiece>& pieces)
{
    FS_TRY(Bytes text, readExactly(input, 0, kPieceBytes));
    const bool spreads = !onlyStart && input.isPlain() && input.size() > bytes;
    const std::size_t count = spreads ? bytes / kPieceBytes + 1 : 1;
    const std::size_t length = spreads ? kPieceBytes : bytes;
    for (std::size_t i = 0; i < count; ++i) {
        FS_TRY(text,
               readExactly(input, i == 0 ? 0 : (input.size() - length) * i / (count - 1), length));
        if (text.size() == length && (i == 0 || i + 1 < count) && !onlyStart)
            text.resize(text.rfind('\n') + 1);
        if (i > 0) text.erase(0, std::min(text.find('\n'), text.size()) + 1);
        pieces.push_back({std::move(text), i == 0});
    }
    return {};
}

Result<DetectedForms> sampleSource(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    FS_TRY(const SourceUri uri, parseSourceUri(own.source));
    if (uri.kind != SourceKind::kFile || uri.format == RecordFormatKind::kLines || uri.path == "-"
        || uri.isColumnar())
        return DetectedForms{};
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    FS_TRY(const Bytes text, sampleOfFiles(uri.path, dialect.encoding, kSampleBytes));
    if (text.empty()) return DetectedForms{};
    return detectForms(schema, source, text, text.size() < kSampleBytes);
}

}  // namespace

bool startsNewJob(Disk& disk, const std::string& data)
{
    return !disk.readWhole(DataDirectory(data).schema()).ok() || holdsNothing(disk, data);
}

std::vector<std::string> detectSourceFormats(Disk& disk, const std::string& data,
                                             StreamSchema& schema)
{
    std::vector<std::string> messages;
    if (traitsOf(schema).declaresTables || !startsNewJob(disk, data)) return messages;
    const bool several = !schema.sources.empty();
    for (std::size_t i = 0; i < std::max<std::size_t>(1, schema.sources.size()); ++i) {
        const Result<DetectedForms> found = sampleSource(schema, i);
        if (!found.ok()) continue;
        for (const std::string& word : found->words)
            (several ? schema.sources[i].options : schema.dialect)
                .push_back(std::string(kDetectedPrefix) + word);
        const std::string where = (several ? schema.sources[i].uri : schema.source) + ": ";
        std::string findings;
        for (const std::string& finding : found->findings)
            findings.append(findings.empty() ? "detected " : "; ").append(finding);
        if (!findings.empty()) messages.push_back(where + findings);
        for (const std::string& doubt : found->doubts)
            messages.push_back(where + doubt);
    }
    return messages;
}

Status checkSampledNumbers(const StreamSchema& schema)
{
    for (std::size_t i = 0; i < std::max<std::size_t>(1, schema.sources.size()); ++i) {
        const Result<DetectedForms> found = sampleSource(schema, i);
        if (found.ok() && found->refusal)
            return Error{Errc::kInvalid, found->doubts[*found->refusal]}.during(
                schema.sources.empty() ? schema.source : schema.sources[i].uri);
    }
    return {};
}

std::uint64_t bytesOfFiles(const std::string& path)
{
    const Result<std::vector<FileFacts>> files = filesOfPattern(*makePosixFileTree(), path);
    if (!files.ok()) return 0;
    std::uint64_t bytes = 0;
    for (const FileFacts& file : *files)
        bytes += file.size;
    return bytes;
}

Result<std::vector<sql::TextPiece>> piecesOfFiles(const std::string& path,
                                                  const std::string& encoding, std::size_t bytes,
                                                  bool onlyStarts)
{
    constexpr std::size_t kFilesMax = 64;
    const auto tree = makePosixFileTree();
    FS_TRY(std::vector<FileFacts> files, filesOfPattern(*tree, path));
    std::ranges::sort(files, {}, &FileFacts::path);
    const std::size_t count = std::min(files.size(), kFilesMax);
    std::vector<FileFacts> chosen;
    std::uint64_t total = 1;
    for (std::size_t i = 0; i < count; ++i)
        total +=
            chosen.emplace_back(files[count == 1 ? 0 : i * (files.size() - 1) / (count - 1)]).size;
    std::vector<sql::TextPiece> pieces;
    for (const FileFacts& file : chosen) {
        FS_TRY(auto opened, tree->open(file));
        TextInput input(std::move(opened), {encoding}, true);
        const auto share =
            static_cast<std::size_t>(static_cast<double>(bytes) * static_cast<double>(file.size + 1)
                                     / static_cast<double>(total));
        FS_TRY_STATUS(addPieces(input, std::max(share, kPieceBytes), onlyStarts, pieces));
    }
    return pieces;
}

}  // namespace foreshard
