#include "engine/connectors/sink/row_text.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/model/output_layout.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/spreadsheet_text.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <vector>

namespace foreshard {
namespace {

// The fields around the cells. In a pipeline their names leave all usual column names free.
struct RowFraming {
    BytesView csvHeader;
    BytesView csvHeaderEnd;
    std::array<BytesView, 4> jsonNames;  // before shard, n, i and of
    BytesView jsonCrc;
    std::array<BytesView, 7> reserved;
};
constexpr RowFraming kOperatorRows{"shard,n,i,of,offset,key,",
                                   ",crc\n",
                                   {"{\"shard\":", ",\"n\":", ",\"i\":", ",\"of\":"},
                                   ",\"crc\":\"",
                                   {"shard", "n", "i", "of", "offset", "key", "crc"}};
constexpr RowFraming kPipelineRows{"_shard,_n,_i,_of,",
                                   ",_crc\n",
                                   {"{\"_shard\":", ",\"_n\":", ",\"_i\":", ",\"_of\":"},
                                   ",\"_crc\":\"",
                                   {"_shard", "_n", "_i", "_of", "_crc"}};
constexpr std::array<BytesView, 4> kCsvSeparators = {"", ",", ",", ","};
constexpr std::size_t kCrcDigits = 8;
constexpr BytesView kJsonEnd = "\"}\n";

const RowFraming& framingOf(BytesView columns)
{
    return columns.starts_with(kOutputMark) ? kPipelineRows : kOperatorRows;
}

Bytes hex(std::uint32_t value)
{
    constexpr char kDigits[] = "0123456789abcdef";
    Bytes text(kCrcDigits, '0');
    for (std::size_t i = kCrcDigits; i-- > 0; value >>= 4U)
        text[i] = kDigits[value & 15U];
    return text;
}

// Takes fixed words and numbers off the front of a row.
class RowReader {
public:
    explicit RowReader(BytesView text) : text_(text) {}
    void word(BytesView wanted)
    {
        ok_ = ok_ && text_.starts_with(wanted);
        if (ok_) text_.remove_prefix(wanted.size());
    }
    template <class Number>
    Number number()
    {
        Number value = 0;
        const auto [end, error] = std::from_chars(text_.data(), text_.data() + text_.size(), value);
        ok_ = ok_ && error == std::errc{};
        if (ok_) text_.remove_prefix(static_cast<std::size_t>(end - text_.data()));
        return value;
    }
    bool ok() const { return ok_; }

private:
    BytesView text_;
    bool ok_ = true;
};

// Length of the first row with its line end; 0 when `text` ends before the row does. In csv a line
// end within quotes belongs to the key.
std::size_t rowLength(SinkFormat format, BytesView text)
{
    if (format == SinkFormat::kJsonl) return text.find('\n') + 1;
    bool quoted = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '"') quoted = !quoted;
        if (text[i] == '\n' && !quoted) return i + 1;
    }
    return 0;
}

// The names of the columns, each as it stands in front of a cell of jsonl or in a csv header.
// Underscores are appended to a name that the row already has.
std::vector<Bytes> namesIn(BytesView columns, SinkFormat format)
{
    const auto& reserved = framingOf(columns).reserved;
    columns = cellNamesOf(columns);
    const auto written = [format](BytesView name) {
        return format == SinkFormat::kCsv ? csvField(name) : ',' + jsonString(name) + ':';
    };
    std::vector<Bytes> names;
    for (std::size_t at = 0; at <= columns.size();) {
        const std::size_t end = std::min(columns.find('\n', at), columns.size());
        Bytes name(columns.substr(at, end - at));
        if (std::ranges::count(reserved, BytesView(name)) > 0) name += '_';
        Bytes text = written(name);
        while (std::ranges::count(names, text) > 0)
            text = written(name += '_');
        names.push_back(std::move(text));
        at = end + 1;
    }
    return names;
}

void appendDigits(Bytes& out, std::integral auto number)
{
    std::array<char, 20> digits{};
    const char* const end = std::to_chars(digits.begin(), digits.end(), number).ptr;
    out.append(digits.data(), static_cast<std::size_t>(end - digits.data()));
}

void appendJson(Bytes& out, const OutputRow& row, bool keyed, const std::vector<Bytes>& names)
{
    if (keyed)
        out += ",\"offset\":" + std::to_string(row.offset) + ",\"key\":" + jsonString(row.key);
    for (std::size_t cell = 0; cell < row.cells.size(); ++cell)
        out.append(names[cell]).append(jsonCell(row.cells[cell]));
}

Bytes csvText(BytesView text, FormulaCells* formulas)
{
    if (formulas == nullptr || !startsFormula(text)) return csvField(text);
    if (formulas->escape) return csvField(escapeFormula(text));
    formulas->written = true;
    return csvField(text);
}

// Without an early exit, so that the compiler can check many bytes at once.
bool isPlainCsv(BytesView text)
{
    std::uint8_t special = 0;
    for (const char c : text)
        special |= static_cast<std::uint8_t>((c == ',') | (c == '"') | (c == '\n') | (c == '\r'));
    return special == 0 && !text.empty() && !startsFormula(text);
}

