#include "engine/connectors/source/files/file_copies.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <array>
#include <ranges>

namespace foreshard {
namespace {

// Fewer equal rows at the start of two different files may be chance. Logs often share a banner.
constexpr std::size_t kSharedRowsMin = 2;
constexpr std::size_t kSharedLogLinesMin = 8;
constexpr std::size_t kCandidatesPerKeyMax = 8;

std::uint64_t signatureOf(std::size_t bytes, std::uint32_t crc)
{
    return static_cast<std::uint64_t>(bytes) << 32U | crc;
}

std::size_t laterBytesOf(const FileHead& head)
{
    return head.hasRow() ? head.all.bytes - std::min(head.all.bytes, head.firstRow.bytes) : 0;
}

// Of the bytes of the head that follow the first row, or of the whole head if there are none. A CRC
// is affine in its start value, so the effect of the header and the first row can be removed.
std::uint64_t signatureOfLaterRows(const FileHead& head)
{
    static constexpr std::array<char, FileHead::kBehindFirstRow> kZeros{};
    const BytesView zeros(kZeros.data(), std::min(laterBytesOf(head), kZeros.size()));
    if (zeros.empty()) return signatureOf(0, head.all.crc);
    return signatureOf(zeros.size(),
                       head.all.crc ^ crc32c(zeros, head.firstRow.crc) ^ crc32c(zeros));
}

// Lines with only brackets and delimiters, and comments, are no rows.
std::size_t countRowsIn(BytesView text, BytesView comment)
{
    const auto isRow = [comment](const auto& part) {
        const BytesView line(part);
        return line.find_first_not_of("[]{},; \t\r") != BytesView::npos
               && (comment.empty() || !line.starts_with(comment));
    };
    return static_cast<std::size_t>(std::ranges::count_if(std::views::split(text, '\n'), isRow));
}

Bytes withOtherLineEnds(BytesView text)
{
    const bool hasReturns = text.contains("\r\n");
    Bytes converted;
    for (const char c : text) {
        if (c == '\n' && !hasReturns) converted += '\r';
        if (c != '\r') converted += c;
    }
    return converted;
}

// The rows of a file in steps, without carriage returns.
struct RowStream {
    static constexpr std::size_t kStepBytes = 64U << 10U;

    std::unique_ptr<TextInput> input;
    std::uint64_t position = 0;
    Bytes rest = {};

