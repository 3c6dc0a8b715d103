#pragma once
// Reads the definition of a table from the catalog of SQLite or PostgreSQL. Changes nothing, and
// a missing table or privilege does not abort the current transaction.
#include "engine/connectors/sink/sql_connection.h"

namespace foreshard {

// An exact match wins. Otherwise case is ignored, unless the name was quoted.
struct SqlTableName {
    std::string schema;  // empty: the search path
    std::string table;
    bool quoted = false;
};

struct CatalogColumn {
    std::string name;
    SqlColumnType type = {};
    bool needsValue = false;  // NOT NULL, without a default
    bool generated = false;
    bool identity = false;    // GENERATED ALWAYS AS IDENTITY
    bool customized = false;  // has a default, grant, comment or NOT NULL outside the primary key
    std::string usedBy = {};  // the user's views, indexes and triggers
    bool inView = false;
    std::string sqliteType = {};  // as declared
    std::string initial = {};     // the expression of its default
};

struct CatalogIndex {
    std::string name;
    bool unique = false;
    bool primary = false;
    bool deferrable = false;
    std::vector<std::string> columns = {};
};

// A publication would refuse its updates and deletions.
struct TableWithoutIdentity {
    std::string sql;  // the qualified and quoted name
    bool mayAlter = false;
};

struct CatalogTable {
    std::string schema = {};
    std::string name = {};  // of a missing table: the name that it would be created with
    bool exists = false;
    // Changes if somebody else drops the table and creates another one.
    std::string identity = {};
    bool mayCreateInSchema = true;
    bool mayAlter = true;
    bool partitioned = false;
    bool hasTriggers = false;
    bool allowsCopy = false;  // a table without rules and row-level security
    // The table itself, its partitions and its child tables.
    std::vector<TableWithoutIdentity> withoutReplicaIdentity = {};
    std::string deniedPrivileges = {};  // among SELECT, INSERT, UPDATE and DELETE
    std::string withoutPolicy = {};     // those for which row-level security permits no row
    struct {
        bool toItself = false;
        std::string to = {};  // other tables
    } cascades = {};          // what a deletion changes through a foreign key
    std::string rowId = {};   // the columns that identify a row; empty: there are none
    std::vector<CatalogColumn> columns = {};
    std::vector<CatalogIndex> indexes = {};  // without partial and expression indexes
    // Of the sink's index on the key. A renamed table keeps its index, and with it the usual name.
    std::string keySuffix = ":key";
    std::string autoKey = {};  // SQLite's INTEGER PRIMARY KEY
    // SQLite only: CREATE TABLE, and the statements that create the user's indexes and triggers.
    std::string definition = {};
    std::vector<std::string> attachments = {};

    // The qualified and quoted name, with the suffix of one of the sink's own objects.
    std::string sql(const char* suffix = "") const;
    bool may(const char* privilege) const;
    // kInvalid: the role has the privilege, but no policy. Most statements would then do nothing.
    Status checkPolicy(const char* privilege) const;
    // Prefers the exact name, and otherwise ignores case. Null: there is none.
    const CatalogColumn* column(const std::string& wanted) const;
};

// kInvalid: the schema is missing.
Result<CatalogTable> readCatalogTable(SqlConnection& connection, const SqlTableName& name);

}  // namespace foreshard
