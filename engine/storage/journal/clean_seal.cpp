#include "engine/storage/journal/clean_seal.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/env/repository.h"
#include "engine/storage/journal/segment_reader.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

constexpr std::uint32_t kVersion = 2;
// From version 2 on, in Entry::checked: the checksum covers the header and the last kTailBytes.
constexpr std::uint64_t kTailOnly = std::uint64_t{1} << 63U;
constexpr std::uint64_t kTailBytes = 4U << 20U;
constexpr std::uint64_t kLargeFileBytes = 64U << 10U;

struct Entry {
    std::uint64_t bytes = 0;
    std::uint32_t crc = 0;  // of the first `checked` bytes
    std::uint64_t checked = 0;
    bool unreadable = false;  // a compressed file that is damaged; never so in a seal
};
using Entries = std::map<std::string, Entry>;  // by path below the data directory

enum class Extent : std::uint8_t {
    kHeader,
    kTail,  // where a mark proves the rest, else whole
    kLengthIfLarge,
    kWhole
};

// Chooses how much of a file to read, given the usual extent for such a file.
using ExtentRule = std::function<Extent(const std::string& name, Extent usual)>;

// Whether a mark in `tail`, which begins at `from`, says that all before it was durable.
bool provesWhatPrecedes(BytesView tail, std::uint64_t from)
{
    for (std::size_t at = tail.size() - std::min(tail.size(), kMarkBytes); at > 0; at -= 8) {
        if (loadNumber<std::uint32_t>(tail.data() + at) != kEnvelopeMagic) continue;
        const Result<SegmentMark> mark = decodeMark(tail.substr(at, kMarkBytes));
        if (mark.ok() && mark->position == from + at) return mark->durable >= from;
    }
    return false;
}

// An older segment of a journal is checked by length and header only: its records are checked
// wherever they are used, and there may be terabytes of them. In the newest one, damage could pass
// for a torn write, so the seal covers every byte that no mark proves.
Result<Entry> entryOf(Disk& disk, const std::string& path, Extent extent)
{
    FS_TRY(const std::unique_ptr<File> file, disk.open(path, OpenMode::kRead));
    Entry entry;
    entry.bytes = file->size();
    if (extent == Extent::kLengthIfLarge && entry.bytes > kLargeFileBytes) return entry;
    if (extent == Extent::kTail && entry.bytes > 2 * kTailBytes && entry.bytes % 8 == 0) {
        FS_TRY(const Bytes tail, file->read(entry.bytes - kTailBytes, kTailBytes));
        if (tail.size() == kTailBytes && provesWhatPrecedes(tail, entry.bytes - kTailBytes)) {
            FS_TRY(const Bytes header, file->read(0, kSegmentHeaderBytes));
            return Entry{entry.bytes, crc32c(tail, crc32c(header)), kTailOnly | kTailBytes};
        }
    }
    entry.checked =
        extent == Extent::kHeader ? std::min(entry.bytes, kSegmentHeaderBytes) : entry.bytes;
    // In steps: a buffer for all of it would cost more than reading it.
    constexpr std::uint64_t kStep = 64U << 10U;
    for (std::uint64_t at = 0; at < entry.checked; at += kStep) {
        const std::uint64_t length = std::min(kStep, entry.checked - at);
        FS_TRY(const Bytes part, file->read(at, static_cast<std::size_t>(length)));
        entry.crc = crc32c(part, entry.crc);
    }
    return entry;
}

Status addFile(Disk& disk, const DataDirectory& data, const std::string& name, Extent extent,
               Entries& entries)
{
    const Result<Entry> entry = entryOf(disk, data.at(name), extent);
    // Noted, so that one damaged file does not hide the others.
    const bool unreadable = !entry.ok() && entry.error().code == Errc::kCorrupt;
    if (!entry.ok() && !unreadable) return entry.error();
    entries[name] = unreadable ? Entry{0, 0, 0, true} : *entry;
    return {};
}

Status addFolder(Disk& disk, const DataDirectory& data, const std::string& folder, Extent ofNewest,
                 const ExtentRule& rule, Entries& entries)
{
    FS_TRY(const std::vector<std::string> names, disk.list(data.at(folder)));
    std::string newest;
    for (const std::string& name : names) {
        if (name.ends_with(".seg")) newest = std::max(newest, name);
    }
    for (const std::string& name : names) {
        const bool index = name.ends_with(".idx");
        if (!index && !name.ends_with(".seg")) continue;
        const Extent extent = index            ? Extent::kLengthIfLarge
                              : name == newest ? ofNewest
                                               : Extent::kHeader;
        const std::string path = folder + "/" + name;
        FS_TRY_STATUS(addFile(disk, data, path, rule(path, extent), entries));
    }
    return {};
}

