#pragma once
// RowJson writes tuples in PostgreSQL's text format as the JSON objects of change events. Pure.
#include "engine/connectors/postgres/database_table.h"

namespace foreshard::cdc {

class RowJson {
public:
    // A column that the table no longer has in this type is written as a string.
    RowJson(const Relation& relation, const DatabaseTable& table);

    std::size_t size() const { return members_.size(); }
    // Takes unchanged values from `old` where possible.
    // REQUIRES: `row` has size() values, and so has `old` unless it is empty.
    void write(const Tuple& row, const Tuple& old, Bytes& out) const;

private:
    struct Member {
        void writeValue(BytesView text, Bytes& out) const;
        void writeArray(BytesView text, Bytes& out) const;

        Bytes label = {};
        bool isBoolean = false;
        bool isNumber = false;
        bool isArray = false;
    };

    std::vector<Member> members_;
};

}  // namespace foreshard::cdc
