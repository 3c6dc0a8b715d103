#include "engine/job/directory/format_detection.h"

#include "engine/common/env/real/posix_file_tree.h"
#include "engine/common/model/job.h"
#include "engine/common/model/job_rules.h"
#include "engine/common/model/job_traits.h"
#include "engine/connectors/format/dialect.h"
#include "engine/connectors/format/form_detection.h"
#include "engine/connectors/source/file_names.h"
#include "engine/connectors/source/text_input.h"
#include "engine/job/directory/unused_directory.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kSampleBytes = 128U << 10U;

Result<DetectedForms> sampleSource(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    FS_TRY(const SourceUri uri, parseSourceUri(own.source));
    if (uri.kind != SourceKind::kFile || uri.format == RecordFormatKind::kLines || uri.path == "-")
        return DetectedForms{};
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    FS_TRY(const Bytes text, sampleOfFiles(uri.path, dialect.encoding, kSampleBytes));
    if (text.empty()) return DetectedForms{};
    return detectForms(schema, source, text, text.size() < kSampleBytes);
}

}  // namespace

std::vector<std::string> detectSourceFormats(Disk& disk, const std::string& data,
                                             StreamSchema& schema)
{
    std::vector<std::string> messages;
    if (traitsOf(schema).declaresTables) return messages;
    if (disk.readWhole(DataDirectory(data).schema()).ok() && !holdsNothing(disk, data))
        return messages;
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

Result<Bytes> sampleOfFiles(const std::string& path, const std::string& encoding, std::size_t bytes)
{
    const auto tree = makePosixFileTree();
    const FilePattern pattern = FilePattern::of(*tree, path);
    FS_TRY(FileTree::Listing listing, tree->list(pattern.folders));
    std::erase_if(listing.files, [&](const FileFacts& one) { return !pattern.matches(one.path); });
    if (listing.files.empty()) return Bytes();
    FS_TRY(auto file, tree->open(std::ranges::max(listing.files, {}, &FileFacts::size)));
    TextInput input(std::move(file), {encoding}, true);
    return readExactly(input, 0, bytes);
}

}  // namespace foreshard
