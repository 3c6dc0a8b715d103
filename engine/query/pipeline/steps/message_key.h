#pragma once
// MessageKey finds the primary key of a table in the key of a broker's message. Pure.
#include "engine/connectors/format/json/connect_json.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

class MessageKey {
public:
    struct Part {
        BytesView text = {};  // NULL if the key lacks this column
        bool isNumber = false;
        ConnectType type = {};
    };

    explicit MessageKey(const SourceTable& table);

    // The results of the other methods are valid until the next call.
    void read(BytesView key);
    // By position in the primary key.
    Part part(std::size_t position) const;
    // The key is binary, or was written by Kafka Connect's StringConverter.
    bool isOpaque() const;
    // The table that Debezium's topic routing or the key's schema names. Empty: unknown.
    BytesView tableName() const;

private:
    BytesView textAt(std::size_t extra) const;

    std::size_t parts_;
    JsonScan scan_;
    ConnectSchema schema_;
    BytesView key_;
    Bytes wrapped_;
    bool isJson_ = false;
};

}  // namespace foreshard::sql
