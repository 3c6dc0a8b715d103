#pragma once
// What the workbench asks of the program: the catalog, the compiler and queries. Any thread. Except
// for entries(), forget() and words(), a call may block for seconds. None changes a source or sink.
#include "engine/common/model/connectors/table_role.h"
#include "ui/bridge/engine_link.h"
#include "ui/start/job_service.h"

#include <set>

namespace foreshard::ui {

// A file, folder, database or broker that the user has added.
struct CatalogEntry {
    std::string address = {};  // an absolute path, or the address of a sink; has no secrets
    std::string title = {};
    bool hasItems = false;              // files, topics, streams or tables
    std::vector<TableRole> roles = {};  // the usual one first
};

struct WantedTable {
    std::string address = {};  // see CatalogEntry
    std::string item = {};
    TableRole role = TableRole::kSource;
    std::vector<std::string> takenNames = {};
};

// How far the event times of a table are out of order.
struct TimeSurvey {
    std::uint64_t rows = 0;
    bool isComplete = false;  // the table has no further rows
    std::uint64_t rejected = 0;
    std::string firstReject = {};
    std::int64_t disorderMs = 0;
    std::int64_t latestMs = kNoTime;
    std::int64_t delayMs = 0;      // that the watermark should have
    std::uint64_t stragglers = 0;  // rows that are late even so
};

struct DeclaredTable {
    std::string name = {};  // as SQL
    std::string statement = {};
    std::string timeColumn = {};  // empty: there is no watermark
    bool isStream = false;        // of a broker
    TimeSurvey survey = {};
    std::vector<std::string> doubts = {};
};

struct SqlProblem {
    std::string message = {};
    std::size_t line = 0;    // from 1; 0: no position
    std::size_t column = 0;  // in characters, from 1
};

// What a query has made of its input so far.
struct QueryRows {
    static constexpr std::size_t kShownMax = 1000;  // rows of each output

    enum class Coverage : std::uint8_t {
        kReading,
        kAll,       // up to the present end of the input, which is watched
        kSnapshot,  // all that the input had; it is not watched
        kRowLimit,
        kSizeLimit,  // the state or the result has grown too large
        kViews,
        kPartOfViews,
        kRunningStatements,  // on a cluster
        kStatements
    };
    struct Output {
        std::string name = {};
        ResultRows rows = {};
        bool newestFirst = false;
    };
    struct Delay {
        std::string table = {};
        std::int64_t ms = 0;
    };

    Coverage coverage = Coverage::kReading;
    std::shared_ptr<const std::vector<Output>> outputs = {};  // the same while they are unchanged
    bool hasWindows = false;
    std::string waitingFor = {};  // trouble with a source that may pass
    std::uint64_t rowsRead = 0;
    std::uint64_t rejected = 0;
    std::uint64_t late = 0;
    std::uint64_t valueErrors = 0;
    std::string firstReject = {};
    std::string firstValueError = {};
    std::vector<Delay> betterDelays = {};       // watermarks that would include the late rows
    std::vector<std::string> withoutIdle = {};  // tables whose last windows would stay open
    std::vector<std::string> messages = {};     // of statements: notices and command tags
};

// Each call continues the query for about a second. One thread at a time; destruction may block.
// The limit of input rows no longer applies once the query has caught up with a broker.
using LiveQuery = std::function<Result<QueryRows>(std::uint64_t rowsMax)>;

using ServerNames = std::set<std::string>;

struct PreparedQuery {
    std::optional<SqlProblem> problem = {};
    std::string plan = {};
    ServerNames unknownServers = {};  // neither in the catalog nor allowed
    LiveQuery query = {};             // empty with a problem or an unknown server
};

struct TableColumns {
    std::string name = {};  // all names are SQL
    std::vector<std::string> columns = {};
    std::vector<std::string> numbers = {};
    std::string time = {};  // that has the watermark
};

class SqlService {
public:
    virtual ~SqlService() = default;

    virtual Result<std::vector<CatalogEntry>> entries() const = 0;
    // Tests the address, moves its password into a private file, and saves the entry.
    virtual Result<CatalogEntry> add(const std::string& address) const = 0;
    virtual Status forget(const std::string& address) const = 0;
    virtual Result<std::vector<std::string>> items(const std::string& address) const = 0;
    virtual Result<DeclaredTable> declare(const WantedTable& request,
                                          const std::stop_token& stop) const = 0;

    // For completion. The text's own names come first.
    virtual QStringList words(const std::string& text) const = 0;
    // Of a table or view that `declarations` can read as a stream. The time stays empty.
    virtual Result<TableColumns> columns(const std::string& declarations,
                                         const std::string& name) const = 0;
    // For jobs that flags define.
    virtual Status testSource(const std::string& source) const = 0;
    virtual Result<std::string> sqlOfFlags(const JobDraft& job) const = 0;

    virtual PreparedQuery prepare(const std::string& text, const ServerNames& allowed) const = 0;
    // The views of a running job, and a SELECT over them.
    virtual Result<std::vector<std::string>> views(const AskEngine& job) const = 0;
    virtual PreparedQuery prepareOnViews(const std::string& select, const AskEngine& job) const = 0;
};

}  // namespace foreshard::ui
