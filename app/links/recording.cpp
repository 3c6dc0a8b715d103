#include "app/links/recording.h"

#include "app/links/sound_times.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/status/snapshot_change.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "ui/bridge/past_picture.h"

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <set>
#include <utility>

namespace foreshard {
namespace {

constexpr WallMillis kStepMs = 1000;
constexpr std::size_t kShardPicturesMax = 1'000'000;  // of about 200 bytes each

bool isRecording(BytesView bytes)
{
    const Result<EnvelopeView> first = openEnvelope(bytes);
    return first.ok() && first->type == static_cast<std::uint16_t>(WireType::kClusterSnapshot);
}

// At most one sample a second, and one moment within each outage.
std::set<WallMillis> recordedMoments(const ui::SnapshotHistory& history,
                                     const ClusterSnapshot& newest)
{
    std::vector<WallMillis> seconds;
    for (const ClusterSample& sample : history.cluster()) {
        const bool next = seconds.empty() || sample.wallMs / kStepMs != seconds.back() / kStepMs;
        if (next && sample.wallMs < newest.wallMs) seconds.push_back(sample.wallMs);
    }
    std::set<WallMillis> moments;
    const std::size_t apart = seconds.size() * newest.shards.size() / kShardPicturesMax + 1;
    for (std::size_t i = 0; i < seconds.size(); i += apart)
        moments.insert(seconds[i]);
    for (const Outage& outage : history.outages())
        if (outage.toMs < newest.wallMs)
            moments.insert({outage.fromMs, outage.fromMs + 1, outage.toMs});
    return moments;
}

}  // namespace

std::vector<SnapshotPointer> picturesOf(const ui::SnapshotHistory& history,
                                        const ClusterSnapshot& newest)
{
    std::vector<SnapshotPointer> pictures;
    std::uint64_t seq = 0;
    for (const WallMillis at : recordedMoments(history, newest)) {
        const SnapshotPointer then = ui::pictureAt(history, newest, at);
        if (!then) continue;
        ClusterSnapshot picture = *then;
        picture.seq = ++seq;
        pictures.push_back(std::make_shared<const ClusterSnapshot>(std::move(picture)));
    }
    ClusterSnapshot last = newest;
    last.seq = ++seq;
    pictures.push_back(std::make_shared<const ClusterSnapshot>(std::move(last)));
    return pictures;
}

Status writeRecording(const std::string& path, const std::vector<SnapshotPointer>& pictures)
{
    const std::string unfinished = path + ".part";
    std::ofstream out(unfinished, std::ios::binary);
    const ClusterSnapshot* before = nullptr;
    for (const SnapshotPointer& picture : pictures) {
        const Bytes envelope =
            encode(before == nullptr ? Message(*picture) : Message(changeOf(*before, *picture)));
        out.write(envelope.data(), static_cast<std::streamsize>(envelope.size()));
        before = picture.get();
    }
    out.close();
    if (out && std::rename(unfinished.c_str(), path.c_str()) == 0) return {};
    std::remove(unfinished.c_str());
    return Error{Errc::kIo, "save the recording " + path
                                + ": the folder is missing, full or read-only: choose another one"};
}

Result<std::vector<SnapshotPointer>> readRecording(const std::string& path)
{
    PosixDisk disk;
    FS_TRY(const Bytes bytes, disk.readWhole(path));
    if (!isRecording(bytes))
        return Error{
            Errc::kInvalid,
            path + " is not a console recording: specify a .fsrec file or a data directory"};
    std::vector<SnapshotPointer> pictures;
    for (BytesView left = bytes; !left.empty();) {
        FS_TRY(const EnvelopeView envelope, openEnvelope(left));
        FS_TRY(Message message, decode(left));
        left.remove_prefix(envelope.size);
        if (auto* whole = std::get_if<ClusterSnapshot>(&message)) {
            pictures.push_back(std::make_shared<const ClusterSnapshot>(std::move(*whole)));
            continue;
        }
        auto* change = std::get_if<SnapshotChange>(&message);
        std::optional<ClusterSnapshot> next;
        if (change != nullptr && !pictures.empty())
            next = changed(*pictures.back(), std::move(*change));
        if (!next)
            return Error{
                Errc::kCorrupt,
                path
                    + ": its snapshots are out of sequence: the file was modified: record it "
                      "again"};
        pictures.push_back(std::make_shared<const ClusterSnapshot>(*std::move(next)));
    }
    const bool sound = std::all_of(pictures.begin(), pictures.end(),
                                   [](const auto& one) { return hasSoundTimes(*one); });
    if (!sound)
        return Error{Errc::kCorrupt,
                     path + ": it contains invalid times: the file was modified: record it again"};
    return pictures;
}

RecordingLink::RecordingLink(std::string path, std::vector<SnapshotPointer> pictures)
    : path_(std::move(path)), latest_(std::move(pictures.back()))
{
    pictures.pop_back();
    past_ = std::move(pictures);
}

Result<std::unique_ptr<RecordingLink>> RecordingLink::open(const std::string& path)
{
    FS_TRY(std::vector<SnapshotPointer> pictures, readRecording(path));
    return std::unique_ptr<RecordingLink>(new RecordingLink(path, std::move(pictures)));
}

void RecordingLink::setListener(std::function<void()> wake)
{
    const std::lock_guard<std::mutex> lock(mutex_);
    wake_ = std::move(wake);
    if (wake_) wake_();
}

std::uint64_t RecordingLink::send(Command command)
{
    CommandReply reply;
    reply.ok = false;
    reply.code = Errc::kReadOnly;
    reply.message = "this is a recording: connect to the engine to send queries or commands";
    const std::lock_guard<std::mutex> lock(mutex_);
    command.id = reply.id = nextId_++;
    replies_.push_back(std::move(reply));
    if (wake_) wake_();
    return command.id;
}

std::vector<CommandReply> RecordingLink::takeReplies()
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return std::exchange(replies_, {});
}

std::vector<SnapshotPointer> RecordingLink::takePast()
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return std::exchange(past_, {});
}

}  // namespace foreshard
