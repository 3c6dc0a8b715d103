#include "engine/query/pipeline/steps/debezium_events.h"

#include "engine/common/base/split_mix.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/steps/debezium_source.h"
#include "engine/query/pipeline/steps/debezium_values.h"

#include <set>

namespace foreshard::sql {
namespace {

// The members of an event come twice: bare, and within `payload`.
enum EventField : std::size_t {
    kEventOp,
    kEventBefore,
    kEventAfter,
    kEventSource,
    kEventMicros,
    kEventMillis,
    kEventMembers,
    kEventSchema = 2 * kEventMembers,
    kEventKey,
    kEventTombstone,
    kOldKeyHeader,
    kNewKeyHeader,
    kRunIdHeader,
    kEventTopic,
    kEventPartition,
    kEventOffset,
    kEventMetadata
};

using EventImage = std::vector<MessageKey::Part>;

std::vector<std::string> columnPaths(const Fields& columns, const std::string& prefix)
{
    std::vector<std::string> paths;
    paths.reserve(columns.size());
    for (const Field& column : columns)
        paths.push_back(prefix + column.name);
    return paths;
}

bool hasSameValues(const EventImage& one, const EventImage& other)
{
    return std::ranges::equal(one, other, [](const auto& a, const auto& b) {
        return a.text == b.text && isNull(a.text) == isNull(b.text);
    });
}

// Never 0 or NULL.
std::int64_t mixedHash(std::int64_t seed, BytesView text)
{
    const std::uint64_t mixed =
        SplitMix64(static_cast<std::uint64_t>(seed)).next() ^ textHash(text);
    return static_cast<std::int64_t>(mixed | 1U);
}

// Why a record without `op` needs no action: kNone if it is not one of Debezium's other messages.
RejectReason reasonToIgnore(BytesView raw)
{
    const JsonDocument record = JsonDocument::parse(raw).value_or(JsonDocument{});
    const bool isWrapped = !record["payload"].name.empty();
    const JsonDocument& body = isWrapped ? record["payload"] : record;
    const auto has = [&body](const char* name) { return !body[name].name.empty(); };
    const auto members = std::ranges::count_if(
        body.items, [](const JsonDocument& one) { return !one.name.starts_with('_'); });
    if (members == 0
        && (isWrapped ? body.text.empty() : has("_value") && body["_value"].text.empty()))
        return RejectReason::kTombstone;
    const bool isHeartbeat = members == 1 && has("ts_ms");
    const bool isTransaction = has("status") && has("event_count");
    const bool isSchemaChange = has("source") && has("ddl");
    return isHeartbeat || isTransaction || isSchemaChange ? RejectReason::kFiltered
                                                          : RejectReason::kNone;
}

// Only a placeholder depends on earlier messages of its key.
bool needsAllMessages(const SourceTable& table)
{
    if (table.primaryKey.empty() || ignoresOffsetGaps(table)) return false;
    for (std::size_t i = 0; i < table.columns.size(); ++i)
        if (mayBeToasted(table.columns[i].type) && std::ranges::count(table.primaryKey, i) == 0)
            return true;
    return false;
}

// The messages of one input partition in a block.
struct OffsetRange {
    std::size_t firstRow = 0;  // of its kNameOffsets rows
    std::int64_t last = 0;
};

class DebeziumEvents {
public:
    DebeziumEvents(const SourceTable& table, const ChangeRules& rules, bool choosesUnits,
                   ParsedBatch& block, TableTexts& out)
        : table_(table),
          rules_(rules),
          block_(block),
          out_(out),
          scan_(columnPaths(table.columns, ""), {true}),
          schema_(columnPaths(table.columns, "after.")),
          key_(table),
          values_(table.columns, choosesUnits, block.arena, out)
    {
    }

    void read(const std::vector<std::uint32_t>& records);

private:
    BytesView field(std::size_t which) const { return block_.records.texts[which][record_]; }
    BytesView member(EventField which) const { return field(which + membersAt_); }
    bool hasKey() const { return !table_.primaryKey.empty(); }