// Checkpoint files are a cache then, which may change or go.
bool hasRepository(Disk& disk, const DataDirectory& data)
{
    const Result<std::vector<std::string>> names = disk.list(data.path());
    return names.ok() && std::binary_search(names->begin(), names->end(), kRepositoryNote);
}

// All journals, and what is known of the stream. No other file is sealed.
Result<Entries> survey(Disk& disk, const DataDirectory& data, const ExtentRule& rule)
{
    const DataDirectory names = DataDirectory::names();
    Entries entries;
    FS_TRY_STATUS(addFolder(disk, data, names.controlLog(), Extent::kWhole, rule, entries));
    for (const std::string& above : {names.boxes(), names.checkpoints()}) {
        if (above == names.checkpoints() && hasRepository(disk, data)) continue;
        FS_TRY(const std::vector<std::string> numbers, disk.list(data.at(above)));
        // Every start reads the newest segment of a box and checks each of its records.
        const Extent extent = above == names.boxes() ? Extent::kTail : Extent::kWhole;
        for (const std::string& number : numbers)
            FS_TRY_STATUS(addFolder(disk, data, above + "/" + number, extent, rule, entries));
    }
    for (const std::string& name :
         {names.schema(), names.sourcePrefix(), names.sourceFingerprint()}) {
        const Status status = addFile(disk, data, name, Extent::kWhole, entries);
        if (!status.ok() && status.error().code != Errc::kNotFound) return status.error();
    }
    return entries;
}

bool needsVersion2(const Entries& entries)
{
    return std::ranges::any_of(entries, [](const auto& one) {
        return one.second.checked >= kTailOnly || one.second.checked == 0;
    });
}

// Reads each file as the writer of the seal did.
ExtentRule ruleFor(const Entries& sealed, SealCheck check)
{
    return [&sealed, check](const std::string& name, Extent usual) {
        const auto entry = sealed.find(name);
        if (entry == sealed.end() || entry->second.checked != entry->second.bytes) return usual;
        const bool checkedOnUse =
            name.ends_with(".idx") || name.starts_with(DataDirectory::names().checkpoints());
        return checkedOnUse && check == SealCheck::kForQuery ? Extent::kLengthIfLarge
                                                             : Extent::kWhole;
    };
}

Bytes encodeEntries(const Entries& entries)
{
    Bytes payload;
    appendNumber(payload, needsVersion2(entries) ? kVersion : 1U);
    appendNumber(payload, static_cast<std::uint32_t>(entries.size()));
    for (const auto& [name, entry] : entries) {
        appendNumber(payload, entry.bytes);
        appendNumber(payload, entry.checked);
        appendNumber(payload, entry.crc);
        appendNumber(payload, static_cast<std::uint32_t>(name.size()));
        payload += name;
    }
    return seal(static_cast<std::uint16_t>(WireType::kCleanSeal), payload);
}

Result<Entries> decodeEntries(BytesView data)
{
    FS_TRY(const EnvelopeView opened, openEnvelope(data));
    if (opened.type != static_cast<std::uint16_t>(WireType::kCleanSeal))
        return Error{Errc::kCorrupt, "it is not a seal file"};
    if (opened.size != data.size()) return Error{Errc::kCorrupt, "it has trailing bytes"};
    NumberReader reader(opened.payload);
    if (const auto version = reader.take<std::uint32_t>(); reader.ok() && version > kVersion) {
        return Error{Errc::kUnsupported, "it has format " + std::to_string(version)
                                             + ": a newer version wrote it: use that version"};
    }
    Entries entries;
    const auto count = reader.take<std::uint32_t>();
    for (std::uint32_t i = 0; i < count && reader.ok(); ++i) {
        Entry entry;
        entry.bytes = reader.take<std::uint64_t>();
        entry.checked = reader.take<std::uint64_t>();
        entry.crc = reader.take<std::uint32_t>();
        const BytesView name = reader.takeBytes(reader.take<std::uint32_t>());
        entries[Bytes(name)] = entry;
    }
    if (!reader.ok()) return Error{Errc::kCorrupt, "its parts do not match its size"};
    return entries;
}

// Where the damage of a newest segment begins, and what it is.
Damage placeOf(Disk& disk, const std::string& path, std::uint64_t bytes)
{
    const std::size_t slash = path.rfind('/');
    std::uint64_t number = 0;
    const Result<std::vector<SegmentFile>> files = listSegments(disk, path.substr(0, slash));
    for (const SegmentFile& file : files.ok() ? *files : std::vector<SegmentFile>{}) {
        if (segmentPath(path.substr(0, slash), file.number) == path) number = file.number;
    }
    const auto nothing = [](JournalPosition, BytesView) { return Status{}; };
    const auto found = findDamage(disk, path, number, nothing, {bytes, 0});
    if (found.ok() && !found->places.empty()) return found->places.front();
    return {0, "its content differs from the sealed content"};
}

