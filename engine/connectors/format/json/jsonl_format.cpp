// One JSON object per line, or per item of an array. Fields are named by dotted paths: `a.b` is
// {"a":{"b":...}} (or a member called "a.b"); `a[0].b` is {"a":[{"b":...}]}. A key may be a string
// or a number, which then counts by its literal text; a value a number or a string that holds one.
// Whatever is wrong with a field that is not asked for costs nothing, as long as the line is an
// object. As text for an aggregate true, false, objects and arrays count as they are written;
// null is no value. Where a number is wanted, only null is none: anything else but a number rejects
// the record.
#include "engine/connectors/format/json/connect_json.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/json/json_columns.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/record_format.h"
#include "engine/connectors/format/value_fields.h"

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

enum Role : std::size_t {
    kKey,
    kTime,
    kType,
    kValue,  // and on, as many as there are
};

// Which values any record has had, for all copies of a format.
struct ValuesSeen {
    explicit ValuesSeen(std::size_t count) : each(count) {}
    std::atomic<bool> anyRecord{false};
    std::vector<std::atomic<bool>> each;
};

constexpr BytesView kBetweenItems = "[], \t\r\n";

BytesView itemIn(BytesView raw)
{
    raw = withoutByteOrderMark(raw);
    raw.remove_prefix(std::min(raw.size(), raw.find_first_not_of(kBetweenItems)));
    return raw.substr(0, raw.find_last_not_of(kBetweenItems) + 1);
}

void nest(char c, ScanState& state)
{
    if (c == '{' || c == '[') {
        ++state.depth;
        state.objects = state.objects << 1U | (c == '{' ? 1U : 0U);
    } else if (c == '}' || c == ']') {
        --state.depth;
        state.objects >>= 1U;
    }
}

// An item, and what stands between items up to the next one or the end of the line. So reading can
// go on behind any of them, knowing nothing of the array. `opened`: one past the item's last byte.
RowEnd findItemEnd(BytesView pending, ScanState& state, Beyond beyond)
{
    for (std::size_t& at = state.at; at < pending.size(); ++at) {
        const char c = pending[at];
        if (state.quoted) {
            if (c == '\\') ++at;
            state.quoted = c != '"' && c != '\n';
            // A quote is missing: the objects of an array that this line opens are no items.
            if (c == '\n' && state.depth > 0
                && pending[pending.find_last_not_of(" \t\r\n", at)] == '[')
                nest('[', state);
        } else if (state.depth > 0) {
            state.quoted = c == '"';
            // An object where a name belongs is the next item: this one lacks its end.
            if (c == '{' && (state.objects & 1U) != 0
                && pending[pending.find_last_not_of(" \t\r\n", at - 1)] != ':')
                return {at};
            nest(c, state);
        } else if (c == '\n') {
            return {at + 1};
        } else if (kBetweenItems.find(c) != BytesView::npos) {
            continue;
        } else {
            if (state.opened > 0 && (state.opened < at || c == '{')) return {at};
            state.quoted = c == '"';
            if (c == '{') nest(c, state);
        }
        state.opened = at + 1;
    }
    return beyond == Beyond::kNothing ? RowEnd{pending.size()} : RowEnd{};
}

class JsonlFormat final : public RecordFormat {
public:
    JsonlFormat(const StreamSchema& schema, ValueFields values, bool items)
        : items_(items),
          hasTime_(!schema.timeField.empty()),
          values_(std::move(values)),
          scan_(paths(schema, values_), rules(kValue)),
          seen_(std::make_shared<ValuesSeen>(values_.count())),
          shaper_(items ? std::nullopt : values_.columnShaper(schema, EmptyFields::kMissing)),
          columns_(shaper_ ? shaper_->inputNames() : std::vector<std::string>{}, rules(0))
    {
        for (std::size_t i = 0; i < values_.count(); ++i)
            seen_->each[i] = values_.isTableField(values_.name(i), TableFields::Kind::kEnvelope);
        if (values_.readsConnectJson()) prepareEnvelope();
    }

