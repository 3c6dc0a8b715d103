#include "engine/connectors/sink/row_text.h"

#include "engine/common/base/byte_scan.h"
#include "engine/common/base/crc32c.h"
#include "engine/common/model/rows/output_layout.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/spreadsheet_text.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <charconv>
#include <cmath>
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

std::array<char, kCrcDigits> hex(std::uint32_t value)
{
    constexpr char kDigits[] = "0123456789abcdef";
    std::array<char, kCrcDigits> text{};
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
std::vector<Bytes> namesIn(BytesView columns, SinkFormat format, Formulas formulas)
{
    std::array<BytesView, 7> reserved = {};
    if (!isPlain(format)) reserved = framingOf(columns).reserved;
    else if (&framingOf(columns) == &kOperatorRows) reserved = {"key"};
    columns = cellNamesOf(columns);
    const auto written = [format, formulas](BytesView name) {
        if (!isCsv(format)) return ',' + jsonString(name) + ':';
        return formulas == Formulas::kRaw ? csvField(name) : csvField(escapeFormula(name));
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

// Writes the rows of one batch.
class RowTextWriter {
public:
    RowTextWriter(SinkFormat format, const OutputBatch& batch, Formulas formulas)
        : out_(batch.packed.size() * (isCsv(format) ? 3 : 4) / 2),
          names_(namesIn(batch.columns, format, formulas)),
          framing_(framingOf(batch.columns)),
          formulas_(formulas),
          csv_(isCsv(format)),
          plain_(isPlain(format)),
          keyed_(&framing_ == &kOperatorRows)
    {
        const auto& words = csv_ ? kCsvSeparators : framing_.jsonNames;
        frame_ = Bytes(words[0]) + std::to_string(batch.shard.value) + Bytes(words[1])
                 + std::to_string(batch.n) + Bytes(words[2]);
        count_ = Bytes(words[3]) + std::to_string(batch.rows);
    }

    std::size_t cells() const { return names_.size(); }
    Bytes take() { return out_.take(); }

    void add(const OutputRow& row, std::uint32_t i)
    {
        const std::size_t begin = out_.size();
        if (!plain_) {
            out_.append(frame_);
            addDigits(i);
            out_.append(count_);
        }
        if (keyed_) addKey(row);
        for (std::size_t cell = 0; cell < row.cells.size(); ++cell) {
            if (csv_) {
                if (cell > 0 || keyed_ || !plain_) out_.append(',');
                addCsv(row.cells[cell]);
            } else {
                const bool first = cell == 0 && !keyed_ && plain_;
                if (first) out_.append('{');
                out_.append(BytesView(names_[cell]).substr(first ? 1 : 0));
                addJson(row.cells[cell]);
            }
        }
        if (plain_) return out_.append(csv_ ? "\n" : "}\n");
        const auto crc = hex(crc32c(out_.view().substr(begin)));
        out_.append(csv_ ? "," : framing_.jsonCrc);
        out_.append({crc.data(), crc.size()});
        out_.append(csv_ ? "\n" : kJsonEnd);
    }

private:
    void addDigits(std::uint64_t number)
    {
        char* const to = out_.room(kScalarTextMax);
        out_.commit(std::to_chars(to, to + kScalarTextMax, number).ptr);
    }

    bool addScalar(const Cell& cell)
    {
        const char* const end = writeScalar(out_.room(kScalarTextMax), cell);
        if (end != nullptr) out_.commit(end);
        return end != nullptr;
    }

    void addKey(const OutputRow& row)
    {
        if (!plain_) {
            out_.append(csv_ ? "," : ",\"offset\":");
            addDigits(row.offset);
            out_.append(',');
        }
        if (csv_) return addCsvText(row.key);
        out_.append(plain_ ? "{\"key\":" : "\"key\":");
        addJson(row.key);
    }

    void addCsvText(BytesView text)
    {
        if (formulas_ == Formulas::kEscaped && startsFormula(text))
            return out_.append(csvField(escapeFormula(text)));
        if (isAsciiWithout<',', '"'>(text)) return out_.append(text);
        out_.append(csvField(text));
    }

    void addCsv(const Cell& cell)
    {
        if (const auto* const text = std::get_if<BytesView>(&cell))
            return text->empty() && !keyed_ ? out_.append("\"\"") : addCsvText(*text);
        if (!addScalar(cell)) out_.append(csvCell(cell));
    }

    void addJson(const Cell& cell)
    {
        const auto* const text = std::get_if<BytesView>(&cell);
        if (text != nullptr ? isAsciiWithout<'"', '\\'>(*text)
                            : std::holds_alternative<EventTime>(cell)) {
            out_.append('"');
            if (text != nullptr) out_.append(*text);
            else addScalar(cell);
            return out_.append('"');
        }
        const auto* const number = std::get_if<Number>(&cell);
        if (std::holds_alternative<std::monostate>(cell)
            || (number != nullptr && !std::isfinite(number->value)))
            return out_.append("null");
        if (!addScalar(cell)) out_.append(jsonCell(cell));
    }

    ByteWriter out_;
    std::vector<Bytes> names_;
    const RowFraming& framing_;
    Formulas formulas_;
    Bytes frame_;  // the fields before i
    Bytes count_;  // and after it
    bool csv_;
    bool plain_;
    bool keyed_;
};

}  // namespace

Bytes sinkHeader(SinkFormat format, BytesView columns, Formulas formulas)
{
    if (!isCsv(format)) return {};
    const RowFraming& framing = framingOf(columns);
    Bytes header(!isPlain(format) ? framing.csvHeader : &framing == &kOperatorRows ? "key," : "");
    for (const Bytes& name : namesIn(columns, format, formulas))
        header += name + ',';
    header.pop_back();
    return header.append(isPlain(format) ? "\n" : framing.csvHeaderEnd);
}

std::optional<Bytes> sinkHeaderIn(BytesView text, SinkFormat format, BytesView columns)
{
    for (const Formulas formulas : {Formulas::kEscaped, Formulas::kRaw})
        if (Bytes header = sinkHeader(format, columns, formulas); text.starts_with(header))
            return header;
    return std::nullopt;
}

Bytes plainFileStart(SinkFormat format, BytesView columns, Formulas formulas)
{
    if (isCsv(format)) return sinkHeader(format, columns, formulas);
    if (&framingOf(columns) == &kOperatorRows) return "{\"key\":";
    return '{' + namesIn(columns, format, formulas).front().substr(1);
}

bool isSinkHeader(BytesView line)
{
    const RowFraming& framing = line.starts_with('_') ? kPipelineRows : kOperatorRows;
    return line.starts_with(framing.csvHeader) && line.ends_with(framing.csvHeaderEnd);
}

Result<Bytes> rowsText(SinkFormat format, const OutputBatch& batch, Formulas formulas)
{
    RowTextWriter writer(format, batch, formulas);
    OutputUnpacker rows(batch.packed);
    std::uint32_t i = 0;
    for (OutputRow row; rows.next(row) && row.cells.size() == writer.cells();)
        writer.add(row, ++i);
    FS_TRY_STATUS(rows.status());
    if (i == batch.rows && i > 0) return writer.take();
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
    if (!std::ranges::equal(line.substr(body.size() + before.size(), kCrcDigits),
                            hex(crc32c(body))))
        return noRow;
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
