#pragma once
// FileTarget is a SinkFile as the target of a sink, and decides when it is rotated: between two
// rounds, once all before is durable. Lives on the sink's strand.
#include "engine/common/env/workers.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/connectors/sink/sink_target.h"

#include <deque>
#include <memory>
#include <optional>

namespace foreshard {

struct Rotation {
    std::uint64_t bytes = 0;  // a file is closed after the round that reaches so many; 0: never
    std::int64_t ageMs = 0;   // or so long after its first row
    // Gets the number of each file that is closed and hidden, also of those that a start finds.
    std::function<void(std::uint64_t)> publish = {};

    bool on() const { return bytes > 0 || ageMs > 0; }
};

struct FormatOptions {
    // Called for the first large batch. Empty, or null: the sink's strand formats all rows.
    std::function<std::unique_ptr<Workers>()> makeWorkers = {};
};

class FileTarget final : public SinkTarget {
public:
    // Errors: those of SinkFile::open(); kInvalid when a file has the name of a later closed one.
    static Result<std::unique_ptr<SinkTarget>> open(Env& env, SinkFile::Options options,
                                                    Rotation rotation, Events events,
                                                    FormatOptions formatting = {});
    // Saves the file's progress: the next start then has less of the file to read.
    ~FileTarget() override;

    const std::string& name() const override { return file_->path(); }
    void describe(const StreamDescription&) override {}
    bool isOpen() const override { return true; }
    bool whole() const override { return file_->whole() && !rotating_; }
    SinkStatus status() const override;
    std::string relief() const override { return "disk space is available again for " + name(); }
    const std::string& columns() const override { return file_->columns(); }
    Status bind(std::uint64_t stream, const std::string& columns) override
    {
        return file_->bind(stream, columns);
    }
    FrameNo has(ShardId shard) const override;
    FrameNo durable(ShardId shard) const override { return file_->durable(shard); }
    bool admits(ShardId shard, Epoch epoch) override { return file_->admits(shard, epoch); }
    void append(const OutputBatch& batch) override;
    void endRound() override;
    std::uint64_t bytesUnderWay() const override
    {
        return file_->bytesUnderWay(true) + heldBytes_;
    }
    Status stillThere() override { return file_->stillThere(); }
    Status tick() override;

private:
    struct Held {
        OutputBatch head;           // without its rows
        std::size_t bytes = 0;      // packed
        std::optional<Bytes> text = {};  // nothing: a worker is formatting it
        bool endsRound = false;
    };

    FileTarget(Env& env, Rotation rotation) : env_(env), rotation_(std::move(rotation)) {}
    Status findClosed();
    bool isForWorkers(const OutputBatch& batch);
    void formatInWorker(const OutputBatch& batch, Held& held);
    bool isDue();
    bool writeRound();
    void goOn();

    Env& env_;
    std::unique_ptr<SinkFile> file_;
    Rotation rotation_;      // goes first: whatever publishes works under the lock of the file
    std::deque<Held> held_;  // being formatted, or for the next file
    std::uint64_t heldBytes_ = 0;
    ShardFrames taken_;
    FormatOptions formatting_;
    std::function<void(const Error&)> onFailure_;
    bool rotating_ = false;
    Lifetime lifetime_;
    std::unique_ptr<Workers> workers_;
};

}  // namespace foreshard
