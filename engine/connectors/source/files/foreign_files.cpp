#include "engine/connectors/source/files/foreign_files.h"

#include <utility>

namespace foreshard {
namespace {

// Each machine may give a shared file system another device number, and no creation times.
bool isSameFileOnAnyMachine(const FileId& one, const FileId& other)
{
    return one.inode == other.inode
           && (one.bornNs == 0 || other.bornNs == 0 || one.bornNs == other.bornNs);
}

}  // namespace

void ForeignFiles::follow(const std::map<std::string, FileId>& listed)
{
    std::map<std::uint64_t, const std::pair<const std::string, FileId>*> byInode;
    for (const auto& [number, mark] : ledger_.foreignMarks()) {
        if (mark.gone) continue;
        const auto atPath = listed.find(mark.file.path);
        if (atPath != listed.end() && isSameFileOnAnyMachine(atPath->second, mark.file.id))
            continue;
        if (byInode.empty())
            for (const auto& file : listed)
                byInode[file.second.inode] = &file;
        const auto moved = byInode.find(mark.file.id.inode);
        if (moved != byInode.end() && isSameFileOnAnyMachine(moved->second->second, mark.file.id))
            ledger_.change(number).file.path = moved->second->first;
        else if (atPath == listed.end())
            ledger_.change(number).gone = true;
        else
            continue;
        news_ = number;
    }
}

std::map<std::string, FileLedger::Number>& ForeignFiles::byPath()
{
    if (byPath_) return *byPath_;
    std::map<std::string, FileLedger::Number>& all = byPath_.emplace();
    for (const auto& [number, mark] : ledger_.foreignMarks()) {
        if (mark.gone) continue;
        // A file may have been renamed over another.
        if (const auto [known, isNew] = all.emplace(mark.file.path, number); !isNew)
            ledger_.change(std::exchange(known->second, number)).gone = true;
    }
    return all;
}

void ForeignFiles::note(FileMark mark)
{
    mark.foreign = true;
    const auto [known, isNew] = byPath().try_emplace(mark.file.path);
    if (isNew) {
        news_ = known->second = ledger_.add(std::move(mark));
        return;
    }
    const FileMark& before = ledger_.at(known->second);
    if (before.file.id != mark.file.id || before.head.all.crc != mark.head.all.crc)
        ledger_.change(known->second) = std::move(mark);
}

const FileMark* ForeignFiles::replacedAt(const std::string& path)
{
    const auto known = byPath().find(path);
    return known == byPath().end() ? nullptr : &ledger_.at(known->second);
}

void ForeignFiles::forget(const std::string& path)
{
    if (const auto known = byPath().extract(path)) ledger_.change(known.mapped()).gone = true;
}

}  // namespace foreshard
