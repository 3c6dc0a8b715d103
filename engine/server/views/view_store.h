#pragma once
// ViewStore is what a client can read of a job. Any thread may call. A call blocks while a view is
// loading or a partition is silent, and meanwhile asks `mayWait` whether to give up.
#include "engine/common/base/result.h"
#include "engine/common/model/status/snapshot.h"
#include "engine/query/adhoc/row_pages.h"
#include "engine/query/adhoc/wanted_keys.h"

#include <functional>

namespace foreshard {

using MayWait = std::function<Status()>;
// Replaced when the job changes.
using ViewList = std::shared_ptr<const std::vector<sql::Output>>;
// Gives all rows of a view, and with each later call the next changes.
using ViewChanges = std::function<Result<sql::RowPages>(const MayWait&)>;

// Gives the rows that a view had at one moment. Never blocks.
using ViewSnapshot = std::function<sql::RowPages(const sql::WantedKeys&)>;

// The input that a view lacks although it is not in error.
struct OmittedRows {
    std::uint64_t skipped = 0;  // with an error that is tolerated or set aside
    std::uint64_t late = 0;

    friend bool operator==(const OmittedRows&, const OmittedRows&) = default;
};

class ViewStore {
public:
    virtual ~ViewStore() = default;

    virtual Result<ViewList> views(const MayWait& mayWait) = 0;
    // That of the job, once views() has succeeded. Never blocks.
    virtual sql::SqlDialect dialect() const = 0;
    virtual Result<sql::RowPages> read(const sql::Output& view, const sql::WantedKeys& keys,
                                       const MayWait& mayWait) = 0;
    virtual Result<ViewSnapshot> snapshot(const sql::Output& view, const MayWait& mayWait) = 0;
    // The subscription fails with kBusy once more than `lagBytesMax` of changes wait.
    virtual Result<ViewChanges> subscribe(const sql::Output& view, std::size_t lagBytesMax,
                                          const MayWait& mayWait) = 0;
    // As of the last read of the view. Never blocks.
    virtual OmittedRows omittedRows(const sql::Output& /*view*/) { return {}; }
    // By partition.
    virtual Result<std::vector<ClusterSnapshot>> status(const MayWait& mayWait) = 0;
    // Of a cluster's catalog, as its leader sees them.
    virtual Result<std::vector<CatalogEntry>> catalogJobs(const MayWait& /*mayWait*/)
    {
        return std::vector<CatalogEntry>();
    }
    // That of a cluster; unknown for one process, whose status has it. Never blocks.
    virtual Diagnosis clusterDiagnosis() { return {}; }
};

}  // namespace foreshard