    RowEnd findEnd(BytesView pending, ScanState& state, Beyond beyond) const override
    {
        return items_ ? findItemEnd(pending, state, beyond) : findLineEnd(pending, state);
    }
    bool hasHeader() const override { return false; }
    Status readHeader(BytesView) override
    {
        FS_CHECK(false);
        return {};
    }
    RejectReason parse(BytesView raw, RecordView& record, ParsedBatch& out) override;
    FieldCounts fields() const override { return values_.fields(); }
    std::optional<RowSyntax> rowSyntax() const override
    {
        return items_ ? std::nullopt : std::optional(RowSyntax{});
    }
    void parseColumns(const RowRun& run, ParsedBatch& out) override;
    RowShaper* rowShaper() override { return values_.shaper(); }
    std::unique_ptr<RecordFormat> copy() const override
    {
        return std::make_unique<JsonlFormat>(*this);
    }
    std::string absentField() const override;

private:
    static std::vector<std::string> paths(const StreamSchema& schema, const ValueFields& values)
    {
        std::vector<std::string> paths{schema.keyField.empty() ? "key" : schema.keyField,
                                       schema.timeField, schema.typeField};
        if (values.shapes()) paths.assign(kValue, {});
        for (std::size_t i = 0; i < values.count(); ++i)
            paths.push_back(values.name(i));
        return paths;
    }
    // `first` is the path of the first value.
    JsonRules rules(std::size_t first) const
    {
        JsonRules made{values_.isTable(), std::vector<bool>(first)};
        for (std::size_t i = 0; i < values_.count(); ++i)
            made.verbatim.push_back(
                values_.isTableField(values_.name(i), TableFields::Kind::kJson));
        return made;
    }
    RejectReason readPlainValue(double& value) const;
    std::optional<BytesView> valueText(std::size_t i) const;
    RejectReason shape(RecordView& record, ParsedBatch& out);
    void noteValues();
    void prepareEnvelope();
    void findEnvelopes(std::span<const BytesView> rows, std::span<RowPath> paths);
    bool readEnvelope(BytesView raw, ByteArena& arena);
    void noteColumns(std::span<const RowPath> paths);

    bool items_;  // records end with their braces, not with their lines
    bool hasTime_;
    ValueFields values_;
    JsonScan scan_;
    std::shared_ptr<ValuesSeen> seen_;
    bool allSeen_ = false;
    std::optional<ColumnShaper> shaper_;
    JsonColumns columns_;
    std::optional<ConnectEnvelope> envelope_;
    std::vector<FieldText> unwrapped_;  // by value; empty unless the record is an envelope
};

RejectReason readKey(const JsonScan::Captured& key)
{
    if (key.isPlain()) return RejectReason::kNone;
    const bool missing =
        key.found == JsonScan::Found::kNothing || key.found == JsonScan::Found::kNull;
    return missing ? RejectReason::kKeyMissing : RejectReason::kKeyNotPlain;
}

RejectReason JsonlFormat::readPlainValue(double& value) const
{
    const JsonScan::Captured& field = scan_.at(kValue);
    if (field.found == JsonScan::Found::kNothing) return RejectReason::kValueMissing;
    return field.isPlain() ? readValue(field.text, value) : RejectReason::kValueNotANumber;
}

std::optional<BytesView> JsonlFormat::valueText(std::size_t i) const
{
    if (!unwrapped_.empty() && (unwrapped_[i] || envelope_->has(i))) return unwrapped_[i];
    const JsonScan::Captured& field = scan_.at(kValue + i);
    const bool there = field.isPlain() || field.found == JsonScan::Found::kOther;
    return there ? std::optional<BytesView>(field.text) : std::nullopt;
}

RejectReason JsonlFormat::shape(RecordView& record, ParsedBatch& out)
{
    noteValues();
    return values_.read(record, out, [&](std::size_t i) {
        const FieldText text = valueText(i);
        return text && scan_.at(kValue + i).decoded ? out.arena.store(*text) : text;
    });
}

// A table whose columns are all within `payload` or `schema` reads the envelope itself. Names with
// a leading underscore may be message fields, which are outside of the payload.
bool isOutsidePayload(const std::string& name)
{
    const BytesView member = BytesView(name).substr(0, name.find('.'));
    const auto is = [member](BytesView word) {
        return std::ranges::equal(member, word, {}, JsonRules::folded);
    };
    return name.starts_with('_') || is("payload") || is("schema");
}

void JsonlFormat::prepareEnvelope()
{
    std::vector<std::string> names(values_.count());
    for (std::size_t i = 0; i < names.size(); ++i)
        names[i] = values_.name(i);
    if (!std::ranges::all_of(names, isOutsidePayload)) envelope_.emplace(names, rules(0));
}

// Leaves the rows that may be envelopes to parse(). Any other row usually has its first column.
void JsonlFormat::findEnvelopes(std::span<const BytesView> rows, std::span<RowPath> paths)
{
    std::vector<const TextColumn*> inner;
    for (std::size_t i = 0; i < shaper_->inputNames().size(); ++i)
        if (!isOutsidePayload(shaper_->inputNames()[i])) inner.push_back(&shaper_->inputs()[i]);
    for (std::size_t row = 0; row < rows.size(); ++row) {
        const auto lacks = [row](const TextColumn* column) { return isNull((*column)[row]); };
        if (paths[row] == RowPath::kFast && std::ranges::all_of(inner, lacks)
            && rows[row].find("\"payload\"") != BytesView::npos)
            paths[row] = RowPath::kSlow;
    }
}

bool JsonlFormat::readEnvelope(BytesView raw, ByteArena& arena)
{
    for (std::size_t i = 0; i < values_.count(); ++i)
        if (scan_.at(kValue + i).found != JsonScan::Found::kNothing
            && !isOutsidePayload(values_.name(i)))
            return false;
    if (!envelope_->read(raw)) return false;
    unwrapped_.resize(values_.count());
    for (std::size_t i = 0; i < unwrapped_.size(); ++i) {
        FieldText& text = unwrapped_[i];
        const bool isNumber = values_.isTableField(values_.name(i), TableFields::Kind::kNumber);
        text = envelope_->value(i, isNumber);
        if (envelope_->isTombstone() && values_.name(i) == kTombstoneField) text = "true";
        if (text && !text->empty() && !liesWithin(*text, raw)) text = arena.store(*text);
    }
    return true;
}

