#include "engine/connectors/source/files/file_reader.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kPeekBytes = 32U << 10U;
constexpr std::size_t kOpenDecodedMax = 512;

FileHead headWith(const RecordParser& parser, BytesView text)
{
    return FileHead::of(text, parser.needsHeader() ? parser.headerLength(text) : 0);
}

}  // namespace

Result<ParsedBatch> FileReader::read(FileMark& mark, std::size_t bytesMax, std::size_t recordsMax,
                                     Instant now)
{
    source_->keepUnendedLine(mark.rotated() || mark.missing);
    FS_TRY(Source::Batch batch, source_->take(bytesMax, recordsMax, now));
    FS_TRY_STATUS(pass(mark, batch.parsed));
    return std::move(batch.parsed);
}

Result<ParsedBatch> FileReader::flush(FileMark& mark)
{
    ParsedBatch parsed;
    FS_TRY_STATUS(source_->parser().flush(parsed));
    FS_TRY_STATUS(pass(mark, parsed));
    return parsed;
}

Status FileReader::pass(FileMark& mark, const ParsedBatch& parsed)
{
    for (const BytesView piece : parsed.pieces) {
        // The first read has nothing in front of it by which a change would show.
        if (const std::uint64_t at = stored_.fingerprint.bytes(); at <= head_.size()) {
            const BytesView known = BytesView(head_).substr(at, piece.size());
            if (!piece.starts_with(known)) return changedError(mark.file.path, 0, head_.size());
            head_.append(piece.substr(known.size(), kPeekBytes - head_.size()));
        }
        stored_.fingerprint.add(piece);
    }
    const RecordParser& parser = source_->parser();
    mark.finished = source_->caughtUp() && parser.pendingBytes() == 0;
    if (parsed.records.empty()) return {};
    if (!mark.head.isFull()) mark.head = headWith(parser, head_);
    mark.byte = parser.position().byte;
    mark.line = parser.position().line;
    mark.hash = stored_.fingerprint.hash();
    mark.insideLongLine = endsInsideLongLine(parsed.records.back());
    return {};
}

bool FileReader::holds()
{
    if (!source_->holdsItsPlace()) return false;
    const Result<Bytes> head = readExactly(source_->input(), 0, head_.size());
    return head.ok() && *head == head_;
}

Result<FileShelf> FileShelf::make(const SourceRequest& request, RecordFormatKind format)
{
    FileShelf shelf;
    shelf.schema_ = request.schema;
    shelf.format_ = format;
    shelf.help_ = request.help;
    shelf.finishAtEnd_ = request.finishAtEnd;
    FS_TRY(shelf.dialect_, dialectOf(request.schema, shelf.source()));
    shelf.decoding_ = {shelf.dialect_.encoding, true};
    FS_TRY(shelf.headers_, makeParser(request.schema, format, shelf.source()));
    return shelf;
}

Result<std::unique_ptr<TextInput>> FileShelf::textOf(const FileFacts& file) const
{
    FS_TRY(std::unique_ptr<Input> input, help_.doors->files->open(file));
    return std::make_unique<TextInput>(std::move(input), decoding_, finishAtEnd_);
}

Result<Bytes> FileShelf::peek(const FileFacts& file) const
{
    FS_TRY(const auto text, textOf(file));
    return readExactly(*text, 0, kPeekBytes).during(file.path);
}

Result<bool> FileShelf::mayEndIn(const FileFacts& file, const FileFacts& other) const
{
    if (file.size <= kPeekBytes) return true;
    std::vector<Bytes> ends;
    for (const FileFacts* one : {&file, &other}) {
        FS_TRY(const auto text, textOf(*one));
        FS_TRY_STATUS(readExactly(*text, 0, kPeekBytes).during(one->path));
        if (!text->isPlain()) return true;
        FS_TRY(ends.emplace_back(),
               readExactly(*text, file.size - kPeekBytes, kPeekBytes).during(one->path));
    }
    return ends.front() == ends.back();
}

FileHead FileShelf::headOf(BytesView text) const { return headWith(*headers_, text); }

bool FileShelf::hasFinalHead(BytesView text) const
{
    const bool inHeader = headers_->needsHeader() && headers_->headerLength(text) == 0;
    return text.size() >= kPeekBytes || (!inHeader && headOf(text).hasRow());
}

FileHead FileShelf::headWithLineEnd(BytesView text) const
{
    const char* const end = text.contains("\r\n") && !text.ends_with('\r') ? "\r\n" : "\n";
    return {headOf(Bytes(text) + end).firstRow, headOf(text).all};
}

