#include "engine/job/directory/unused_directory.h"

#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/journal/clean_seal.h"
#include "engine/storage/journal/segment_reader.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/source/files/file_ledger.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/job/archive/archive.h"
#include "engine/common/env/repository.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kSegmentDigits = 12;  // see segmentPath()

bool isNumber(BytesView name)
{
    return !name.empty() && name.find_first_not_of("0123456789") == BytesView::npos;
}

// Does an engine write files of that name? Others are not removed.
bool isEngines(BytesView name)
{
    if (name.ends_with(".tmp")) name.remove_suffix(4);
    if (name == "suspects" || name == "witness") return true;
    const std::size_t point = std::min(name.find('.'), name.size());
    const BytesView ending = name.substr(point);
    return point == kSegmentDigits && isNumber(name.substr(0, point))
           && (ending == ".seg" || ending == ".idx");
}

bool holdsNoRecord(Disk& disk, const std::string& journal)
{
    const Result<std::vector<SegmentFile>> segments = listSegments(disk, journal);
    if (!segments.ok()) return false;
    bool found = false;
    const auto visit = [&found](JournalPosition, BytesView) -> Status {
        found = true;
        return Error{Errc::kInvalid, "the first record ends the scan"};
    };
    return std::all_of(segments->begin(), segments->end(), [&](const SegmentFile& segment) {
        const std::string path = segmentPath(journal, segment.number);
        return scanSegment(disk, path, segment.number, visit).ok() && !found;
    });
}

bool boxHoldsNothing(Disk& disk, const std::string& box)
{
    const Result<std::vector<SegmentFile>> segments = listSegments(disk, box);
    if (!segments.ok() || segments->size() > 1) return false;
    // A higher first number follows segments that retention has removed.
    if (!segments->empty() && segments->front().number != 1) return false;
    return holdsNoRecord(disk, box);
}

Result<std::vector<std::string>> numberedFolders(Disk& disk, const std::string& folder)
{
    FS_TRY(std::vector<std::string> names, disk.list(folder));
    std::erase_if(names, [](const std::string& name) { return !isNumber(name); });
    for (std::string& name : names)
        name.insert(0, folder + "/");
    return names;
}

Status emptyFolder(Disk& disk, const std::string& folder)
{
    FS_TRY(std::vector<std::string> names, disk.list(folder));
    std::erase_if(names, [](const std::string& name) { return !isEngines(name); });
    for (const std::string& name : names)
        FS_TRY_STATUS(disk.remove(folder + "/" + name));
    return names.empty() ? Status{} : disk.syncDirectory(folder);
}

}  // namespace

bool holdsNothing(Disk& disk, const DataDirectory& dataDirectory)
{
    const auto boxes = numberedFolders(disk, dataDirectory.boxes());
    const auto checkpoints = numberedFolders(disk, dataDirectory.checkpoints());
    if (!boxes.ok() || !checkpoints.ok()) return false;
    for (const std::string& box : *boxes)
        if (!boxHoldsNothing(disk, box)) return false;
    for (const std::string& folder : *checkpoints)
        if (!holdsNoRecord(disk, folder)) return false;
    const Result<ControlState> known = SingleControlLog::read(disk, dataDirectory);
    return known.ok() && known->checkpoints.all().empty() && known->letters.count() == 0;
}

bool holdsOnlyEmptyResults(Disk& disk, const DataDirectory& data)
{
    const Result<ControlState> known = SingleControlLog::read(disk, data);
    if (!known.ok() || disk.readWhole(data.at(kRepositoryNote)).ok()) return false;
    for (const CheckpointInfo& info : known->checkpoints.all())
        if (info.offset > 0) return false;
    for (std::size_t slot = 0; slot < kSinksMax; ++slot)
        if (disk.readWhole(data.sinkBinding(slot)).ok()) return false;
    const Result<Archive> archive = Archive::open(disk, data);
    if (!archive.ok() || !archive->endHolds().ok() || !archive->lastFrame()) return false;
    const Result<Frame> last = archive->read(*archive->lastFrame());
    return last.ok() && last->header.lastOffset == UINT64_MAX
           && last->header.sourceAfter.cursor.empty();
}

bool tookNoStream(Disk& disk, const DataDirectory& dataDirectory)
{
    return !isSealed(disk, dataDirectory) && holdsNothing(disk, dataDirectory);
}

Status forgetStart(Disk& disk, const DataDirectory& dataDirectory)
{
    const DataDirectory& data = dataDirectory;
    for (const std::string& above : {data.boxes(), data.checkpoints()}) {
        FS_TRY(const auto folders, numberedFolders(disk, above));
        for (const std::string& folder : folders)
            FS_TRY_STATUS(emptyFolder(disk, folder));
    }
    for (const std::string& folder : {data.controlLog(), data.deadLetters()})
        FS_TRY_STATUS(emptyFolder(disk, folder));
    for (std::size_t slot = 1; slot < kSinksMax; ++slot)
        FS_TRY_STATUS(disk.remove(data.sinkBinding(slot)));
    for (std::size_t source = 1; source < Job::kSourcesMax; ++source)
        for (const std::string& file : {data.sourcePrefix(), FileLedger::beginningPath(data)})
            FS_TRY_STATUS(disk.remove(pathForSource(file, source)));
    for (const std::string& file :
         {data.sourcePrefix(), data.sourceFingerprint(), FileLedger::beginningPath(data),
          data.sinkBinding(), data.membersElsewhere(), data.schema()})
        FS_TRY_STATUS(disk.remove(file));
    return disk.syncDirectory(data.path());
}

}  // namespace foreshard