void JsonlFormat::noteValues()
{
    if (allSeen_) return;
    allSeen_ = true;
    for (std::size_t i = 0; i < values_.count(); ++i) {
        if (valueText(i)) seen_->each[i] = true;
        allSeen_ = allSeen_ && seen_->each[i];
    }
    seen_->anyRecord = true;
}

void JsonlFormat::noteColumns(std::span<const RowPath> paths)
{
    const std::vector<std::string>& names = shaper_->inputNames();
    for (std::size_t i = 0; i < values_.count(); ++i) {
        const auto input = std::ranges::find(names, values_.name(i)) - names.begin();
        const TextColumn& column = shaper_->inputs()[static_cast<std::size_t>(input)];
        for (std::size_t row = 0; row < paths.size() && !seen_->each[i]; ++row)
            if (paths[row] == RowPath::kFast && !isNull(column[row])) seen_->each[i] = true;
    }
    if (std::ranges::find(paths, RowPath::kFast) != paths.end()) seen_->anyRecord = true;
}

void JsonlFormat::parseColumns(const RowRun& run, ParsedBatch& out)
{
    if (!shaper_) return RecordFormat::parseColumns(run, out);
    const auto rows = std::span(out.records.raw).subspan(run.firstRecord(), run.paths.size());
    columns_.read(rows, 0, run.paths, shaper_->inputs(), out.arena);
    if (envelope_) findEnvelopes(rows, run.paths);
    // As in parse(): with a RowShaper every readable row counts, else only accepted rows do.
    if (values_.shapes()) noteColumns(run.paths);
    shaper_->shape(run, out);
    if (!values_.shapes()) noteColumns(run.paths);
}

std::string JsonlFormat::absentField() const
{
    for (std::size_t i = 0; seen_->anyRecord && i < values_.count(); ++i)
        if (!seen_->each[i]) return values_.name(i);
    return {};
}

RejectReason JsonlFormat::parse(BytesView raw, RecordView& record, ParsedBatch& out)
{
    if (items_) raw = itemIn(raw);
    if (trimmed(withoutLineEnd(raw)).empty()) return RejectReason::kBlankLine;
    if (!scan_.read(raw)) return RejectReason::kNotJson;
    bool twice = scan_.at(kKey).twice || scan_.at(kType).twice;
    for (std::size_t i = 0; i < values_.count(); ++i)
        twice = twice || scan_.at(kValue + i).twice;
    if (twice) return RejectReason::kFieldTwice;
    if (envelope_ && !readEnvelope(raw, out.arena)) unwrapped_.clear();
    if (!unwrapped_.empty() && envelope_->isTombstone()
        && !values_.isTableField(kTombstoneField, TableFields::Kind::kEnvelope))
        return RejectReason::kTombstone;
    if (values_.shapes()) return shape(record, out);
    const JsonScan::Captured& key = scan_.at(kKey);
    if (const RejectReason reason = readKey(key); reason != RejectReason::kNone) return reason;
    if (hasTime_) {
        const JsonScan::Captured& field = scan_.at(kTime);
        const bool clear = field.isPlain() && !field.twice;
        const auto time = clear ? parseEventTime(field.text) : std::nullopt;
        record.eventTimeMs = time.value_or(0);
        out.timesUnreadable += time ? 0U : 1U;
    }
    if (values_.count() > 0) {
        const RejectReason reason =
            values_.plain()
                ? readPlainValue(record.value)
                : values_.read(record, out, [this](std::size_t i) { return valueText(i); });
        if (reason != RejectReason::kNone) return reason;
    }
    // The line itself lies in the arena already.
    const auto kept = [&out](const JsonScan::Captured& field) {
        return field.decoded ? out.arena.store(field.text) : field.text;
    };
    noteValues();
    record.key = kept(key);
    if (scan_.at(kType).isPlain()) record.type = kept(scan_.at(kType));
    return RejectReason::kNone;
}

}  // namespace

Result<std::unique_ptr<RecordFormat>> makeJsonlFormat(const StreamSchema& schema,
                                                      std::size_t source)
{
    FS_TRY(ValueFields values, ValueFields::of(schema, source, EmptyFields::kMissing));
    return Result<std::unique_ptr<RecordFormat>>(
        std::make_unique<JsonlFormat>(schema, std::move(values), false));
}

Result<std::unique_ptr<RecordFormat>> makeJsonFormat(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(ValueFields values, ValueFields::of(schema, source, EmptyFields::kMissing));
    return {std::make_unique<JsonlFormat>(schema, std::move(values), true)};
}

}  // namespace foreshard