    void select(std::uint32_t record);
    std::set<std::uint32_t> pairTombstones(const std::vector<std::uint32_t>& records);
    bool noteOffset();
    void reportGaps();
    void readEvent(bool announcesTombstone);
    void nameTable();
    void describeColumns(ChangeKind kind, const Bytes& marks);
    void readRows(BytesView op);
    void addSnapshotRow();
    void addSnapshotEnd();
    bool readImage(EventField which, EventImage& image);
    void readMetadata();
    BytesView markUnchanged();
    void readTombstone();
    void addMessageKey(ChangeKind kind);
    std::int64_t hashOfKey(const EventImage& image) const;
    std::int64_t hashOfKeyChange(const EventImage& own, EventField header);
    void readKey(BytesView key, EventImage& image);
    void addRow(ChangeKind kind, const EventImage& image);
    void addToBuckets(ChangeKind kind, std::uint32_t buckets);
    void refuse(std::string detail)
    {
        out_.reject(record_, RejectReason::kInvalidChange, std::move(detail));
    }

    const SourceTable& table_;
    const ChangeRules& rules_;
    ParsedBatch& block_;
    TableTexts& out_;
    JsonScan scan_;
    ConnectSchema schema_;
    MessageKey key_;
    DebeziumSource source_;
    DebeziumValues values_;
    std::set<BytesView> tableNames_;
    std::set<std::pair<BytesView, std::int64_t>> snapshots_;  // by table and LSN
    Bytes absent_ = Bytes(table_.columns.size(), '-');
    bool checksOffsets_ = needsAllMessages(table_);
    std::map<std::int64_t, OffsetRange> ranges_;  // by a hash of topic and partition
    std::int64_t missingOffsets_ = 0;             // that reportGaps() has not reported yet
    std::uint32_t record_ = 0;
    std::size_t membersAt_ = 0;
    RowChange change_;
    EventImage before_;
    EventImage after_;
};

void DebeziumEvents::select(std::uint32_t record)
{
    record_ = record;
    membersAt_ = isNull(field(kEventOp)) ? std::size_t{kEventMembers} : 0;
}

void DebeziumEvents::read(const std::vector<std::uint32_t>& records)
{
    const std::set<std::uint32_t> lastDeletions = pairTombstones(records);
    for (const std::uint32_t record : records) {
        select(record);
        change_ = {.partition = wholeInteger(field(kEventPartition)).value_or(kNullCell),
                   .offset = wholeInteger(field(kEventOffset)).value_or(kNullCell)};
        const bool startsRange = noteOffset();
        const RejectReason ignored = field(kEventTombstone) == "true" ? RejectReason::kTombstone
                                     : isNull(member(kEventOp))
                                         ? reasonToIgnore(block_.records.raw[record])
                                         : RejectReason::kNone;
        if (ignored == RejectReason::kNone)
            readEvent(lastDeletions.contains(record));
        else if (rules_.isInsertOnly && wholeInteger(field(kEventMillis)).value_or(0) > 0)
            addToBuckets(ChangeKind::kSnapshotEnd, rules_.buckets);  // no copy spans a heartbeat
        else if (ignored != RejectReason::kTombstone || !hasKey() || isNull(field(kEventKey)))
            out_.reject(record, ignored, {});
        else if (!out_.faults.contains(record))
            readTombstone();
        // A record that is filtered out would lose the rows with its range.
        if (startsRange && out_.faults.contains(record) && !isFault(out_.faults[record].reason))
            out_.faults.erase(record);
    }
    for (const auto& [input, range] : ranges_)
        for (RowChange& change : std::span(out_.changes).subspan(range.firstRow, rules_.buckets))
            change.oldKey = range.last;
    if (!out_.records.empty()) record_ = out_.records.back();
    reportGaps();
    describeColumns(ChangeKind::kNameUnits, values_.finish(rules_.timeDigits));
    describeColumns(ChangeKind::kNameAbsent, absent_);
}

// The stage finds the gaps between blocks. True: the record is the first of its input partition.
bool DebeziumEvents::noteOffset()
{
    if (!checksOffsets_ || change_.offset < 0) return false;
    const std::int64_t input = mixedHash(change_.partition, field(kEventTopic));
    const auto [found, isFirst] =
        ranges_.try_emplace(input, OffsetRange{out_.changes.size(), change_.offset});
    if (isFirst) {
        change_.message = input;
        addToBuckets(ChangeKind::kNameOffsets, rules_.buckets);
    }
    missingOffsets_ += offsetsBetween(found->second.last, change_.offset);
    found->second.last = change_.offset;
    change_.message = missingOffsets_;
    return isFirst;
}

void DebeziumEvents::reportGaps()
{
    if (missingOffsets_ == 0) return;
    change_.message = std::exchange(missingOffsets_, 0);
    addToBuckets(ChangeKind::kNameGaps, rules_.buckets);
    change_.message = 0;
}

// A tombstone names neither its table nor its position, so one that follows its deletion is
// dropped. Returns the deletions whose tombstone may be in the next block.
std::set<std::uint32_t> DebeziumEvents::pairTombstones(const std::vector<std::uint32_t>& records)
{
    if (!hasKey()) return {};
    std::map<std::pair<BytesView, BytesView>, std::uint32_t> deletions;  // by input partition
    for (const std::uint32_t record : records) {
        select(record);
        if (isNull(field(kEventKey))) continue;
        const std::pair input(field(kEventTopic), field(kEventPartition));
        const auto previous = deletions.extract(input);
        if (member(kEventOp) == "d")
            deletions[input] = record;
        else if (!previous.empty() && isNull(member(kEventOp))
                 && block_.records.texts[kEventKey][previous.mapped()] == field(kEventKey))
            out_.reject(record, RejectReason::kTombstone, {});
    }
    std::set<std::uint32_t> last;
    for (const auto& deletion : deletions)
        last.insert(deletion.second);
    return last;
}

void DebeziumEvents::readEvent(bool announcesTombstone)
{
    const BytesView op = member(kEventOp);
    if (isNull(op)) return refuse("there is no \"op\": this is not a Debezium change event");
    if (announcesTombstone) addMessageKey(ChangeKind::kAnnounceTombstone);
    source_.read(member(kEventSource));
    if (op == "m"
        || (!rules_.tables.empty() && !matchesSourceTable(source_.table(), rules_.tables))) {
        if (op != "m" && source_.table().empty())
            refuse("the event has no source.table: remove the option source_table");
        if (!announcesTombstone) out_.reject(record_, RejectReason::kFiltered, {});
        out_.hasOtherTable = out_.hasOtherTable || op != "m";
        return;
    }
    out_.hasOwnTable = true;
    change_.at = {source_.lsn(), source_.committedUs(),
                  eventMicros(member(kEventMicros), member(kEventMillis))};
    nameTable();
    if (op == "c" || op == "r" || op == "u" || op == "d") return readRows(op);
    if (op != "t") return refuse("op '" + readable(op) + "' is not one of c, r, u, d, t and m");
    if (rules_.buckets == 0)
        return refuse("a truncation needs the table's rows: remove the option state = 'none'");
    addToBuckets(ChangeKind::kTruncate, rules_.buckets);
}

// The first bucket learns every name, so that it detects a second table. All buckets learn the
// stream's first name, so that they agree on the table to keep.
void DebeziumEvents::nameTable()
{
    if (source_.table().empty()) return;
    const auto known = tableNames_.find(source_.table());
    if (known != tableNames_.end()) {
        change_.table = *known;
        return;
    }
    change_.table = *tableNames_.insert(block_.arena.store(source_.table())).first;
    if (rules_.buckets <= 1 || !rules_.tables.empty()) return;
    const bool isFirst =
        tableNames_.size() == 1 && (block_.records.firstOffset == 0 || change_.offset == 0);
    addToBuckets(ChangeKind::kNameTable, isFirst ? rules_.buckets : 1);
}

// Tells the first bucket a fact about the whole block. A dash marks a column that is not affected.
void DebeziumEvents::describeColumns(ChangeKind kind, const Bytes& marks)
{
    if (rules_.buckets == 0 || out_.records.empty() || marks.find_first_not_of('-') == Bytes::npos)
        return;
    record_ = out_.records.back();
    change_ = {.partition = out_.changes.back().partition,
               .offset = out_.changes.back().offset,
               .unchanged = block_.arena.store(marks)};
    addToBuckets(kind, 1);
}

void DebeziumEvents::readRows(BytesView op)
{
    schema_.use(field(kEventSchema));
    before_.assign(table_.columns.size(), {});
    const bool retracts = op == "u" || op == "d";
    const bool hasBefore = retracts && !isNull(member(kEventBefore));
    if (hasBefore && !readImage(kEventBefore, before_)) return;
    if (retracts && !hasBefore && (!hasKey() || (op == "d" && isNull(field(kEventKey)))))
        return refuse(
            "\"before\" is missing: set REPLICA IDENTITY FULL in the database; for updates, a "
            "PRIMARY KEY in CREATE TABLE is enough");
    const auto isInBefore = [this](std::size_t i) { return !isNull(before_[i].text); };
    const bool hasOldKey = std::ranges::all_of(table_.primaryKey, isInBefore);
    if (!hasKey() && (change_.partition == kNullCell || !isNull(field(kEventKey))))
        change_.message = 1;
    if (op == "d") {
        if (rules_.isInsertOnly) return refuse(insertOnlyFault("a row was deleted"));
        if (!hasOldKey) readKey(field(kEventKey), before_);
        change_.oldKey = hashOfKeyChange(before_, kNewKeyHeader);
        return addRow(ChangeKind::kDelete, before_);
    }
    if (!readImage(kEventAfter, after_)) return;
    readMetadata();
    if (op == "r") return addSnapshotRow();
    const BytesView unchanged = markUnchanged();
    const bool replaces =
        hasBefore && hasOldKey && (!hasKey() || hashOfKey(before_) != hashOfKey(after_));
    if (replaces && rules_.isInsertOnly) {
        if (!hasSameValues(before_, after_)) refuse(insertOnlyFault("a row was updated"));
        return;
    }
    if (replaces) addRow(ChangeKind::kDelete, before_);
    change_.oldKey = hashOfKeyChange(after_, kOldKeyHeader);
    change_.unchanged = unchanged;
    addRow(op == "c" || replaces ? ChangeKind::kInsert : ChangeKind::kUpdate, after_);
}

void DebeziumEvents::addSnapshotRow()
{
    if (!source_.isInFullSnapshot()) return addRow(ChangeKind::kRead, after_);
    // Without a key, equal rows of two snapshots share one count, so the old rows must go first.
    if (!hasKey() && snapshots_.emplace(change_.table, change_.at.lsn).second) addSnapshotEnd();
    addRow(ChangeKind::kSnapshotRead, after_);
    if (hasKey() && source_.isLastOfSnapshot()) addSnapshotEnd();
}

// Before the first commit, an ad hoc snapshot looks like an initial one. So a snapshot replaces
// only what earlier runs of the connector have emitted.
void DebeziumEvents::addSnapshotEnd()
{
    const std::int64_t emittedUs = change_.at.emittedUs;
    change_.at.emittedUs = runStartMicros(field(kRunIdHeader)).value_or(emittedUs);
    addToBuckets(ChangeKind::kSnapshotEnd, rules_.buckets);
    change_.at.emittedUs = emittedUs;
}

bool DebeziumEvents::readImage(EventField which, EventImage& image)
{
    if (!scan_.read(member(which))) {
        refuse(std::string(which == kEventBefore ? "\"before\"" : "\"after\"")
               + " is not an object");
        return false;
    }
    image.assign(table_.columns.size(), {});
    if (which == kEventAfter) out_.present.resize(image.size());
    for (std::size_t i = 0; i < image.size(); ++i) {
        const JsonScan::Captured& value = scan_.at(i);
        if (std::ranges::count(table_.metadata, i) > 0) continue;
        if (value.found == JsonScan::Found::kNothing) {
            // Debezium writes every column. Other producers may omit NULLs.
            if (which == kEventAfter && !change_.table.empty()) absent_[i] = '?';
            continue;
        }
        if (which == kEventAfter) out_.present[i] = true;
        if (value.found == JsonScan::Found::kNull) continue;
        if (which == kEventBefore && isPlaceholder(value.text, rules_.placeholders)) {
            if (!hasKey())
                refuse("column " + table_.columns[i].name
                       + ": the database did not log this value: set REPLICA IDENTITY FULL");
            continue;
        }
        image[i] = {value.decoded ? block_.arena.store(value.text) : value.text,
                    value.found == JsonScan::Found::kNumber, schema_.type(i)};
    }
    return true;
}

void DebeziumEvents::readMetadata()
{
    std::size_t next = kEventMetadata;
    for (const std::size_t i : table_.metadata) {
        const std::string& name = table_.columns[i].name;
        BytesView text = name.starts_with('_') ? field(next++) : member(kEventMillis);
        if (name.starts_with("source.")) {
            JsonScan scan({name.substr(name.find('.') + 1)});
            const bool isFound = scan.read(member(kEventSource)) && scan.at(0).isPlain();
            text = isFound ? block_.arena.store(scan.at(0).text) : kNullText;
        }
        if (isNull(text)) continue;
        // The unit of these times is fixed, whatever the column declares.
        const auto ms = table_.columns[i].type.kind == TypeKind::kTimestamp ? parseEventTime(text)
                                                                            : std::nullopt;
        after_[i] = {ms ? block_.arena.store(isoTimestamp(*ms, {TypeKind::kTimestamp})) : text};
        out_.present[i] = true;
    }
}

// Replaces each placeholder with the value from `before`, or NULL. Returns RowChange::unchanged.
BytesView DebeziumEvents::markUnchanged()
{
    Bytes marks;
    for (std::size_t i = 0; i < after_.size(); ++i) {
        if (!isPlaceholder(after_[i].text, rules_.placeholders)) continue;
        after_[i] = before_[i].text.empty() ? MessageKey::Part{} : before_[i];
        if (hasKey() && std::ranges::count(table_.primaryKey, i) == 0) {
            marks.resize(after_.size(), '0');
            marks[i] = '1';
        } else if (isNull(after_[i].text)) {
            refuse("column " + table_.columns[i].name
                   + ": the database did not log this value: set REPLICA IDENTITY FULL");
        }
    }
    return marks.empty() ? kNullText : block_.arena.store(marks);
}

void DebeziumEvents::readTombstone()
{
    if (rules_.tables.empty()) return addMessageKey(ChangeKind::kTombstone);
    key_.read(field(kEventKey));
    const BytesView topic = field(kEventTopic);
    const BytesView name = key_.tableName().empty() ? topic : key_.tableName();
    if (matchesSourceTopic(name, rules_.tables)) return addMessageKey(ChangeKind::kTombstone);
    if (name == topic) return addMessageKey(ChangeKind::kUnnamedTombstone);
    out_.reject(record_, RejectReason::kTombstone, {});
}

void DebeziumEvents::addMessageKey(ChangeKind kind)
{
    // A tombstone cannot carry the count, but may hand a row over to its new key.
    if (kind == ChangeKind::kTombstone && rules_.buckets == 1) reportGaps();
    readKey(field(kEventKey), before_);
    addRow(kind, before_);
    RowChange& added = out_.changes.back();
    const bool follows = kind != ChangeKind::kAnnounceTombstone && added.offset > 0;
    added.message = mixedHash(added.offset - (follows ? 1 : 0), field(kEventKey));
    added.oldKey = hashOfKeyChange(before_, kNewKeyHeader);
}

std::int64_t DebeziumEvents::hashOfKey(const EventImage& image) const
{
    std::int64_t hash = 0;
    for (const std::size_t column : table_.primaryKey)
        hash = mixedHash(hash, image[column].text);
    return hash;
}

// 0 without the header, which has the other key.
std::int64_t DebeziumEvents::hashOfKeyChange(const EventImage& own, EventField header)
{
    if (isNull(field(header))) return 0;
    EventImage other;
    readKey(field(header), other);
    const bool isOld = header == kNewKeyHeader;
    return mixedHash(hashOfKey(isOld ? own : other),
                     std::to_string(hashOfKey(isOld ? other : own)));
}

void DebeziumEvents::readKey(BytesView key, EventImage& image)
{
    image.assign(table_.columns.size(), {});
    key_.read(key);
    for (std::size_t i = 0; i < table_.primaryKey.size() && !key_.isOpaque(); ++i) {
        MessageKey::Part& part = image[table_.primaryKey[i]] = key_.part(i);
        if (isNull(part.text)) continue;
        part.text = part.text.empty() ? kZeroLengthText : block_.arena.store(part.text);
    }
}

void DebeziumEvents::addRow(ChangeKind kind, const EventImage& image)
{
    const bool deletes = kind == ChangeKind::kDelete;
    out_.retracts.set(out_.records.size(), deletes ? 1 : 0);
    out_.records.push_back(record_);
    RowChange& added = out_.changes.emplace_back(change_);
    added.kind = kind;
    for (std::size_t i = 0; i < image.size(); ++i) {
        if (deletes && hasKey() && std::ranges::count(table_.primaryKey, i) == 0)
            out_.columns[i].push_back(kNullText);
        else if (!values_.append(i, image[i]) && (!deletes || out_.marksDeletedNonFinite))
            ++added.nonFinite;
    }
}

void DebeziumEvents::addToBuckets(ChangeKind kind, std::uint32_t buckets)
{
    const EventImage empty(table_.columns.size());
    for (std::uint32_t bucket = 0; bucket < buckets; ++bucket) {
        addRow(kind, empty);
        out_.changes.back().bucket = bucket;
    }
}

}  // namespace

std::vector<std::string> debeziumEventFields()
{
    std::vector<std::string> names;
    for (const char* prefix : {"", "payload."})
        for (const char* name : {"op", "before", "after", "source", "ts_us", "ts_ms"})
            names.push_back(std::string(prefix) + name);
    names.insert(names.end(),
                 {"schema", kMessageKeyField, kTombstoneField, "_header.__debezium.oldkey",
                  "_header.__debezium.newkey", "_header.__debezium.context.runId"});
    return names;
}

std::vector<std::string> messageFieldsOf(const SourceTable& table)
{
    std::vector<std::string> names;
    for (const std::size_t i : table.metadata)
        if (table.columns[i].name.starts_with('_')) names.push_back(table.columns[i].name);
    return names;
}

void readDebeziumEvents(const SourceTable& table, const ChangeRules& rules, const Dialect& dialect,
                        ParsedBatch& block, TableTexts& texts)
{
    DebeziumEvents(table, rules, dialect.timeFormats.empty(), block, texts)
        .read(std::exchange(texts.records, {}));
}

void addChangeColumns(const SourceTable& table, const ChangeRules& rules, const TableTexts& texts,
                      RowBatch& rows)
{
    const std::vector<std::uint64_t> hashes =
        hashRows(rows, bucketColumnsOf(table, rows.columns.size()));
    for (const Field& field : changeFields())
        rows.columns.push_back({field.type});
    // Tables with one bucket would otherwise all be in the same partition.
    const auto first = static_cast<std::int64_t>(textHash(table.name) % ChangeRules::kBucketsMax);
    for (std::size_t row = 0; row < hashes.size(); ++row) {
        RowChange change = texts.changes[row];
        if (!change.isForTable())
            change.bucket = static_cast<std::int64_t>(hashes[row] % rules.buckets);
        change.bucket += first;
        appendChange(change, rows);
    }
}

}  // namespace foreshard::sql
