#pragma once
// Transaction collects one connection's changes to the catalog and to pushed tables. Nothing leaves
// the machine before commit(), which checks the changes against what was committed meanwhile.
#include "engine/server/catalog/cluster_catalog.h"

namespace foreshard::catalog {

class Transaction {
public:
    // Borrows the first two. `actor` is for the audit log.
    Transaction(ClusterCatalog& cluster, pg::QueryMemory& memory, std::string actor)
        : cluster_(cluster), actor_(std::move(actor)), reservation_(memory)
    {
    }

    // The newest catalog with this transaction's edits. The pointer stays the same until it
    // changes.
    Result<SharedJobCatalog> draft(const MayWait& mayWait);
    // After an error, these two have added nothing.
    Status add(CatalogEdit edit, const MayWait& mayWait);
    // A write with a key must be the transaction's only one to its table.
    Status add(const CatalogObject& table, TableWrite write);

    // Whether only this transaction has the table's stream.
    bool isNew(const CatalogObject& table) const;
    // The table's rows at the moment of the first read, as this transaction has changed them.
    Result<sql::RowPages> read(const CatalogObject& table, const sql::WantedKeys& keys,
                               const MayWait& mayWait);
    // The same, with the changes that it has when the snapshot is called.
    Result<ViewSnapshot> snapshot(const CatalogObject& table, const MayWait& mayWait);
    // The next read takes a new moment.
    void releaseMoment() { moment_.reset(); }
    // PushedTable::total() after the connection's last committed write.
    std::uint64_t writtenTotal(std::uint64_t stream) const;

    const std::string& actor() const { return actor_; }
    std::size_t mark() const { return steps_.size(); }
    void rollBack(std::size_t mark);
    // Call rollBack(0) afterwards. Stores all changes or none, and none after an error other
    // than unknownOutcome(). kStale: a conflict.
    Status commit(const MayWait& mayWait);

private:
    struct Step {
        CatalogEdit edit = {};
        std::uint64_t stream = 0;  // without an edit
        std::size_t editsBefore = 0;
        std::size_t bytes = 0;  // of all steps so far
    };
    struct OwnRows {
        void index(std::size_t first);

        std::shared_ptr<PushedTable> table;
        TableWrite write = {};
        std::map<Bytes, std::size_t> newest = {};  // by key: an index into the edits
    };

    Status replay(JobCatalog& catalog) const;
    Result<Moment> moment(const MayWait& mayWait);
    sql::RowPages withOwnRows(std::uint64_t stream, sql::RowPages committed,
                              const sql::WantedKeys& keys) const;
    bool changesCatalog() const;
    Status checkOneCommitPoint(const JobCatalog& catalog) const;
    Status storeRows(const JobCatalog& catalog, const MayWait& mayWait);
    Status storeCatalog(const MayWait& mayWait);

    ClusterCatalog& cluster_;
    std::string actor_;
    pg::Cursor reservation_;
    std::vector<Step> steps_;
    std::map<std::uint64_t, OwnRows> rows_;  // by stream
    Moment moment_;
    SharedJobCatalog base_;
    SharedJobCatalog draft_;  // base_ after the steps; null: to be computed
    std::map<std::uint64_t, std::uint64_t> writtenTotals_;
};

}  // namespace foreshard::catalog
