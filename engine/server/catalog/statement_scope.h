#pragma once
// What one statement works with: the catalog as its transaction sees it, and its connection.
#include "engine/server/catalog/transaction.h"

namespace foreshard::catalog {

struct SelectedRows {
    sql::Fields columns = {};
    std::vector<Bytes> rows = {};  // packed; a row may have further cells
};

struct ObjectPlace {
    ObjectId schema = 0;
    std::string name = {};
};

// Borrows all.
struct StatementScope {
    ClusterCatalog& cluster;
    Transaction& transaction;
    const pg::ChangeContext& context;
    const JobCatalog& catalog;
    const pg::Catalog& relations;  // those of `catalog`, and the views of the deployed job

    pg::NameScope names() const;
    // Where CREATE puts an object with the name that `in` is at.
    Result<ObjectPlace> readNewName(StatementReader& in, ObjectKind kind) const;
    // In the nameGroupOf() the kind. Null if there is none and `mayBeMissing`.
    Result<const CatalogObject*> find(const std::vector<std::string>& parts, ObjectKind kind,
                                      const Token& at, bool mayBeMissing = false) const;
    Result<const CatalogObject*> readObject(StatementReader& in, ObjectKind kind,
                                            bool mayBeMissing = false) const;
    // Fails if a view of the deployed job or a schema of the server has the name.
    Status checkUnreserved(const ObjectPlace& place, ObjectKind kind, const Token& at) const;

    // Fails on a machine with --no-deploy, and on one without the role control.
    Status checkMayDefine() const;
    Result<SelectedRows> select(const Tokens& query, bool withRows = true) const;
    Status edit(CatalogEdit change) const
    {
        return transaction.add(std::move(change), context.mayWait);
    }
    // Gives a materialized view or sink a new job, and the view its shape.
    Status planJob(const JobCatalog& within, CatalogObject& object) const;
};

// The words after CREATE, ALTER or DROP.
std::optional<ObjectKind> readObjectKind(StatementReader& in);
// The tag of such a statement, as "DROP TABLE".
std::string tagOf(const std::string& verb, ObjectKind kind);

}  // namespace foreshard::catalog
