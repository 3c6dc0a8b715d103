#include "engine/query/pipeline/steps/debezium_source.h"

#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/format/field_values.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

enum SourceMember : std::size_t {
    kConnectorName,
    kDatabaseName,
    kSchemaName,
    kSourceTableName,
    kSourceLsn,
    kSourceMicros,
    kSourceMillis,
    kSnapshotMarker,
    kSourceSequence
};

BytesView withoutFirstPart(BytesView text, char separator)
{
    const std::size_t at = text.find(separator);
    return at == BytesView::npos ? BytesView() : text.substr(at + 1);
}

bool endsWithTablePattern(BytesView name, BytesView pattern)
{
    const bool isPrefix = pattern.ends_with('*');
    if (isPrefix) pattern.remove_suffix(1);
    while (std::ranges::count(name, '.') > std::ranges::count(pattern, '.'))
        name = withoutFirstPart(name, '.');
    return std::ranges::equal(isPrefix ? name.substr(0, pattern.size()) : name, pattern, {},
                              JsonRules::folded, JsonRules::folded);
}

bool matchesAnyTable(BytesView name, BytesView patterns, std::ptrdiff_t partsMax)
{
    for (; !patterns.empty(); patterns = withoutFirstPart(patterns, ',')) {
        BytesView pattern = trimmed(patterns.substr(0, patterns.find(',')));
        while (std::ranges::count(pattern, '.') >= partsMax)
            pattern = withoutFirstPart(pattern, '.');
        if (endsWithTablePattern(name, pattern)) return true;
    }
    return false;
}

}  // namespace

DebeziumSource::DebeziumSource()
    : scan_({"name", "db", "schema", "table", "lsn", "ts_us", "ts_ms", "snapshot", "sequence"})
{
}

void DebeziumSource::read(BytesView source)
{
    isValid_ = !source.empty() && scan_.read(source);
    table_.clear();
    if (text(kSourceTableName).empty()) return;
    for (const SourceMember part : {kConnectorName, kDatabaseName, kSchemaName})
        if (!text(part).empty()) table_.append(text(part)) += '.';
    table_ += text(kSourceTableName);
}

BytesView DebeziumSource::text(std::size_t member) const
{
    return isValid_ && scan_.at(member).isPlain() ? scan_.at(member).text : BytesView();
}

std::int64_t DebeziumSource::lsn() const
{
    return std::max<std::int64_t>(0, wholeInteger(text(kSourceLsn)).value_or(0));
}

std::int64_t DebeziumSource::committedUs() const
{
    return eventMicros(text(kSourceMicros), text(kSourceMillis));
}

// A sequence begins with the LSN of the last commit that the connector has streamed.
bool DebeziumSource::isInFullSnapshot() const
{
    return text(kSourceSequence).starts_with("[null") && lsn() != 0
           && text(kSnapshotMarker) != "incremental";
}

bool DebeziumSource::isLastOfSnapshot() const { return text(kSnapshotMarker).starts_with("last"); }

std::int64_t eventMicros(BytesView micros, BytesView millis)
{
    if (const auto exact = wholeInteger(micros); exact && *exact > 0) return *exact;
    const std::int64_t ms = wholeInteger(millis).value_or(0);
    return ms > 0 && isEventTime(ms) ? ms * 1000 : 0;
}

std::optional<std::int64_t> runStartMicros(BytesView runId)
{
    if (runId.starts_with('"')) runId.remove_prefix(1);
    if (runId.size() < 36 || runId[14] != '7') return std::nullopt;
    const Bytes hex = Bytes(runId.substr(0, 8)).append(runId.substr(9, 4));
    std::int64_t ms = 0;
    std::from_chars(hex.data(), hex.data() + hex.size(), ms, 16);
    return ms * 1000;
}

bool matchesSourceTable(BytesView name, BytesView patterns)
{
    return matchesAnyTable(name, patterns, PTRDIFF_MAX);
}

bool matchesSourceTopic(BytesView name, BytesView patterns)
{
    return matchesAnyTable(name, patterns, 2);
}

}  // namespace foreshard::sql
