#include "engine/job/archive/row_reparser.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/format/source_uri.h"

namespace foreshard {
namespace {

constexpr std::size_t kCachedParsersMax = 256;

// Such a record is not a whole row of the source, so no job can read it.
bool isFragment(const RecordView& record, bool ofMessages)
{
    const RejectReason reason = record.reason;
    return record.raw.empty() || reason == RejectReason::kTooLong
           || reason == RejectReason::kTornRow || reason == RejectReason::kGrownLine
           || reason == RejectReason::kLostInput || endsInsideLongLine(record)
           || (ofMessages
               && (isEmpty(reason) || reason == RejectReason::kNotJson
                   || reason == RejectReason::kUndecodable || record.kind == RecordKind::kHeader));
}

Bytes joinedRows(std::span<const RecordView> rows)
{
    Bytes text;
    for (const RecordView& record : rows)
        text += record.raw;
    return text;
}

SourceUri uriOfSource(const StreamSchema& schema, std::size_t source)
{
    return parseSourceUri(schemaOfSource(schema, source)->source).value();
}

// Such as ORDERS{0..7}. Each name of a range is an input partition.
bool hasNameRange(const std::string& uri)
{
    const std::string text = percentDecoded(uri);
    return text.find('}', text.find("..", text.find('{'))) != std::string::npos;
}

}  // namespace

RowReparser::RowReparser(ReplayRequest request)
    : request_(std::move(request)), nextExpected_(request_.archive.begin())
{
    const StreamSchema& wanted = request_.wanted;
    for (std::size_t i = 0; i < std::max<std::size_t>(1, wanted.sources.size()); ++i) {
        sources_.push_back(&*uriOfSource(request_.stored, i).connector->source);
        hasHeader_.push_back(uriOfSource(wanted, i).format == RecordFormatKind::kCsv
                             && dialectOf(wanted, i)->header);
    }
    mixesPartitions_ = sources_.front()->mixesPartitions
                       || (readsMessages() && hasNameRange(request_.stored.source));
    if (!wanted.sources.empty()) request_.messageHeader.clear();
}

Result<StoredBatch> RowReparser::nextBatch(std::span<const FrameEntry>& frames,
                                           std::span<const FrameEntry>* taken)
{
    while (!frames.empty()) {
        const std::span<const FrameEntry> entries = takeBatch(frames);
        if (entries.front().batch < request_.archive.firstBatch()) continue;
        FS_TRY(StoredBatch batch, readBatch(request_.archive, entries));
        for (const RecordView& record : batch.records) {
            if (record.kind == RecordKind::kData && record.raw.empty()) ++request_.progress.retried;
            if (record.offset == nextExpected_++) continue;
            return Error{Errc::kGap, "the record at offset " + std::to_string(nextExpected_ - 1)
                                         + " is missing: the buffer boxes are damaged: see "
                                           "`foreshard verify`"};
        }
        if (taken != nullptr) *taken = entries;
        if (!batch.records.empty()) return batch;
    }
    return StoredBatch{};
}

Result<std::unique_ptr<RecordParser>> RowReparser::newParser(const RowOrigin& origin,
                                                             std::size_t source)
{
    StreamSchema schema = request_.wanted;
    if (isOfSet(origin)) schema.dialect.emplace_back("union-by-name=true");
    FS_TRY(auto parser, makeParser(schema, uriOfSource(schema, source).format, source));
    FS_TRY_STATUS(parser->resumeAt({}, headers_[origin.number], Before::kOtherLines));
    return parser;
}

// For the first rows of an origin. The new stream gets a header where retention has deleted it.
Status RowReparser::parseWithHeader(std::span<const RecordView> rows, const RowOrigin& origin,
                                    ParsedBatch& out)
{
    FS_CHECK(!rows.empty());
    const RecordView& front = rows.front();
    FS_TRY(const auto parser, newParser(origin, front.source));
    Bytes text;
    if (origin.lines > 0 && front.kind != RecordKind::kHeader && request_.archive.begin() > 0) {
        FS_TRY(text, heads_.read(request_, origin, front.source));
        text.resize(std::min(text.size(), parser->headerLength(text)));
    }
    std::size_t row = out.records.size();
    FS_TRY_STATUS(parser->feed(text + joinedRows(rows), true, out));
    Bytes& header = headers_[origin.number];
    for (; row < out.records.size() && header.empty(); ++row)
        if (out.records.kinds[row] == RecordKind::kHeader) header = out.records.raw[row];
    if (header.empty() || !isOfSet(origin)) return {};
    if (const std::vector<std::string> missing = parser->missingColumns(); !missing.empty())
        lackedColumns_.try_emplace(front.source, missing.front(), origin.name);
    return {};
}

Status RowReparser::parseWholeRows(std::span<const RecordView> rows, const RowOrigin& origin,
                                   ParsedBatch& out)
{
    const std::size_t source = rows.front().source;
    if (referenced_.isReference(rows.front()))
        return referenced_.parse(source, origin, rows.size(), out);
    const Bytes& header = headers_.try_emplace(origin.number, request_.messageHeader).first->second;
    if (header.empty() && hasHeader_.at(source)) return parseWithHeader(rows, origin, out);
    if (parsers_.size() > kCachedParsersMax) parsers_.clear();
    std::unique_ptr<RecordParser>& parser = parsers_[{source, header}];
    // Without a header, the first row of a CSV file sets the number of its columns.
    if (!parser || origin.lines == 0) {
        FS_TRY(parser, newParser(origin, source));
    }
    if (!readsMessages(source)) return parser->feed(joinedRows(rows), true, out);
    std::vector<RowCut> cuts;
    for (const RecordView& record : rows)
        cuts.push_back({record.raw.size()});
    parser->feedRows(joinedRows(rows), cuts, out);
    return {};
}

Status RowReparser::parse(std::span<const RecordView> rows, RowOrigin& origin, ParsedBatch& out)
{
    const std::size_t firstRow = out.records.size();
    const auto fragment = [this](const RecordView& one) {
        if (referenced_.isReference(one)) return false;
        return isFragment(one, readsMessages(one.source));
    };
    for (auto first = rows.begin(), end = first; first != rows.end(); first = end) {
        end = std::find_if(first, rows.end(), fragment);
        if (end != first) {
            FS_TRY_STATUS(parseWholeRows({first, end}, origin, out));
        } else {
            RecordView kept = *end++;
            kept.raw = out.pieces.emplace_back(out.arena.store(kept.raw));
            reject(kept, kept.kind == RecordKind::kData ? RejectReason::kComment : kept.reason);
            if (first->kind == RecordKind::kHeader) {
                kept.kind = RecordKind::kHeader;
                headers_[origin.number] = kept.raw;
            }
            out.records.append(kept);
            out.lines.push_back(0);
        }
        for (const RecordView& record : std::span(first, end))
            origin.lines += lineFeeds(record.raw);
    }
    // Counted back, so that an inserted header does not shift the others.
    std::uint64_t line = origin.lines + 1;
    for (std::size_t row = out.records.size(); row-- > firstRow;)
        out.lines[row] = line -= lineFeeds(out.records.raw[row]);
    return {};
}

Status RowReparser::finish() const
{
    for (const auto& [source, lacked] : lackedColumns_) {
        if (dialectOf(request_.wanted, source)->unionByName) continue;
        return Error{Errc::kInvalid, "csv column '" + lacked.first + "' not found in "
                                         + lacked.second + ": check its spelling"
                                         + kUnionByNameHint};
    }
    request_.progress.complete = true;
    return {};
}

}  // namespace foreshard
