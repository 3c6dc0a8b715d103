#include "engine/connectors/broker/message_rows.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/hex.h"
#include "engine/connectors/encoding/json_output.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/row_shaper.h"
#include "engine/connectors/format/table_fields.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

constexpr BytesView kHeaderPrefix = "_header.";
constexpr BytesView kJsonBlanks = " \t\r\n";
constexpr std::size_t kNowhere = BytesView::npos;

void writeOnOneLine(BytesView json, Bytes& out)
{
    if (json.find('\n') == kNowhere) {
        out.append(json);
        return;
    }
    bool inText = false;
    bool escaped = false;
    for (const char c : json) {
        if (c == '"' && !escaped) inText = !inText;
        escaped = c == '\\' && !escaped;
        if (c != '\n')
            out.push_back(c);
        else
            out.append(inText ? "\\n" : " ");
    }
}

BytesView behindBlanks(BytesView json)
{
    return json.substr(std::min(json.size(), json.find_first_not_of(kJsonBlanks)));
}

// `out` ends with the opening brace, or with a comma behind a member.
void writeMembersOf(BytesView object, Bytes& out)
{
    object.remove_prefix(1);
    if (out.back() == ',' && behindBlanks(object).starts_with('}')) out.pop_back();
    writeOnOneLine(withoutLineEnd(object), out);
}

}  // namespace

std::uint32_t BrokerMessage::checksum() const
{
    const auto seed = static_cast<std::uint32_t>(timeMs.value_or(0));
    return crc32c(value.value_or(""), keyIsStable ? crc32c(key.value_or(""), seed) : seed);
}

Result<MessageRows> MessageRows::make(const FeedOptions& options, const StreamSchema& schema,
                                      std::size_t source)
{
    MessageRows rows;
    rows.format_ = options.format;
    rows.rowBytesMax_ = schema.recordBytesMax;
    for (const std::string& name : options.fields.keep) {
        if (rows.addField(name)) continue;
        return Error{Errc::kInvalid,
                     "unknown message field (format=lines has none): use _topic, _partition, "
                     "_offset, _timestamp, _key, _key_hex, _subject or _header.NAME"}
            .during("keep=" + readable(name));
    }
    FS_TRY(const RowShaper shaper, RowShaper::make(schema, source, EmptyFields::kMissing));
    for (const std::string& name : shaper.inputs())
        rows.addField(name);
    const std::optional<TableFields> table = TableFields::of(schema, source);
    rows.keepsTombstones_ = table && table->has(kTombstoneField, TableFields::Kind::kEnvelope);
    if (rows.keepsTombstones_) rows.fields_.push_back({Kind::kTombstone, kTombstoneField});
    for (Field& field : rows.fields_) {
        if (!table || !table->has(field.name, TableFields::Kind::kEnvelope)) continue;
        const bool identifies = field.kind == Kind::kKey || field.kind == Kind::kTombstone;
        field.isOptional = !identifies || table->has("payload.op", TableFields::Kind::kEnvelope);
    }
    if (options.format != ValueFormat::kCsv) return rows;
    rows.valueColumns_ = options.fields.columns.size();
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    if (!dialect.quote)
        return Error{Errc::kInvalid,
                     "--quote cannot be disabled: keys and headers are stored in quotes: use a "
                     "character that appears in no value"};
    rows.delimiter_ = dialect.delimiter;
    rows.quote_ = *dialect.quote;
    rows.escape_ = dialect.escape.value_or(rows.quote_);
    const auto addColumn = [&rows](const std::string& name) {
        rows.writeText(name, rows.headerLine_);
        rows.headerLine_.push_back(rows.delimiter_);
    };
    for (const Field& field : rows.fields_)
        addColumn(field.name);
    std::for_each(options.fields.columns.begin(), options.fields.columns.end(), addColumn);
    rows.headerLine_.back() = '\n';
    return rows;
}

bool MessageRows::hasKey() const
{
    return std::ranges::count(fields_, Kind::kKey, &Field::kind) > 0;
}

bool MessageRows::canReadRowsOf(const MessageRows& stored) const
{
    const auto isStored = [&stored](const Field& field) {
        return field.isOptional || std::ranges::count(stored.fields_, field.name, &Field::name) > 0;
    };
    return headerLine_ == stored.headerLine_ && (keepsTombstones_ || !stored.keepsTombstones_)
           && std::ranges::all_of(fields_, isStored);
}