void appendCsv(Bytes& out, const OutputRow& row, bool keyed, FormulaCells* formulas)
{
    if (keyed) out += ',' + std::to_string(row.offset) + ',' + csvText(row.key, formulas);
    for (const Cell& cell : row.cells) {
        out += ',';
        const auto* const text = std::get_if<BytesView>(&cell);
        const auto* const exact = std::get_if<ExactNumber>(&cell);
        if (exact != nullptr && exact->scale == 0)
            appendDigits(out, exact->digits);
        else if (text == nullptr)
            out += csvCell(cell);
        else if (isPlainCsv(*text))
            out += *text;
        else
            out += text->empty() && !keyed ? "\"\"" : csvText(*text, formulas);
    }
}

void appendCrc(Bytes& out, std::size_t begin, SinkFormat format, const RowFraming& framing)
{
    const Bytes crc = hex(crc32c(BytesView(out).substr(begin)));
    if (format == SinkFormat::kJsonl) {
        out.append(framing.jsonCrc).append(crc).append(kJsonEnd);
    } else {
        out.append(",").append(crc).append("\n");
    }
}

}  // namespace

Bytes sinkHeader(SinkFormat format, BytesView columns)
{
    if (format == SinkFormat::kJsonl) return {};
    Bytes header(framingOf(columns).csvHeader);
    for (const Bytes& name : namesIn(columns, format))
        header += name + ',';
    header.pop_back();
    return header.append(framingOf(columns).csvHeaderEnd);
}

bool isSinkHeader(BytesView line)
{
    const RowFraming& framing = line.starts_with('_') ? kPipelineRows : kOperatorRows;
    return line.starts_with(framing.csvHeader) && line.ends_with(framing.csvHeaderEnd);
}

Result<Bytes> rowsText(SinkFormat format, const OutputBatch& batch, FormulaCells* formulas)
{
    Bytes out;
    out.reserve(batch.packed.size() * 3);
    OutputUnpacker rows(batch.packed);
    OutputRow row;
    std::uint32_t i = 0;
    const std::vector<Bytes> names = namesIn(batch.columns, format);
    const RowFraming& framing = framingOf(batch.columns);
    const bool keyed = &framing == &kOperatorRows;
    const auto& words = format == SinkFormat::kJsonl ? framing.jsonNames : kCsvSeparators;
    const Bytes frame = Bytes(words[0]) + std::to_string(batch.shard.value) + Bytes(words[1])
                        + std::to_string(batch.n) + Bytes(words[2]);
    const Bytes count = Bytes(words[3]) + std::to_string(batch.rows);
    while (rows.next(row)) {
        if (row.cells.size() != names.size()) break;
        const std::size_t begin = out.size();
        appendDigits(out += frame, ++i);
        out += count;
        if (format == SinkFormat::kJsonl)
            appendJson(out, row, keyed, names);
        else
            appendCsv(out, row, keyed, formulas);
        appendCrc(out, begin, format, framing);
    }
    FS_TRY_STATUS(rows.status());
    if (i == batch.rows && i > 0) return out;
    return Error{Errc::kCorrupt,
                 "outputs of shard " + std::to_string(batch.shard.value) + ", frame "
                     + std::to_string(batch.n) + ": " + std::to_string(i) + " rows instead of "
                     + std::to_string(batch.rows) + ": the message is damaged and will be resent"};
}

Result<SinkRow> readRow(SinkFormat format, BytesView text)
{
    const Error noRow{Errc::kCorrupt,
                      "this is not a row of a sink file: another program wrote there: restore the "
                      "file from a backup"};
    const std::size_t length = rowLength(format, text);
    if (length == 0)
        return Error{Errc::kGap, "the row is incomplete: the write was torn: truncate it"};
    const BytesView line = text.substr(0, length);
    const bool json = format == SinkFormat::kJsonl;
    const RowFraming& framing =
        line.starts_with(kPipelineRows.jsonNames[0]) ? kPipelineRows : kOperatorRows;
    const auto& words = json ? framing.jsonNames : kCsvSeparators;
    const BytesView before = json ? framing.jsonCrc : BytesView(",");
    const BytesView behind = json ? kJsonEnd : BytesView("\n");
    const std::size_t tail = before.size() + kCrcDigits + behind.size();
    if (length <= tail || !line.ends_with(behind)) return noRow;
    const BytesView body = line.substr(0, length - tail);
    if (line.substr(body.size(), before.size()) != before) return noRow;
    if (line.substr(body.size() + before.size(), kCrcDigits) != hex(crc32c(body))) return noRow;
    RowReader reader(body);
    SinkRow row;
    row.bytes = length;
    reader.word(words[0]);
    row.shard.value = reader.number<std::uint32_t>();
    reader.word(words[1]);
    row.n = reader.number<std::uint64_t>();
    reader.word(words[2]);
    row.i = reader.number<std::uint32_t>();
    reader.word(words[3]);
    row.of = reader.number<std::uint32_t>();
    if (!reader.ok() || row.i == 0 || row.i > row.of) return noRow;
    return row;
}

}  // namespace foreshard
