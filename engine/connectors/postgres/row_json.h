#pragma once
// RowJson writes tuples in PostgreSQL's text format as the JSON objects of change events. Pure.
#include "engine/connectors/postgres/database_table.h"

#include <set>

namespace foreshard::cdc {

class RowJson {
public:
    // A column that the table no longer has in this type is written as a string.
    RowJson(const Relation& relation, const DatabaseTable& table);

    std::size_t size() const { return members_.size(); }
    // Takes unchanged values from `old` where possible. `losses` gets a sentence for each way in
    // which a used column has lost its meaning. REQUIRES: `row` has size() values, and so has `old`
    // unless it is empty.
    void write(const Tuple& row, const Tuple& old, Bytes& out, std::set<std::string>& losses) const;

private:
    struct Member {
        void writeValue(BytesView text, Bytes& out) const;
        void writeArray(BytesView text, Bytes& out, std::set<std::string>& losses) const;
        void writeElement(BytesView text, Bytes& out, std::set<std::string>& losses) const;

        Bytes label = {};
        std::string usedAs = {};  // for messages; empty if the job does not use the column
        bool isJson = false;
        bool isBoolean = false;
        bool isNumber = false;
        bool isArray = false;
    };

    std::vector<Member> members_;
};

}  // namespace foreshard::cdc