bool MessageRows::addField(const std::string& name)
{
    static const std::map<std::string, Kind> kKinds = {
        {"_topic", Kind::kTopic},   {"_partition", Kind::kPartition},
        {"_offset", Kind::kOffset}, {"_timestamp", Kind::kTime},
        {"_key", Kind::kKey},       {"_subject", Kind::kKey},
        {"_key_hex", Kind::kKeyHex}};
    if (format_ == ValueFormat::kLines) return false;
    if (std::any_of(fields_.begin(), fields_.end(),
                    [&](const Field& one) { return one.name == name; }))
        return true;
    if (name.starts_with(kHeaderPrefix)) {
        fields_.push_back({Kind::kHeader, name, headerNames_.size()});
        headerNames_.push_back(name.substr(kHeaderPrefix.size()));
        return true;
    }
    const auto found = kKinds.find(name);
    if (found != kKinds.end()) fields_.push_back({found->second, name});
    return found != kKinds.end();
}

RejectReason MessageRows::write(const BrokerMessage& message, Bytes& out) const
{
    const std::size_t begin = out.size();
    RejectReason reason = RejectReason::kNone;
    if (format_ == ValueFormat::kJson || format_ == ValueFormat::kBytes)
        reason = writeJson(message, out);
    else
        writeLine(message, out);
    if (!message.value) reason = keepsTombstones_ ? RejectReason::kNone : RejectReason::kTombstone;
    if (out.size() - begin >= rowBytesMax_) {
        out.resize(begin + std::max<std::size_t>(rowBytesMax_, 1) - 1);
        reason = RejectReason::kTooLong;
    }
    out.push_back('\n');
    return reason;
}

void MessageRows::writeText(std::optional<BytesView> text, Bytes& out) const
{
    if (!text) {
        out.append(format_ == ValueFormat::kCsv ? "" : "null");
        return;
    }
    if (format_ != ValueFormat::kCsv) return writeJsonText(*text, out);
    out.push_back(quote_);
    for (const char c : *text) {
        if (c == quote_ || c == escape_) out.push_back(escape_);
        out.push_back(c);
    }
    out.push_back(quote_);
}

void MessageRows::writeField(const Field& field, const BrokerMessage& message, Bytes& out) const
{
    const auto writeNumber = [&out](auto number) { out.append(std::to_string(number)); };
    switch (field.kind) {
        case Kind::kTopic:
            return writeText(message.topic, out);
        case Kind::kPartition:
            return writeNumber(message.partition);
        case Kind::kOffset:
            return writeNumber(message.offset);
        case Kind::kTime:
            return message.timeMs ? writeNumber(*message.timeMs) : writeText(std::nullopt, out);
        case Kind::kKey:
            return writeText(message.decodedKey ? message.decodedKey : message.key, out);
        case Kind::kTombstone:
            out.append(message.value ? "false" : "true");
            return;
        case Kind::kKeyHex:
            return message.key ? writeText(toHex(*message.key), out) : writeText(std::nullopt, out);
        case Kind::kHeader:
            return writeText(message.headers.at(field.header), out);
    }
}

RejectReason MessageRows::writeJson(const BrokerMessage& message, Bytes& out) const
{
    out.push_back('{');
    for (const Field& field : fields_) {
        writeJsonText(field.name, out);
        out.push_back(':');
        writeField(field, message, out);
        out.push_back(',');
    }
    if (!message.fault.empty()) {
        writeJsonText(message.fault, out.append("\"_error\":"));
        writeJsonText(toHex(message.value->substr(0, rowBytesMax_)),
                      out.append(",\"_value_hex\":"));
        out.push_back('}');
        return RejectReason::kUndecodable;
    }
    const BytesView object = behindBlanks(withoutByteOrderMark(message.value.value_or("")));
    if (format_ == ValueFormat::kJson && object.starts_with('{')) {
        writeMembersOf(object, out);
        return RejectReason::kNone;
    }
    out.append("\"_value\":");
    writeText(message.value, out);
    out.push_back('}');
    if (format_ == ValueFormat::kBytes) return RejectReason::kNone;
    return object.empty() ? RejectReason::kBlankLine : RejectReason::kNotJson;
}

void MessageRows::writeLine(const BrokerMessage& message, Bytes& out) const
{
    for (const Field& field : fields_) {
        writeField(field, message, out);
        out.push_back(delimiter_);
    }
    if (!message.value && keepsTombstones_ && valueColumns_ > 0)
        out.append(valueColumns_ - 1, delimiter_);
    out.append(withoutLineEnd(withoutByteOrderMark(message.value.value_or(""))));
}

Bytes withOrigin(BytesView row, const std::string& origin)
{
    Bytes out = "{\"_at\":";
    writeJsonText(origin, out);
    out.push_back(',');
    writeMembersOf(row, out);
    out.push_back('\n');
    return out;
}

}  // namespace foreshard
