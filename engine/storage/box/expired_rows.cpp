#include "engine/storage/box/expired_rows.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/stage_mark.h"
#include "engine/storage/journal/segment_reader.h"

#include <charconv>

namespace foreshard {
namespace {

constexpr std::string_view kExpiredSuffix = ".expired";

std::string expiredName(std::uint64_t segment)
{
    return std::to_string(segment).append(kExpiredSuffix);
}

Bytes expiredEnvelope(Frame frame, std::size_t size)
{
    Bytes records;
    appendNumber(records, kStageMagic);
    appendNumber(records, std::uint32_t{0});
    appendNumber(records, kExpiredInputs);
    records.append(frame.records, frame.records.size() - kStageTailBytes);
    frame.records = std::move(records);
    frame.records.insert(kStageHeadBytes, size - std::min(size, encodeFrame(frame).size()), '\0');
    return encodeFrame(frame);
}

}  // namespace

Result<Bytes> expireStageFrames(Disk& disk, const std::string& boxDirectory, std::uint64_t segment)
{
    const std::string path = segmentPath(boxDirectory, segment);
    Bytes content;
    const auto expire = [&](JournalPosition at, BytesView envelope) -> Status {
        FS_TRY(Frame frame, decodeFrame(envelope));
        if (stageRowsOf(frame.records) == 0) return {};
        if (content.empty()) {
            FS_TRY(content, disk.readWhole(path));
        }
        const Bytes expired = expiredEnvelope(std::move(frame), envelope.size());
        if (expired.size() == envelope.size() && at.position + expired.size() <= content.size())
            content.replace(at.position, expired.size(), expired);
        return {};
    };
    FS_TRY(const ScanEnd end, scanSegment(disk, path, segment, expire));
    if (end.torn) return damagedSegment(path, end.validBytes, "it is truncated");
    return content;
}

Result<std::uint64_t> readExpiredThrough(Disk& disk, const std::string& boxDirectory)
{
    FS_TRY(const std::vector<std::string> names, disk.list(boxDirectory));
    std::uint64_t newest = 0;
    for (const std::string& name : names) {
        std::uint64_t segment = 0;
        std::from_chars(name.data(), name.data() + name.size(), segment);
        if (name == expiredName(segment)) newest = std::max(newest, segment);
    }
    return newest;
}

Status writeExpiredThrough(Disk& disk, const std::string& boxDirectory, std::uint64_t segment)
{
    if (segment > 0) FS_TRY_STATUS(disk.writeWhole(boxDirectory + "/" + expiredName(segment), {}));
    FS_TRY(const std::vector<std::string> names, disk.list(boxDirectory));
    for (const std::string& name : names)
        if (name.ends_with(kExpiredSuffix) && name != expiredName(segment))
            FS_TRY_STATUS(disk.remove((boxDirectory + "/").append(name)));
    return {};
}

}  // namespace foreshard
