#pragma once
// A column as PostgreSQL's catalog describes it. Pure.
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard::cdc {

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
    char baseKind = 'b';                   // typtype of the base type
    std::vector<std::string> labels = {};  // of an enum, in their order
    bool isDeterministic = true;           // false: its collation takes different texts as equal
};

}  // namespace foreshard::cdc
