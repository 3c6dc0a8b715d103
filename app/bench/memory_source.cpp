#include "app/bench/memory_source.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/rows/record_gather.h"

#include <array>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kBatchBytes = 1U << 20U;

class MemorySource final : public Source {
public:
    MemorySource(std::shared_ptr<const ParsedFile> file, std::uint64_t passes)
        : file_(std::move(file)), passes_(passes)
    {
    }

    Result<Batch> read(std::size_t, Instant now) override
    {
        Batch batch;
        batch.due = {now, Nanos{0}};
        batch.after = after_;
        batch.end = pass_ == passes_;
        if (batch.end) return batch;
        const ParsedBatch& parsed = file_->batches()[next_].parsed;
        const std::size_t first = pass_ > 0 && next_ == 0 ? 1 : 0;  // the header comes once
        batch.parsed.records.renumber(after_.nextOffset);
        batch.parsed.records.raw.assign(parsed.records.raw.begin() + std::ptrdiff_t(first),
                                        parsed.records.raw.end());
        batch.parsed.lines.assign(parsed.lines.begin() + std::ptrdiff_t(first), parsed.lines.end());
        batch.parsed.deferred.emplace_back([&from = parsed.records, first](ParsedBatch& out) {
            std::vector<PickedRow> picks;
            picks.reserve(from.size());
            for (std::size_t row = first; row < from.size(); ++row)
                picks.push_back({0, static_cast<std::uint32_t>(row)});
            gatherFields(std::array{&from}, picks, out.records);
        });
        for (const BytesView raw : batch.parsed.records.raw)
            after_.byte += raw.size();
        after_.nextOffset += batch.parsed.records.size();
        after_.line += batch.parsed.records.size();
        batch.after = after_;
        if (++next_ == file_->batches().size()) {
            next_ = 0;
            ++pass_;
        }
        return batch;
    }
    std::string describe() const override { return "records in memory"; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    std::shared_ptr<const ParsedFile> file_;
    std::uint64_t passes_;
    std::uint64_t pass_ = 0;
    std::size_t next_ = 0;
    SourcePosition after_;
};

}  // namespace

Result<std::shared_ptr<const ParsedFile>> ParsedFile::read(const std::string& csvPath)
{
    StreamSchema schema;
    schema.source = "csv:" + csvPath;
    schema.keyField = "key";
    schema.valueField = "value";
    schema.recordBytesMax = 1U << 20U;
    PosixDisk disk;
    FS_TRY(const std::unique_ptr<Source> source, openSource(schema, disk, {}, 0, nullptr, true));
    const auto file = std::make_shared<ParsedFile>();
    for (bool end = false; !end;) {
        FS_TRY(Source::Batch batch, source->read(kBatchBytes, {}));
        end = batch.end;
        if (!batch.parsed.records.empty()) file->batches_.push_back(std::move(batch));
    }
    return std::shared_ptr<const ParsedFile>(file);
}

std::unique_ptr<Source> memorySource(std::shared_ptr<const ParsedFile> file, std::uint64_t passes)
{
    return std::make_unique<MemorySource>(std::move(file), passes);
}

}  // namespace foreshard
