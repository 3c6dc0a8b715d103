#pragma once
// A column as PostgreSQL's catalog describes it. Pure.
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard::cdc {

struct CatalogRow {
    std::uint32_t oid = 0;
    std::uint32_t xid = 0;  // of the transaction that wrote it last
};

struct TableColumn {
    std::string name;
    std::uint32_t type = 0;
    std::string baseType = {};  // the name, after domains and arrays are resolved
    std::int64_t modifier = -1;
    std::string version = {};  // changes with every ALTER of the column
    bool isArray = false;
    bool isGenerated = false;
    bool isKey = false;  // in the replica identity's index, or else in the primary key
    bool isUsed = false;
    char baseKind = 'b';                     // typtype of the base type
    std::vector<std::string> labels = {};    // of an enum, in their order
    bool isDeterministic = true;             // false: its collation takes different texts as equal
    std::vector<CatalogRow> labelRows = {};  // of `labels`
    std::string innerTypes = {};  // changes with the types inside a composite type or a range
    std::uint32_t baseOid = 0;
    std::uint16_t number = 0;
    bool isSent = true;  // the publication includes it
    bool isGranted = true;
    std::string storedName = {};    // in the job's records; empty: it is not stored
    std::string inferredType = {};  // of a used column, if the job took it from the catalog
};

}  // namespace foreshard::cdc
