#include "engine/connectors/source/files/file_census.h"

#include "engine/common/base/mutant.h"
#include "engine/connectors/format/utf8.h"
#include "engine/connectors/source/table_formats.h"

#include <algorithm>
#include <cstring>
#include <fnmatch.h>

namespace foreshard {

Result<FileCensus::Outcome> FileCensus::take(const Rules& rules, FileTree& tree, FileShelf& shelf,
                                             FileLedger& ledger)
{
    FileCensus census(rules, shelf, ledger);
    if (rules.share) rules.share->beginCensus();
    FS_TRY_STATUS(census.list(tree));
    // One listing may miss a file that is just being renamed.
    if (!census.isAsKnown()) FS_TRY_STATUS(census.list(tree));
    census.outcome_.listed = census.listed_.size() + ledger.marks().size();
    census.findFamilies();
    census.followDeviceChanges();
    census.followMarks();
    census.foreign_.follow(census.paths_);
    census.placeOthers();
    census.outcome_.foreignNews = census.foreign_.news();
    return std::move(census.outcome_);
}

Status FileCensus::list(FileTree& tree)
{
    FS_TRY(FileTree::Listing listing, tree.list(rules_.pattern.folders));
    FS_TRY_STATUS(checkPlainFolders(rules_.pattern, listing, tree));
    std::map<FileId, Listed> found;
    std::size_t wanted = 0;
    for (FileFacts& file : listing.files) {
        paths_[file.path] = file.id;
        Listed one{std::move(file)};
        one.matches = rules_.pattern.matches(one.file.path);
        one.wanted =
            one.matches || (rules_.follow && rules_.pattern.matches(unrotatedPath(one.file.path)));
        wanted += one.wanted ? 1 : 0;
        if (rules_.share && rules_.share->isKnownAsForeign(one.file)) one.wanted = false;
        // Of several names for one file, the best fitting.
        Listed& known = found.try_emplace(one.file.id, one).first->second;
        if (std::tie(one.matches, one.wanted, known.file.path)
            > std::tie(known.matches, known.wanted, one.file.path))
            known = std::move(one);
    }
    for (const FileFacts& file : listing.besideTargets)
        found.try_emplace(file.id, Listed{file});
    found.merge(listed_);
    listed_ = std::move(found);
    outcome_.wanted = wanted;
    folders_ = listing.folders;
    outcome_.folderThere = !folders_.empty();
    if (wanted <= kFilesMax) return {};
    return Error{Errc::kInvalid, std::to_string(wanted) + " files match, more than "
        + std::to_string(kFilesMax)
        + ": each one is polled: move some elsewhere, and add them after the others have "
          "been read"};
}

bool FileCensus::isAsKnown() const
{
    auto unknown = std::count_if(listed_.begin(), listed_.end(), [](const auto& one) {
        return one.second.wanted && one.second.file.size > 0;
    });
    for (const auto& [number, mark] : ledger_.marks()) {
        if (mark.gone) continue;
        const auto found = listed_.find(mark.file.id);
        if (mark.missing || found == listed_.end()) return false;
        unknown -= found->second.wanted ? 1 : 0;
    }
    return unknown == 0;
}

// A number at the end of a name, as in part-0001, means rotation only beside the name without it.
void FileCensus::findFamilies()
{
    std::set<BytesView> known;
    for (const auto& [number, mark] : ledger_.marks())
        known.insert(mark.family);
    for (auto& [id, one] : listed_) {
        if (!one.wanted) continue;
        one.family = unrotatedPath(one.file.path);
        if (!one.matches) continue;
        const std::string plain = uncompressedPath(one.file.path);
        if (rules_.follow && one.family == plain) one.family = unnumberedPath(plain);
        if (!paths_.contains(one.family) && !known.contains(one.family)) one.family = plain;
    }
}

void FileCensus::followDeviceChanges()
{
    std::map<std::uint64_t, Number> unlisted;  // the newest mark of each inode
    for (const auto& [number, mark] : ledger_.marks()) {
        if (!mark.gone && !mark.superseded && mark.head.hasRow() && !listed_.contains(mark.file.id)
            && shelf_.find(number) == nullptr)
            unlisted[mark.file.id.inode] = number;
    }
    if (unlisted.empty()) return;
    for (const auto& [number, mark] : ledger_.marks())
        if (!mark.missing && listed_.contains(mark.file.id)) unlisted.erase(mark.file.id.inode);
    for (const auto& [id, one] : listed_) {
        const auto found = unlisted.find(id.inode);
        if (found == unlisted.end()) continue;
        const FileMark& mark = ledger_.at(found->second);
        const FileId known = mark.file.id;
        // Not every mount reports creation times.
        const bool recreated = known.bornNs != 0 && id.bornNs != 0 && known.bornNs != id.bornNs;
        if (recreated) continue;
        const Result<Bytes> text = shelf_.peek(one.file);
        if (!text.ok() || !mark.head.all.begins(*text)) continue;
        // followMarks() verifies the rest if the file was modified.
        FileMark& moved = ledger_.change(found->second);
        moved.file.id = id;
        moved.missing = moved.cut = false;
        unlisted.erase(found);
    }
}

void FileCensus::followMarks()
{
    for (const auto& [number, mark] : ledger_.marks()) {
        const auto taken = paths_.find(mark.file.path);
        const bool replaced = taken != paths_.end() && !listed_.contains(mark.file.id);
        if (replaced && !mark.gone && !mark.cut) ledger_.change(number).cut = true;
        if (mark.missing) continue;
        const auto found = listed_.find(mark.file.id);
        if (found == listed_.end()) {
            ledger_.change(number).missing = true;
            outcome_.changed.push_back(number);
            continue;
        }
        Listed& one = found->second;
        one.claimed = true;
        if (one.file == mark.file) continue;
        if (one.file.size != mark.file.size || one.file.modifiedNs != mark.file.modifiedNs) {
            // Written to without growing: all of it is compared.
            if (one.file.size <= mark.file.size) shelf_.close(number);
            const Result<bool> holds = verify(number, one.file);
            if (holds.ok() && !*holds) continue;
            ledger_.change(number).finished = false;  // reading it says what else is wrong
        }
        FileMark& changed = ledger_.change(number);
        changed.file = one.file;
        if (one.wanted) changed.family = one.family;
        outcome_.changed.push_back(number);
    }
}

Result<bool> FileCensus::verify(Number number, const FileFacts& file)
{
    if (FileReader* const reader = shelf_.find(number)) {
        if (reader->holds()) return true;
    } else {
        FileMark there = ledger_.at(number);
        there.file = file;
        const Result<FileReader*> opened = shelf_.open(number, there);
        if (opened.ok() && there.skipped) shelf_.close(number);
        if (opened.ok()) return true;
        if (!isOtherContent(opened.error())) return opened.error();
    }
    shelf_.close(number);
    FileMark& mark = ledger_.change(number);
    mark.missing = mark.cut = true;
    listed_.at(file.id).claimed = false;
    outcome_.changed.push_back(number);
    return false;
}

bool FileCensus::wasElsewhere(const FileMark& mark) const
{
    const std::string folder = mark.family.substr(0, mark.family.rfind('/') + 1);
    const bool here =
        folder == folders_ || ::fnmatch(folders_.c_str(), folder.c_str(), FNM_PATHNAME) == 0;
    return !here
           || !(rules_.pattern.matches(mark.family) || rules_.pattern.matches(mark.file.path));
}

void FileCensus::indexMarks()
{
    for (const auto& [number, mark] : ledger_.marks()) {
        byFamily_.emplace(mark.family, number);
        if (mark.missing && wasElsewhere(mark))
            fromElsewhere_.emplace(mark.head.firstRow.crc, number);
    }
}

void FileCensus::placeOthers()
{
    std::vector<Listed*> others;
    for (auto& [id, one] : listed_)
        if (one.wanted && !one.claimed && one.file.size > 0) others.push_back(&one);
    if (others.empty()) return;
    indexMarks();
    std::sort(others.begin(), others.end(), [](const Listed* a, const Listed* b) {
        if (const int order = ::strverscmp(a->family.c_str(), b->family.c_str())) return order < 0;
        return std::pair(!a->rotated(), a->file.modifiedNs)
               < std::pair(!b->rotated(), b->file.modifiedNs);
    });
    std::vector<const Listed*> fresh;
    for (Listed* one : others) {
        const Result<bool> isNew = examine(*one);
        if (isNew.ok()) {
            if (*isNew) fresh.push_back(one);
        } else if (isNew.error().code == Errc::kNotFound) {
            outcome_.settled = false;
        } else if (rules_.first && !one->matches) {
            ledger_.add({.file = one->file, .family = one->family, .skipped = true});
        } else {
            outcome_.unreadable = isNew.error();
            outcome_.leftOut.push_back({one->file, "cannot be read"});
        }
    }
    const auto isAway = [this](const auto& one) {
        return one.second.missing && !one.second.family.empty() && wasElsewhere(one.second);
    };
    outcome_.strange = !fresh.empty() && !fromElsewhere_.empty()
                       && std::all_of(ledger_.marks().begin(), ledger_.marks().end(), isAway);
    for (const Listed* one : fresh)
        admit(*one);
}

std::vector<FileLedger::Number> FileCensus::relativesOf(const Listed& one) const
{
    std::vector<Number> numbers;
    // Of what was read as a single file, no first row is known.
    for (const std::uint32_t row : {0U, one.head.firstRow.crc})
        for (auto [at, end] = fromElsewhere_.equal_range(row); at != end; ++at)
            numbers.push_back(at->second);
    for (auto [at, end] = byFamily_.equal_range(one.family); at != end; ++at)
        numbers.push_back(at->second);
    std::reverse(numbers.begin(), numbers.end());
    // One that has come no further than the header would fit the copy of any other.
    std::stable_sort(numbers.begin(), numbers.end(), [this](Number a, Number b) {
        return ledger_.at(a).byte > ledger_.at(b).byte;
    });
    return numbers;
}

Result<bool> FileCensus::examine(Listed& one)
{
    FS_TRY(Bytes text, shelf_.peek(one.file));
    one.head = shelf_.headOf(text);
    bool unassigned = rules_.share && !shelf_.hasFinalHead(text);
    if (unassigned && !rules_.finishAtEnd && shelf_.rowsBegin(text) < text.size()) {
        // Its only row lacks a line break. The file keeps its partition if one is added.
        one.head = shelf_.headWithLineEnd(text);
        unassigned = !one.head.hasRow() || !shelf_.isAbandoned(one.file);
    } else if (unassigned) {
        one.head.firstRow = {};
    }
    // An incomplete first line is still in the decoder, so its partition is not known yet.
    const bool isUndecided = text.empty() && !rules_.finishAtEnd;
    if (rules_.share && (isUndecided ? !rules_.share->owns({}) : !isOwn(one, !unassigned)))
        return false;
    const auto controls =
        std::count_if(text.begin(), text.end(), [](char c) { return c > 1 && c < 9; });
    one.binary = controls > std::ssize(text) / 64 && !isUtf8(text);
    FS_TRY(const bool copy, isCopy(one, text));
    // Without a row, a copy that is being made cannot be told from another file.
    const bool unknown =
        !rules_.finishAtEnd && (unassigned || (!one.head.hasRow() && one.rotated()));
    if (text.empty() || copy || unknown) {
        const bool duplicate = copy && !text.empty();
        const bool headerOnly = unassigned && (text.empty() || text.ends_with('\n'));
        const char* why = duplicate    ? "skipped: a copy of another file in the folder"
                          : headerOnly ? "at its end"
                                       : kIncompleteRow;
        outcome_.leftOut.push_back({one.file, why, duplicate});
        return false;
    }
    const std::vector<Number> relatives = relativesOf(one);
    for (const Number number : relatives) {
        const FileMark& mark = ledger_.at(number);
        const bool alike = !mark.head.hasRow() || mark.head.firstRow.crc == one.head.firstRow.crc;
        if (mark.missing || !alike || mark.family != one.family) continue;
        FS_TRY([[maybe_unused]] const Bytes stillThere, shelf_.peek(mark.file));
        FS_TRY(const bool holds, verify(number, mark.file));
        // What was seen of this one may have been half of a copy.
        if (!holds) return Error{Errc::kNotFound, mark.file.path};
    }
    for (const Number number : relatives) {
        if (!ledger_.at(number).missing) continue;
        FS_TRY(const bool adopted, adopt(number, one, text));
        if (adopted) return false;
    }
    return true;
}

bool FileCensus::isOwn(const Listed& one, bool hasFinalHead)
{
    if (rules_.share->owns(one.head)) return true;
    if (hasFinalHead && !rules_.follow && replacesReadFile(one)) return false;
    rules_.share->noteForeign(one.file, hasFinalHead);
    if (hasFinalHead) foreign_.note({one.file, one.family, one.head});
    return false;
}

Result<bool> FileCensus::isCopy(const Listed& one, BytesView text) const
{
    const std::string& path = one.file.path;
    for (const std::string& name :
         {one.family, uncompressedPath(path), path + ".gz", path + ".zst"}) {
        const auto found = paths_.find(name);
        if (found == paths_.end() || found->second == one.file.id) continue;
        const Listed& original = listed_.at(found->second);
        const bool unpacks = name.size() > path.size();
        if (!original.claimed && (unpacks || !original.wanted)) continue;
        // An earlier generation was written before this one began.
        if (!unpacks && name != uncompressedPath(path)
            && one.file.modifiedNs < original.file.id.bornNs)
            continue;
        FS_TRY(const Bytes theirs, shelf_.peek(original.file));
        if (!theirs.starts_with(text)) continue;
        FS_TRY(const bool alike, shelf_.mayEndIn(one.file, original.file));
        if (alike) return true;
    }
    return false;
}

Result<bool> FileCensus::adopt(Number number, Listed& one, BytesView text)
{
    FileMark mark = ledger_.at(number);
    const bool sameName = mark.family != one.family
                          || uncompressedPath(mark.file.path) == uncompressedPath(one.file.path);
    // A later generation may begin as an earlier one did.
    const bool mayBe =
        one.rotated() ? mark.head.resembles(text) && (!mark.gone || !mark.rotated() || sameName)
                      : mark.head.all.begins(text) && !mark.superseded && sameName;
    if (!mayBe) return false;
    if (mark.skipped && (!mark.head.hasRow() || mark.head.all.bytes != one.head.all.bytes))
        return false;
    mark.file = one.file;
    mark.family = one.family;
    mark.head = one.head;
    const Result<FileReader*> opened = shelf_.open(number, mark);
    if (!opened.ok()) {
        if (!isOtherContent(opened.error())) return opened.error();
        if (!mark.gone && ledger_.at(number).family == one.family) {
            one.like = number;
            one.shorter = opened.error().code == Errc::kGap;
        }
        return false;
    }
    if (mark.skipped) shelf_.close(number);
    if (one.rotated()) historyEndsNs_ = one.file.modifiedNs;
    mark.finished = mark.missing = mark.cut = mark.superseded = mark.gone = false;
    ledger_.change(number) = std::move(mark);
    foreign_.forget(one.file.path);
    one.claimed = true;
    outcome_.changed.push_back(number);
    return true;
}

bool FileCensus::replacesReadFile(const Listed& one)
{
    for (const Number number : relativesOf(one)) {
        const FileMark& mark = ledger_.at(number);
        if (!mark.missing || mark.superseded || mark.file.path != one.file.path) continue;
        // To read a long file again that is nearly the same would count most of it twice.
        const bool edited = one.like == number && mark.head.isFull() && one.head.isFull();
        if (!edited && (rules_.follow || mark.gone || mark.byte == 0)) continue;
        const Error error = edited ? Error{Errc::kStale, one.file.path
            + " was edited or truncated before line " + std::to_string(mark.line + 1)
            + ", the current read position: its rows would be counted twice: restore its "
              "previous content, or move it to another "
              "folder"} : changedError(one.file.path, 0, mark.byte);
        outcome_.edited = {error, one.file.size};
        return true;
    }
    return false;
}

bool FileCensus::repeatsReadFile(const FileMark& fresh)
{
    const FileFacts& file = fresh.file;
    const Error edited =
        Error{Errc::kStale, file.path + " was edited or replaced after it was read: "
                                        "its rows would be counted twice"}
            .withAdvice("restore its previous content, and give a file with new rows a new name");
    if (!rules_.follow && foreign_.replacedAt(file.path) != nullptr) {
        outcome_.edited = {edited, file.size};
        return true;
    }
    if (rules_.allowsCopies || mutant(Mutant::kReadCopiedFile)) return false;
    if (!copies_) copies_.emplace(shelf_, ledger_, rules_.follow);
    const Result<std::optional<std::string>> original = copies_->originalOf(fresh);
    if (original.ok() && !*original) return false;
    if (original.ok())
        outcome_.edited = {**original == file.path ? edited : copyError(file.path, **original),
                           file.size};
    else if (original.error().code == Errc::kNotFound)
        outcome_.settled = false;
    else
        outcome_.unreadable = original.error();
    return true;
}

void FileCensus::admit(const Listed& one)
{
    const bool like = one.like && ledger_.at(*one.like).missing;
    // As logrotate leaves a file that it is about to remove.
    const bool shredded = one.binary && one.rotated() && byFamily_.contains(one.family);
    if (replacesReadFile(one)) return;
    FileMark mark{one.file, one.family, one.head};
    const bool history = rules_.first && !one.matches && one.file.modifiedNs < historyEndsNs_;
    // Reading had come further in the original than its copy goes.
    mark.skipped = history || shredded || (like && one.shorter && one.rotated());
    if (!mark.skipped && repeatsReadFile(mark)) return;
    for (const Number number : relativesOf(one)) {
        const FileMark& old = ledger_.at(number);
        if (old.missing && !old.superseded && old.file.path == one.file.path)
            ledger_.change(number).superseded = true;
    }
    foreign_.forget(one.file.path);
    outcome_.changed.push_back(ledger_.add(std::move(mark)));
    if (copies_) copies_->add(outcome_.changed.back());
}

}  // namespace foreshard
