#pragma once
// DebeziumSource reads the `source` block of an event: its table and its position. Pure.
#include "engine/connectors/format/json/json_scan.h"
#include "engine/query/pipeline/change_rows.h"

namespace foreshard::sql {

class DebeziumSource {
public:
    DebeziumSource();

    void read(BytesView source);
    // The connector's name, the database, the schema and the table, as far as they are known.
    const Bytes& table() const { return table_; }
    std::int64_t lsn() const;
    std::int64_t committedUs() const;
    // An ad hoc snapshot does not count, because it may have a filter.
    bool isInFullSnapshot() const;
    bool isLastOfSnapshot() const;

private:
    BytesView text(std::size_t member) const;

    JsonScan scan_;
    bool isValid_ = false;
    Bytes table_;
};

// Of the members `ts_us` and `ts_ms`; 0 if neither is valid.
std::int64_t eventMicros(BytesView micros, BytesView millis);

// When the connector started, from its run id, a UUID of version 7.
std::optional<std::int64_t> runStartMicros(BytesView runId);

// `patterns` is a list with commas. Each is the end of a qualified name, and may end with `*`.
bool matchesSourceTable(BytesView name, BytesView patterns);
// The same for a topic's name, which omits the database or the schema. Only the last two parts of
// a pattern count.
bool matchesSourceTopic(BytesView name, BytesView patterns);

}  // namespace foreshard::sql
