#include "engine/connectors/source/shares/share.h"

#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/files/file_names.h"
#include "engine/connectors/source/shares/partitioning.h"

namespace foreshard {
namespace {

class EmptyShare final : public Source {
public:
    explicit EmptyShare(const SourceRequest& request)
        : files_(request.help.doors->files), position_(request.resumeAt), ends_(request.finishAtEnd)
    {
        for (std::size_t i = 0; i == 0 || i < request.schema.sources.size(); ++i)
            if (request.help.only.value_or(i) == i) uris_.push_back(sourceText(request.schema, i));
    }

    bool isEmpty() const
    {
        return std::ranges::none_of(uris_,
                                    [this](auto& uri) { return isDivisible(uri, files_.get()); });
    }
    Result<Batch> read(std::size_t /*bytesMax*/, Instant now) override
    {
        Batch batch;
        batch.after = position_;
        batch.end = ends_;
        batch.times = {{.inputs = InputTime::Inputs::kAbsent}};
        if (now < nextCheck_) return batch;
        nextCheck_ = now + 1s;
        if (isEmpty()) return batch;
        return Error{
            Errc::kUnavailable,
            "the folder did not exist at the start: the partition reads it after a restart"};
    }
    std::string describe() const override { return uris_.front(); }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    std::vector<std::string> uris_;
    std::shared_ptr<FileTree> files_;
    SourcePosition position_;
    bool ends_;
    Instant nextCheck_;
};

}  // namespace

Status checkDivisible(const StreamSchema& schema)
{
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        FS_TRY_STATUS(partitioningOf(sourceText(schema, i)));
        FS_TRY(const SourceUri uri, parseSourceUri(sourceText(schema, i)));
        if (uri.path == "-")
            return Error{Errc::kUnsupported,
                         "standard input cannot be read: partitions move between machines: use "
                         "Kafka, JetStream or files on a shared file system"};
    }
    return {};
}

bool isDivisible(const std::string& uri, FileTree* files)
{
    const Result<SourceUri> parsed = parseSourceUri(uri);
    if (!parsed.ok()) return false;
    if (parsed->kind == SourceKind::kPushed) return true;
    if (parsed->kind != SourceKind::kFile) return parsed->connector->broker.has_value();
    return files != nullptr && parsed->format != RecordFormatKind::kJson
           && namesManyFiles(*files, *parsed);
}

std::unique_ptr<Source> openEmptyShare(const SourceRequest& request)
{
    if (request.help.doors == nullptr || request.help.doors->partition.owns(0)) return nullptr;
    auto source = std::make_unique<EmptyShare>(request);
    return source->isEmpty() ? std::move(source) : nullptr;
}

}  // namespace foreshard
