#pragma once
// RowForm finds the job's columns in the rows of a snapshot or of one Relation message, which
// describes the table as it was at that time. Pure.
#include "engine/connectors/postgres/row_json.h"

#include <optional>

namespace foreshard::cdc {

class RowForm {
public:
    // The rows have exactly the stored columns.
    static RowForm ofSnapshot(const DatabaseTable& table);
    // Updates the places in `copy`. Nothing: a used column or the key is missing or ambiguous.
    static std::optional<RowForm> of(const Relation& relation, const DatabaseTable& table,
                                     TableCopy& copy);

    std::size_t width() const { return width_; }
    // REQUIRES, of all below: a row has width() values; `old` may be empty.
    void write(const Tuple& row, const Tuple& old, bool onlyUsed, Bytes& out,
               std::set<std::string>& losses);
    // Whether the enum labels that transaction `xid` has written still have their names.
    bool hasCurrentLabels(const Tuple& row, std::uint32_t xid, const DatabaseTable& table,
                          const TableCopy& copy) const;
    // kInvalid: the job's type would round a value of a widened column.
    Status checkDigits(const Tuple& row, const DatabaseTable& table) const;

private:
    struct Projection {
        std::vector<std::size_t> places;
        RowJson json;
    };
    struct EnumColumn {
        std::size_t place = 0;
        std::uint16_t number = 0;
    };
    struct DecimalColumn {
        std::size_t place = 0;
        std::string name = {};
        std::size_t wholeDigits = 0;
        std::size_t scale = 0;
    };
    using Places = std::vector<std::optional<std::size_t>>;  // by column of the table

    RowForm(const DatabaseTable& table, const Places& places, std::size_t width);
    static Projection project(const DatabaseTable& table, const Places& places, bool onlyUsed);

    std::size_t width_;
    Projection stored_;
    Projection used_;
    std::vector<EnumColumn> enums_;
    std::vector<DecimalColumn> decimals_;
    Tuple row_;
    Tuple old_;
};

// Whether the catalog accounts for a partition whose rows transaction `xid` has changed.
bool isProvenPartition(const Relation& partition, const Relation& parent, std::uint32_t xid,
                       const DatabaseTable& table, const TableCopy& copy);

}  // namespace foreshard::cdc
