#pragma once
// The JSON that Kafka Connect writes by default: a `payload`, and a `schema` that specifies how its
// times and decimals are encoded. Pure.
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/format/json/json_scan.h"

namespace foreshard {

// The encoding of one field, or of the elements of an array.
struct ConnectType {
    // Returns the value as a plain number or in ISO 8601. Nothing: `text` needs no decoding, or is
    // not in this encoding. With `asNumber`, times and durations remain counts.
    std::optional<Bytes> decode(BytesView text, bool asNumber) const;

    std::optional<LogicalTime> time = {};
    std::optional<std::int64_t> scale = {};
    bool hasVariableScale = false;
    std::int64_t durationPerMs = 0;  // 0: not a duration
    bool isArray = false;
};

// ConnectSchema finds the types of some fields. It parses a schema only when the text changes.
class ConnectSchema {
public:
    // A path is dotted. The empty path is the payload itself.
    explicit ConnectSchema(std::vector<std::string> paths);

    void use(BytesView schema);
    const ConnectType& type(std::size_t path) const { return types_[path]; }

private:
    std::vector<std::string> paths_;
    std::vector<ConnectType> types_;
    Bytes text_;
};

// ConnectEnvelope reads the columns of a table from the payload of a record.
class ConnectEnvelope {
public:
    ConnectEnvelope(const std::vector<std::string>& columns, const JsonRules& rules);

    // False: the record is not an envelope.
    bool read(BytesView record);
    // The payload is null, which is how Connect writes a deletion that has a schema.
    bool isTombstone() const;
    // The payload has this member, even if its value is null.
    bool has(std::size_t column) const;
    // Nothing: the payload has no such value. The text is valid until the next call.
    std::optional<BytesView> value(std::size_t column, bool asNumber);

private:
    std::size_t columns_;
    JsonScan scan_;
    ConnectSchema schema_;
    Bytes decoded_;
};

// The last or first supported time if `text` is PostgreSQL's infinity in one of Debezium's forms.
std::optional<BytesView> infiniteTime(BytesView text, bool isDate);
bool isNonFiniteNumber(BytesView text);

inline constexpr char kDefaultPlaceholder[] = "__debezium_unavailable_value";
// What Debezium writes for an unchanged TOAST value, for all column types and without blanks.
// The forms are those of its UnchangedToastedPlaceholder.java.
std::vector<std::string> placeholderForms(const std::string& placeholder);

}  // namespace foreshard
