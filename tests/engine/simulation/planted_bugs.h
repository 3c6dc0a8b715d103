#pragma once
// Doors that break a promise on purpose, so that the checkers can show they would notice.
#include "engine/common/env/forwarding_disk.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"

#include <memory>
#include <string>
#include <utility>

namespace foreshard::sim {

// Says that appended bytes are durable without making them so.
class UnsyncedFile final : public File {
public:
    explicit UnsyncedFile(std::unique_ptr<File> file) : file_(std::move(file)) {}
    const std::string& path() const override { return file_->path(); }
    std::uint64_t size() const override { return file_->size(); }
    Result<Bytes> read(std::uint64_t position, std::size_t length) const override
    {
        return file_->read(position, length);
    }
    void append(Bytes data, bool, Strand& strand, Done done) override
    {
        file_->append(std::move(data), false, strand, std::move(done));
    }
    Status truncate(std::uint64_t size) override { return file_->truncate(size); }

private:
    std::unique_ptr<File> file_;
};

class UnsyncedDisk final : public ForwardingDisk {
public:
    explicit UnsyncedDisk(Disk& disk) : ForwardingDisk(disk) {}
    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override
    {
        FS_TRY(std::unique_ptr<File> file, inner().open(path, mode));
        return std::unique_ptr<File>(std::make_unique<UnsyncedFile>(std::move(file)));
    }
};

// Hands every message to `change` before it goes out.
class ChangingNetwork final : public Network {
public:
    using Change = Bytes (*)(Bytes message);

    ChangingNetwork(Network& network, Change change) : network_(network), change_(change) {}
    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return network_.open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { network_.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        network_.send(from, to, change_(std::move(message)));
    }

private:
    Network& network_;
    Change change_;
};

// Every seventh frame carries its records twice, as if the operator ran twice over them.
inline Bytes doubleSomeFrames(Bytes message)
{
    Result<Frame> frame = decodeFrame(message);
    if (!frame.ok() || frame->header.n % 7 != 0) return message;
    frame->records += Bytes(frame->records);
    return encodeFrame(*frame);
}

// Checkpoints say they hold one frame more than they do.
inline Bytes overstateCheckpoints(Bytes message)
{
    const auto head = peekEnvelope(message);
    if (!head.ok() || head->type != static_cast<std::uint16_t>(WireType::kCheckpointDone))
        return message;
    const Result<Message> decoded = decode(message);
    CheckpointDone done = std::get<CheckpointDone>(*decoded);
    ++done.info.n;
    return encode(done);
}

// Control speaks of no truncation fence, as one does that forgets them when it is replaced.
inline Bytes forgetFences(Bytes message)
{
    const auto head = peekEnvelope(message);
    if (!head.ok() || head->type != static_cast<std::uint16_t>(WireType::kTruncate)) return message;
    const Result<Message> decoded = decode(message);
    Truncate truncate = std::get<Truncate>(*decoded);
    truncate.fence = 0;
    return encode(truncate);
}

// A node that came back goes on under the number of its first life, so nobody gives its shards a
// new epoch.
inline Bytes hideIncarnations(Bytes message)
{
    const auto head = peekEnvelope(message);
    if (!head.ok()) return message;
    const bool report = head->type == static_cast<std::uint16_t>(WireType::kNodeReport);
    const bool subscribe = head->type == static_cast<std::uint16_t>(WireType::kSubscribe);
    const bool assign = head->type == static_cast<std::uint16_t>(WireType::kAssign);
    if (!report && !subscribe && !assign) return message;
    Result<Message> decoded = decode(message);
    if (auto* node = std::get_if<NodeReport>(&*decoded)) node->incarnation = 1;
    if (auto* asked = std::get_if<Subscribe>(&*decoded)) asked->incarnation = 1;
    if (auto* given = std::get_if<Assign>(&*decoded)) given->incarnation = 0;
    return encode(*decoded);
}

}  // namespace foreshard::sim