void compare(Disk& disk, const DataDirectory& data, const std::string& name, const Entry& sealed,
             const Entries& now, std::vector<SealProblem>& problems)
{
    const std::string path = data.at(name);
    const auto it = now.find(name);
    if (it == now.end()) {
        problems.push_back({path, 0, Errc::kGap, "the file is missing"});
    } else if (it->second.unreadable) {
        problems.push_back({path, 0, Errc::kCorrupt, "its compressed form is damaged"});
    } else if (it->second.bytes != sealed.bytes) {
        problems.push_back({path, std::min(it->second.bytes, sealed.bytes), Errc::kCorrupt,
                            "it has " + std::to_string(it->second.bytes) + " bytes and had "
                                + std::to_string(sealed.bytes) + " when the engine stopped"});
    } else if (it->second.checked > 0
               && (it->second.crc != sealed.crc || it->second.checked != sealed.checked)) {
        const Damage damage = name.ends_with(".seg") ? placeOf(disk, path, sealed.bytes)
                                                     : Damage{0, "the checksum is invalid"};
        problems.push_back({path, damage.position, Errc::kCorrupt, damage.text});
    }
}

}  // namespace

Status writeSeal(Disk& disk, const DataDirectory& dataDirectory)
{
    FS_TRY(const Entries entries,
           survey(disk, dataDirectory, [](const std::string&, Extent usual) { return usual; }));
    for (const auto& [name, entry] : entries) {
        if (entry.unreadable) return damagedSegment(dataDirectory.at(name), 0, "it is unreadable");
    }
    return disk.writeWhole(dataDirectory.seal(), encodeEntries(entries));
}

bool isSealed(Disk& disk, const DataDirectory& dataDirectory)
{
    return disk.readWhole(dataDirectory.seal()).ok();
}

std::vector<SealProblem> sealProblems(Disk& disk, const DataDirectory& dataDirectory,
                                      SealCheck check)
{
    const std::string path = dataDirectory.seal();
    const Result<Bytes> bytes = disk.readWhole(path);
    if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return {};
    if (!bytes.ok()) return {{path, 0, bytes.error().code, bytes.error().message}};
    const Result<Entries> sealed = decodeEntries(*bytes);
    if (!sealed.ok()) return {{path, 0, sealed.error().code, sealed.error().message}};
    const Result<Entries> now = survey(disk, dataDirectory, ruleFor(*sealed, check));
    if (!now.ok()) return {{dataDirectory.path(), 0, now.error().code, now.error().message}};
    std::vector<SealProblem> problems;
    const bool cached = hasRepository(disk, dataDirectory);
    for (const auto& [name, entry] : *sealed) {
        if (cached && name.starts_with(DataDirectory::names().checkpoints())) continue;
        compare(disk, dataDirectory, name, entry, *now, problems);
    }
    for (const auto& [name, entry] : *now) {
        if (!sealed->contains(name)) {
            problems.push_back({dataDirectory.at(name), 0, Errc::kCorrupt,
                                "it did not exist when the engine stopped"});
        }
    }
    return problems;
}

Status checkSeal(Disk& disk, const DataDirectory& dataDirectory, SealCheck check)
{
    const std::vector<SealProblem> problems = sealProblems(disk, dataDirectory, check);
    if (problems.empty()) return {};
    // A missing newest segment also makes its predecessor look changed.
    const auto missing = std::ranges::find_if(problems, [](const SealProblem& problem) {
        return problem.code == Errc::kGap && problem.file.ends_with(".seg");
    });
    const SealProblem& first = missing == problems.end() ? problems.front() : *missing;
    // A file that could not be read (no permission, say) need not have changed.
    const bool changed = first.code == Errc::kCorrupt || first.code == Errc::kGap;
    if (!changed) {
        const bool named = first.text.find(first.file) != std::string::npos;
        return Error{first.code, named ? first.text : first.file + ": " + first.text};
    }
    if (first.text.starts_with(first.file)) return Error{first.code, first.text};
    if (first.file.ends_with(".idx") && problems.size() == 1)
        return Error{
            first.code,
            first.file + ": " + first.text
                + ": an index can be rebuilt: delete the index and SEAL, and start the engine"};
    const bool seal = first.file.ends_with("/SEAL");
    return Error{first.code,
                 first.file + " at offset " + std::to_string(first.position) + ": " + first.text
                     + ": the directory has changed since its clean shutdown: restore the file "
                       "from a backup; `foreshard verify` lists all damaged files"
                     + (seal ? " (if it lists only SEAL, delete SEAL)" : "")};
}

Status breakSeal(Disk& disk, const DataDirectory& dataDirectory)
{
    FS_TRY_STATUS(checkSeal(disk, dataDirectory));
    FS_TRY_STATUS(disk.remove(dataDirectory.seal()));
    return disk.syncDirectory(dataDirectory.path());
}

}  // namespace foreshard
