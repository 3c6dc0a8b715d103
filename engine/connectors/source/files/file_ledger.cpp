#include "engine/connectors/source/files/file_ledger.h"

#include "engine/common/base/crc32c.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/files/source_file.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <ranges>

namespace foreshard {
namespace {

constexpr std::uint32_t kMagic = 0x4C465346;  // "FSFL"
constexpr const char* kWhat = "the list of the files that were read";
// A start needs the one of its last durable batch, and every batch in flight may have written one.
constexpr std::uint64_t kGenerationsKept = 16;
constexpr std::size_t kChangedMin = 16;
constexpr std::size_t kGoneKept = 10'000;
constexpr std::size_t kRowBytesMax = 1024;
// The bits of a mark's last flag byte.
constexpr unsigned kGoneBit = 1;
constexpr unsigned kLatestBit = 2;
constexpr unsigned kUnmergedBit = 4;
constexpr unsigned kForeignBit = 8;

template <class Mark, class Visit>
void forMembers(Mark& m, Visit visit)
{
    [&](auto&... member) { (visit(member), ...); }(
        m.file.path, m.family, m.file.id.device, m.file.id.inode, m.file.id.bornNs, m.file.size,
        m.file.modifiedNs, m.head.firstRow.bytes, m.head.firstRow.crc, m.head.all.bytes,
        m.head.all.crc, m.byte, m.line, m.hash, m.insideLongLine, m.finished, m.skipped, m.missing,
        m.cut, m.superseded);
}

void write(Bytes& out, FileLedger::Number number, const FileMark& mark)
{
    appendNumber(out, number);
    forMembers(mark, [&out]<class Member>(const Member& member) {
        if constexpr (std::is_same_v<Member, std::string>) {
            appendNumber(out, static_cast<std::uint32_t>(member.size()));
            out += member;
        } else {
            appendNumber(out, member);
        }
    });
    const bool hasLatest = mark.latestMs != kNoTime;
    out += static_cast<char>((mark.gone ? kGoneBit : 0) | (hasLatest ? kLatestBit : 0)
                             | (mark.unmerged ? kUnmergedBit : 0)
                             | (mark.foreign ? kForeignBit : 0));
    if (hasLatest) appendNumber(out, mark.latestMs);
    if (!mark.unmerged) return;
    appendNumber(out, mark.unmerged->byte);
    appendNumber(out, mark.unmerged->line);
    appendNumber(out, mark.unmerged->insideLongLine);
}

std::pair<FileLedger::Number, FileMark> read(NumberReader& in)
{
    const auto number = in.take<FileLedger::Number>();
    FileMark mark;
    forMembers(mark, [&in]<class Member>(Member& member) {
        if constexpr (std::is_same_v<Member, std::string>)
            member = in.takeBytes(in.take<std::uint32_t>());
        else if constexpr (std::is_same_v<Member, bool>)
            member = in.take<std::uint8_t>() != 0;
        else
            member = in.take<Member>();
    });
    const unsigned bits = in.take<std::uint8_t>();
    mark.gone = (bits & kGoneBit) != 0;
    mark.foreign = (bits & kForeignBit) != 0;
    if ((bits & kLatestBit) != 0) mark.latestMs = in.take<std::int64_t>();
    if ((bits & kUnmergedBit) == 0) return {number, mark};
    mark.unmerged = FileMark::Unmerged{in.take<std::uint64_t>(), in.take<std::uint64_t>(),
                                       in.take<std::uint8_t>() != 0};
    mark.finished = mark.gone = false;  // those rows were only in memory
    return {number, mark};
}

FileHead::Prefix prefixOf(BytesView text)
{
    return {static_cast<std::uint32_t>(text.size()), crc32c(text)};
}

}  // namespace

bool FileHead::Prefix::begins(BytesView text) const
{
    return text.size() >= bytes && crc32c(text.substr(0, bytes)) == crc;
}

FileHead FileHead::of(BytesView text, std::size_t header)
{
    const std::size_t row = text.find_first_not_of("[{ \t\r\n", header);
    const std::size_t end = std::min(text.find('\n', row), header + kRowBytesMax);
    const std::size_t first = end < text.size() ? end + 1 : 0;
    return {prefixOf(text.substr(0, first)), prefixOf(text.substr(0, first + kBehindFirstRow))};
}

void FileMark::rewind()
{
    byte = unmerged->byte;
    line = unmerged->line;
    insideLongLine = unmerged->insideLongLine;
    hash = 0;
    unmerged.reset();
}

std::string FileLedger::pathOf(std::uint64_t generation) const
{
    return data_.at("source.files."
                    + std::to_string(source_ * kGenerationsKept + generation % kGenerationsKept));
}

Status FileLedger::load(BytesView cursor)
{
    NumberReader in(withoutRowOrigins(cursor));
    generation_ = in.take<std::uint64_t>();
    if (generation_ > 0) {
        const std::string path = pathOf(generation_);
        const Result<Bytes> bytes = disk_.readWhole(path);
        if (!bytes.ok() && bytes.error().code != Errc::kNotFound) return bytes.error();
        const Error lost{Errc::kCorrupt, path
            + " is missing, or does not match the buffer boxes: it records which files were "
              "read: restore the data directory from a backup"};
        if (!bytes.ok()) return lost;
        FS_TRY(const BytesView body, openSourceFile(kMagic, *bytes, kWhat).during("read " + path));
        NumberReader saved(body);
        if (saved.take<std::uint64_t>() != generation_) return lost;
        FS_TRY_STATUS(readMarks(saved.rest()));
        changed_.clear();
    }
    return readMarks(in.rest());
}

Status FileLedger::saveBeginning()
{
    Bytes body;
    for (const auto& [number, mark] : marks_)
        if (mark.skipped) write(body, number, mark);
    return disk_.writeWhole(pathForSource(beginningPath(data_), source_),
                            sealSourceFile(kMagic, body));
}

bool FileLedger::loadBeginning()
{
    const Result<Bytes> bytes = disk_.readWhole(pathForSource(beginningPath(data_), source_));
    if (!bytes.ok()) return false;
    const Result<BytesView> body = openSourceFile(kMagic, *bytes, kWhat);
    return body.ok() && readMarks(*body).ok();
}

Status FileLedger::readMarks(BytesView bytes)
{
    for (NumberReader in(bytes); !in.rest().empty();) {
        auto [number, mark] = read(in);
        if (!in.ok()) return damagedSourceFile(kWhat);
        storesForeign_ = storesForeign_ || mark.foreign;
        put(number, std::move(mark));
    }
    return {};
}

FileMark& FileLedger::change(Number number)
{
    const auto foreign = foreign_.find(number);
    if (foreign == foreign_.end() || storesForeign_) changed_.insert(number);
    return foreign != foreign_.end() ? foreign->second : marks_[number];
}

void FileLedger::put(Number number, FileMark mark)
{
    // The number of a forgotten mark may be used again for one of the other kind.
    (mark.foreign ? marks_ : foreign_).erase(number);
    if (mark.foreign) foreign_[number];
    change(number) = std::move(mark);
}

FileLedger::Number FileLedger::add(FileMark mark)
{
    const auto lastOf = [](const auto& all) { return all.empty() ? 0 : all.rbegin()->first; };
    const Number number = std::max(lastOf(marks_), lastOf(foreign_)) + 1;
    put(number, std::move(mark));
    return number;
}

Result<Bytes> FileLedger::cursor(Number current)
{
    // By now the cursors have cost about as much as writing all marks does.
    const std::size_t all = marks_.size() + foreign_.size();
    if (changed_.size() > kChangedMin && changed_.size() * changed_.size() > 2 * all) {
        const Status saved = saveAll(current);
        if (!saved.ok() && saved.error().code != Errc::kNoSpace) return saved.error();
    }
    Bytes out;
    appendNumber(out, generation_);
    write(out, current, at(current));
    for (const Number number : changed_)
        if (number != current) write(out, number, at(number));
    return out;
}

Status FileLedger::saveAll(Number current)
{
    Bytes body;
    appendNumber(body, generation_ + 1);
    std::vector<Number> forgotten;
    for (const auto* marks : {&marks_, &foreign_}) {
        std::size_t gone = 0;
        for (const auto& [number, mark] : std::views::reverse(*marks)) {
            if (mark.gone && !mark.unmerged && number != current && ++gone > kGoneKept)
                forgotten.push_back(number);
            else if (!mark.foreign || storesForeign_)
                write(body, number, mark);
        }
    }
    FS_TRY_STATUS(disk_.writeWhole(pathOf(generation_ + 1), sealSourceFile(kMagic, body)));
    for (const Number number : forgotten) {
        marks_.erase(number);
        foreign_.erase(number);
    }
    ++generation_;
    changed_.clear();
    return {};
}

std::pair<FileLedger::Number, FileMark> FileLedger::currentOf(BytesView cursor)
{
    NumberReader in(withoutRowOrigins(cursor));
    in.take<std::uint64_t>();
    return read(in);
}

}  // namespace foreshard