std::size_t FileShelf::rowsBegin(BytesView text) const
{
    if (!headers_->needsHeader() || !dialect_.header) return 0;
    const std::size_t length = headers_->headerLength(text);
    return length == 0 ? text.size() : length;
}

bool FileShelf::isAbandoned(const FileFacts& file) const
{
    const auto text = textOf(file);
    return text.ok() && readExactly(**text, 0, kPeekBytes).ok() && (*text)->isAbandoned();
}

Status FileShelf::checkBeginsWith(const FileFacts& file, FileMark mark)
{
    constexpr FileLedger::Number kOfNoMark = 0;
    mark.file = file;
    FS_TRY_STATUS(open(kOfNoMark, mark));
    close(kOfNoMark);
    return {};
}

Error FileShelf::explained(const Error& error, const FileFacts& file) const
{
    if (format_ != RecordFormatKind::kCsv || dialect_.unionByName) return error;
    StreamSchema tolerant = schema_;
    tolerant.dialect.emplace_back("union-by-name=true");
    const Result<Bytes> text = peek(file);
    const auto parser = makeParser(tolerant, format_, source());
    if (!text.ok() || !parser.ok()) return error;
    const Bytes header = text->substr(0, headers_->headerLength(*text));
    if (!(*parser)->resumeAt({}, header, Before::kLineEnd).ok()
        || (*parser)->missingColumns().empty())
        return error;
    return error.withSuffix(kUnionByNameHint);
}

Result<FileReader*> FileShelf::open(FileLedger::Number number, const FileMark& mark)
{
    const std::string& path = mark.file.path;
    auto reader = std::make_unique<FileReader>();
    FS_TRY(auto text, textOf(mark.file));
    if (mark.byte > 0) text->wasRead();
    FS_TRY(reader->head_, readExactly(*text, 0, kPeekBytes).during(path));
    if (!mark.head.all.begins(reader->head_)) return changedError(path, 0, mark.head.all.bytes);
    FS_TRY(auto parser, makeParser(schema_, format_, source()));
    parser->deferFields(help_.deferBytesMin);
    reader->stored_.insideLongLine = mark.insideLongLine;
    reader->file_ = mark.file.id;
    if (auto known = evicted_.extract(number); known && known.mapped().first == mark.file.id) {
        reader->stored_.fingerprint = std::move(known.mapped().second);
        reader->stored_.readInThisRun = true;
    }
    FS_TRY(reader->source_,
           TextSource::open({path, 0, finishAtEnd_}, std::move(text), std::move(parser),
                            {mark.byte, mark.line, 0, mark.hash}, &reader->stored_));
    makeRoom();
    open_[number] = std::move(reader);
    return use(number);
}

void FileShelf::evict(FileLedger::Number number)
{
    const std::unique_ptr<FileReader> reader = std::move(open_.extract(number).mapped());
    SourceFingerprint& known = reader->stored_.fingerprint;
    known.cutTo(known.bytes() - known.bytes() % SourceFingerprint::kBlockBytes);
    // A copy does not keep the buffer of the incomplete block.
    if (known.bytes() > 0 && !reader->source().caughtUp())
        evicted_[number] = {reader->file_, known};
}

// A compressed or transcoded file that is closed before its end must be decoded again.
void FileShelf::makeRoom()
{
    if (open_.size() < kOpenMax) return;
    const auto worth = [](const auto& one) {
        TextSource& source = one.second->source();
        return std::pair(!source.input().isPlain() && !source.caughtUp(), one.second->used_);
    };
    const auto least = std::ranges::min_element(open_, {}, worth);
    if (!worth(*least).first || open_.size() >= kOpenDecodedMax) evict(least->first);
}

Result<FileReader*> FileShelf::rewind(FileLedger::Number number, FileMark& mark)
{
    FS_TRY_STATUS(open(number, mark));
    evict(number);
    FileMark earlier = mark;
    earlier.rewind();
    FS_TRY(FileReader* const reader, open(number, earlier));
    earlier.hash = reader->stored_.fingerprint.hash();
    mark = std::move(earlier);
    return reader;
}

FileReader* FileShelf::find(FileLedger::Number number) const
{
    const auto found = open_.find(number);
    return found == open_.end() ? nullptr : found->second.get();
}

FileReader* FileShelf::use(FileLedger::Number number)
{
    FileReader* const reader = find(number);
    if (reader != nullptr) reader->used_ = ++uses_;
    return reader;
}

}  // namespace foreshard