    // Shorter than kStepBytes only at the end.
    Result<Bytes> next()
    {
        while (rest.size() < kStepBytes) {
            FS_TRY(Bytes more, readExactly(*input, position, kStepBytes));
            if (more.empty()) break;
            position += more.size();
            std::erase(more, '\r');
            rest += more;
        }
        Bytes step = rest.substr(0, kStepBytes);
        rest.erase(0, step.size());
        return step;
    }
};

Result<RowStream> rowStreamOf(const FileShelf& shelf, const FileFacts& file)
{
    FS_TRY(auto input, shelf.textOf(file));
    FS_TRY(const Bytes start, readExactly(*input, 0, RowStream::kStepBytes));
    return RowStream{std::move(input), shelf.rowsBegin(start)};
}

}  // namespace

Error copyError(const std::string& path, const std::string& original)
{
    return Error{Errc::kStale, printable(path) + " repeats rows of " + printable(original)
                                   + ": it is a copy, so they would be counted twice"}
        .withAdvice(
            "move it to another folder, or set allow_copies = 'true' or --allow-copies if "
            "its rows are new");
}

FileCopies::FileCopies(FileShelf& shelf, const FileLedger& ledger, bool followsRotation)
    : shelf_(shelf), ledger_(ledger), followsRotation_(followsRotation)
{
    for (const auto* marks : {&ledger.foreignMarks(), &ledger.marks()})
        for (const Number number : std::views::keys(*marks))
            add(number);
}

void FileCopies::add(Number number)
{
    const FileMark& mark = ledger_.at(number);
    if (mark.skipped || (mark.missing && mark.byte == 0)) return;
    byLaterRows_.emplace(signatureOfLaterRows(mark.head), number);
    if (mark.head.hasRow()) byFirstRow_.emplace(mark.head.firstRow.crc, number);
}

std::vector<FileLedger::Number> FileCopies::candidatesFor(const FileHead& head,
                                                          BytesView text) const
{
    std::vector<Number> found;
    const auto addNewest = [&found](const Index& index, std::uint64_t key, const auto& fits) {
        const auto [first, last] = index.equal_range(key);
        const auto newest = std::ranges::subrange(first, last) | std::views::values
                            | std::views::reverse | std::views::take(kCandidatesPerKeyMax);
        for (const Number number : newest)
            if (fits(number) && !std::ranges::contains(found, number)) found.push_back(number);
    };
    const auto always = [](Number) { return true; };
    addNewest(byLaterRows_, signatureOf(0, head.all.crc), always);
    if (!head.hasRow()) return found;
    // The head of a shorter file ends at one of these lines.
    const BytesView later = text.substr(std::min<std::size_t>(head.firstRow.bytes, text.size()))
                                .substr(0, FileHead::kBehindFirstRow);
    std::uint32_t crc = 0;
    for (std::size_t at = 0; at < later.size();) {
        const std::size_t end = std::min(later.find('\n', at), later.size() - 1) + 1;
        crc = crc32c(later.substr(at, end - at), crc);
        addNewest(byLaterRows_, signatureOf(at = end, crc), always);
    }
    addNewest(byFirstRow_, head.firstRow.crc,
              [&](Number number) { return !head.isFull() || !ledger_.at(number).head.isFull(); });
    return found;
}

Result<std::optional<std::string>> FileCopies::originalOf(const FileMark& fresh)
{
    FS_TRY(const Bytes text, shelf_.peek(fresh.file));
    if (countRowsIn(BytesView(text).substr(shelf_.rowsBegin(text)), shelf_.dialect().comment) == 0)
        return std::optional<std::string>();
    const Bytes converted = withOtherLineEnds(text);
    for (const Start& start :
         {Start{text, fresh.head}, Start{converted, shelf_.headOf(converted), true}}) {
        for (const Number number : candidatesFor(start.head, start.text)) {
            const FileMark& known = ledger_.at(number);
            FS_TRY(const bool isCopy, repeats(fresh, start, known));
            if (isCopy) return std::optional(known.file.path);
        }
    }
    return std::optional<std::string>();
}

Result<bool> FileCopies::repeats(const FileMark& fresh, const Start& start, const FileMark& known)
{
    const BytesView text = start.text;
    const std::size_t later = laterBytesOf(known.head);
    const BytesView laterRows =
        text.substr(std::min<std::size_t>(start.head.firstRow.bytes, text.size())).substr(0, later);
    const bool hasOtherHeader =
        later > 0 && !known.head.all.begins(text)
        && signatureOf(laterRows.size(), crc32c(laterRows)) == signatureOfLaterRows(known.head);
    const bool isSavedAgain = hasOtherHeader || (start.isConverted && known.head.all.begins(text));
    if (known.file.path == fresh.file.path && isSavedAgain && !known.gone) return true;
    if (followsRotation_ && known.family == fresh.family) return false;
    if (!known.missing && !known.gone && known.file.id != fresh.file.id) {
        const Result<Bytes> theirs = shelf_.peek(known.file);
        if (theirs.ok() && known.head.all.begins(*theirs))
            return repeatsFile(fresh.file, known.file);
    }
    if (hasOtherHeader) return known.head.isFull();
    return known.foreign ? false : repeatsMissing(fresh, start, known);
}

Result<bool> FileCopies::repeatsFile(const FileFacts& fresh, const FileFacts& known)
{
    FS_TRY(RowStream ours, rowStreamOf(shelf_, fresh));
    FS_TRY(RowStream theirs, rowStreamOf(shelf_, known));
    const std::size_t rowsMin =
        shelf_.format() == RecordFormatKind::kLines ? kSharedLogLinesMin : kSharedRowsMin;
    for (std::size_t rows = 0;;) {
        FS_TRY(Bytes a, ours.next());
        FS_TRY(Bytes b, theirs.next());
        if (a.size() > b.size()) std::swap(a, b);
        if (!b.starts_with(a)) return false;
        if (rows < rowsMin) rows += countRowsIn(a, shelf_.dialect().comment);
        if (a.size() < RowStream::kStepBytes) return rows >= (a.size() == b.size() ? 1 : rowsMin);
    }
}

// Only the checksums of what was read are left of `known`.
Result<bool> FileCopies::repeatsMissing(const FileMark& fresh, const Start& start,
                                        const FileMark& known)
{
    const BytesView text = start.text;
    if (known.byte == 0 || !known.head.all.begins(text)) return false;
    const BytesView read = text.substr(0, known.byte);
    const std::size_t rows = countRowsIn(read.substr(std::min(shelf_.rowsBegin(text), read.size())),
                                         shelf_.dialect().comment);
    if (rows < (text.size() == known.byte || known.head.isFull() ? 1 : kSharedRowsMin))
        return false;
    if (start.isConverted) return true;
    const Status holds = shelf_.checkBeginsWith(fresh.file, known);
    if (holds.ok() || holds.error().code == Errc::kGap) return true;
    if (holds.error().code == Errc::kNotFound) return holds.error();
    return false;
}

}  // namespace foreshard
