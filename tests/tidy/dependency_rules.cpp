#include "tests/tidy/engine_folders.h"
#include "tests/tidy/rules.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>

namespace foreshard::tidy {
namespace {

// What the folders of the console may see. engine_folders.cpp has the tables of the engine.
const FolderTable& allowedConsoleFolders()
{
    static const FolderTable kTable = {
        {"theme", {}},
        {"bridge", {"theme"}},
        {"models", {"theme", "bridge"}},
        {"widgets", {"theme", "bridge"}},
        {"overview", {"theme", "bridge", "models", "widgets"}},
        {"inspector", {"theme", "bridge", "widgets"}},
        {"board", {"theme", "bridge", "models", "widgets"}},
        {"timeline", {"theme", "bridge", "models", "widgets"}},
        {"cluster", {"theme", "bridge", "models", "widgets"}},
        {"forecast", {"theme", "bridge", "models", "widgets"}},
        {"workbench", {"theme", "bridge", "models", "widgets", "views", "start"}},
        {"deploy", {"theme", "bridge", "widgets"}},
        {"heatmap", {"theme", "bridge", "models", "widgets"}},
        {"views",
         {"theme", "bridge", "models", "widgets", "board", "timeline", "heatmap", "forecast",
          "cluster", "deploy", "overview"}},
        {"start", {"theme", "bridge", "models", "widgets", "deploy", "views"}},
        {"tree", {"theme", "bridge", "models", "start"}},
        {"window",
         {"theme", "bridge", "models", "widgets", "inspector", "board", "timeline", "forecast",
          "cluster", "deploy", "overview", "tree", "views"}},
    };
    return kTable;
}

// The same for the folders of the programs.
const FolderTable& allowedProgramFolders()
{
    static const FolderTable kTable = {
        {"settings", {}},
        {"manual", {}},
        {"bench", {}},
        {"bench/nexmark", {"bench"}},
        {"bench/capacity", {}},
        {"backtest", {"bench", "bench/capacity"}},
        {"console/workbench", {"console/jobs", "links"}},
        {"links", {}},
        {"cli", {"settings", "manual", "bench", "bench/capacity", "bench/nexmark", "backtest"}},
        {"console/jobs", {"settings", "links"}},
        {"console/demo", {"settings", "links"}},
        {"console/clusters", {"console/jobs"}},
        {"console",
         {"console/clusters", "console/demo", "console/jobs", "console/workbench", "manual",
          "links"}},
    };
    return kTable;
}

// These divide a large module by subject. They share its library and its row.
bool isSubjectFolder(const std::string& path)
{
    static const Names kFolders = {
        "app/cli/cluster",
        "app/cli/ctl",
        "app/cli/run",
        "engine/common/env/real/files",
        "engine/common/model/job",
        "engine/common/model/rows",
        "engine/common/model/status",
        "engine/connectors/broker/kafka",
        "engine/connectors/broker/nats",
        "engine/connectors/format/csv",
        "engine/connectors/format/json",
        "engine/connectors/source/files",
        "engine/job/archive/replay",
        "engine/job/archive/tracing",
        "engine/query/pipeline/operators/aggregation",
        "engine/query/pipeline/operators/joins",
        "engine/query/pipeline/scalar/json",
        "engine/query/pipeline/scalar/text",
        "engine/query/sql/binding",
        "engine/query/sql/functions",
        "engine/query/sql/planning",
        "engine/server/partition/worker",
        "engine/server/pgwire/catalog",
        "ui/bridge/commands",
        "ui/bridge/health",
        "ui/window/status",
    };
    return kFolders.contains(path);
}

// A top-level folder whose folders have an order.
struct Tree {
    std::string root;          // "engine/"
    const FolderTable* table;  // null for the engine

    // "engine/common/env/real/x.h" -> "common/env/real"; empty when it lies elsewhere.
    std::string folderOf(std::string_view path) const
    {
        if (!startsWith(path, root)) return {};
        const std::string folder = foreshard::tidy::folderOf(path.substr(root.size()));
        return isSubjectFolder(root + folder) ? foreshard::tidy::folderOf(folder) : folder;
    }
    bool has(std::string_view folder) const
    {
        return table == nullptr ? isEngineFolder(folder) : table->contains(folder);
    }
    bool maySee(std::string_view from, const std::string& to) const
    {
        if (from == to) return true;
        if (table == nullptr) return engineFolderMaySee(from, to);
        const auto row = table->find(from);
        return row != table->end() && row->second.contains(to);
    }
    std::string refusal(std::string_view from, std::string_view verb, std::string_view to) const
    {
        std::string text = root;
        text.append(from).append(" may not ").append(verb).append(" ").append(root).append(to);
        return text;
    }
};

const std::vector<Tree>& trees()
{
    static const std::vector<Tree> kTrees = {{"engine/", nullptr},
                                             {"ui/", &allowedConsoleFolders()},
                                             {"app/", &allowedProgramFolders()}};
    return kTrees;
}

bool inAny(std::string_view path, const std::vector<std::string>& prefixes)
{
    return std::any_of(prefixes.begin(), prefixes.end(),
                       [&](const std::string& prefix) { return startsWith(path, prefix); });
}

struct LibraryHome {
    std::string_view library;
    std::vector<std::string> prefixes;  // of the angled include; a final '>' means the whole name
    std::vector<std::string> homes;     // where it may be seen
};

const std::vector<LibraryHome>& libraryHomes()
{
    static const std::vector<LibraryHome> kHomes = {
        {"Qt", {"Q"}, {"ui/", "app/console/", "tests/"}},
        {"LibTorch",
         {"torch/", "ATen/", "c10/", "caffe2/"},
         {"engine/forecast/predict/torch/", "tests/"}},
        {"ZeroMQ",
         {"zmq"},
         {"engine/common/env/zmq/", "engine/server/", "app/", "tests/", "resources/examples/"}},
        {"SQLite",
         {"sqlite3"},
         {"engine/common/sqlite/", "engine/storage/history/", "engine/connectors/expression/",
          "engine/connectors/sink/real/", "engine/query/lookup/", "tests/engine/storage/history/",
          "tests/e2e/"}},
        {"a broker's client",
         {"librdkafka/", "nats/"},
         {"engine/connectors/broker/", "engine/cluster/replica/", "engine/connectors/repository/",
          "engine/connectors/sink/real/", "app/bench/", "tests/"}},
        {"libcurl", {"curl/"}, {"engine/common/http/http_client.cpp"}},
        {"libpq", {"libpq"}, {"engine/connectors/sink/real/", "engine/connectors/postgres/"}},
        {"libpg_query", {"pg_query"}, {"engine/query/sql/syntax.cpp"}},
        {"RocksDB", {"rocksdb/"}, {"engine/storage/spill/rocksdb_tables.cpp"}},
        {"Apache Arrow", {"arrow/", "parquet/"}, {"engine/connectors/parquet/arrow/"}},
        {"LuaJIT",
         {"lua", "lauxlib"},
         {"engine/query/operator/lua_code.cpp", "engine/query/operator/lua_patterns.cpp",
          "tests/engine/query/operator/tst_lua_patterns.cpp"}},
        {"Cap'n Proto", {"capnp/", "kj/"}, {"engine/common/wire/", "tests/engine/common/wire/"}},
        {"monitoring", {"prometheus/", "systemd/"}, {"engine/server/monitor/"}},
        {"threads",
         {"thread>", "mutex>", "shared_mutex>", "condition_variable>", "future>", "semaphore>",
          "latch>", "barrier>", "pthread.h>"},
         {"engine/common/env/real/", "engine/common/env/zmq/", "engine/connectors/broker/",
          "engine/cluster/etcd/", "engine/connectors/repository/",
          "engine/connectors/parquet/parquet_store.cpp",
          "engine/connectors/sink/real/", "engine/job/directory/resink.cpp", "engine/query/lookup/",
          "engine/query/pipeline/data_type.cpp", "engine/server/",
          "engine/common/base/per_thread.h",
          "engine/connectors/drivers/", "engine/connectors/postgres/", "app/", "tests/"}},
        {"files",
         {"fstream>", "filesystem>", "fcntl.h>", "unistd.h>", "sys/"},
         {"engine/common/env/real/", "engine/common/env/zmq/", "engine/forecast/predict/torch/",
          "engine/query/operator/plugin_code.cpp", "engine/connectors/broker/broker_address.cpp",
          "engine/query/lookup/csv_table.cpp", "engine/connectors/sink/real/file_publisher.cpp",
          "engine/connectors/parquet/parquet_address.cpp",
          "engine/connectors/repository/local_file_storage.cpp",
          "engine/connectors/repository/folder_store.cpp", "engine/job/migration/migration.cpp",
          "engine/connectors/drivers/", "engine/job/directory/", "app/", "tests/",
          "engine/server/", "resources/examples/"}},
        {"chance", {"random>"}, {"engine/common/env/real/", "tests/"}},
    };
    return kHomes;
}

bool matches(const std::string& target, const std::string& prefix)
{
    if (endsWith(prefix, ">")) return target + ">" == prefix;
    if (prefix == "Q")  // QString, QtCharts/..., but not a name that only begins with it
        return target.size() > 1 && target[0] == 'Q' && target[1] >= 'A' && target[1] <= 't';
    return startsWith(target, prefix);
}

// Pure: decides, never acts. Cores everywhere, and whole folders.
bool isPure(std::string_view path)
{
    static const std::vector<std::string> kFolders = {
        "engine/common/base/",       "engine/common/model/",      "engine/common/wire/",
        "engine/dataflow/sharding/", "engine/dataflow/delivery/", "engine/storage/correlation/"};
    const std::string name = fileNameOf(path);
    const bool core = endsWith(name, "_core.h") || endsWith(name, "_core.cpp")
                      || endsWith(name, "_policy.h") || endsWith(name, "_policy.cpp");
    return inAny(path, kFolders) || (startsWith(path, "engine/") && core);
}

void checkAngled(const SourceFile& file, const Include& include, Found& found)
{
    for (const auto& home : libraryHomes()) {
        const bool ofIt =
            std::any_of(home.prefixes.begin(), home.prefixes.end(),
                        [&](const std::string& prefix) { return matches(include.target, prefix); });
        if (ofIt && !inAny(file.path, home.homes)) {
            found.push_back({file.path, include.line,
                             "<" + include.target + ">: " + std::string(home.library)
                                 + " has no place in this folder"});
        }
    }
}

void checkIncludesOf(const SourceFile& file, const Tree& tree, Found& found)
{
    const std::string from = tree.folderOf(file.path);
    if (from.empty()) return;
    if (!tree.has(from)) {
        found.push_back({file.path, 1, tree.root + from + " has no row in the folder table"});
        return;
    }
    for (const auto& include : includesOf(file)) {
        if (tree.root == "engine/" && inAny(include.target, {"app/", "ui/", "tests/"}))
            found.push_back({file.path, include.line, "the engine includes " + include.target});
        const std::string to = tree.folderOf(include.target);
        if (!to.empty() && !tree.maySee(from, to))
            found.push_back({file.path, include.line, tree.refusal(from, "include", to)});
    }
}

// Each library that fs_add_module() declares in the tree, with its folder.
std::map<std::string, std::string> librariesOf(const Files& files, const Tree& tree)
{
    constexpr std::string_view kCall = "fs_add_module(";
    std::map<std::string, std::string> libraries;
    for (const auto& file : files) {
        const std::string folder = tree.folderOf(file.path);
        if (folder.empty() || fileNameOf(file.path) != "CMakeLists.txt") continue;
        for (const std::string& line : file.lines) {
            const std::size_t at = line.find(kCall);
            if (at == std::string::npos) continue;
            const std::string rest = line.substr(at + kCall.size());
            libraries["fs_" + rest.substr(0, rest.find(' '))] = folder;
        }
    }
    return libraries;
}

void checkTargetsOf(const SourceFile& file, const Tree& tree,
                    const std::map<std::string, std::string>& libraries, Found& found)
{
    const std::string from = tree.folderOf(file.path);
    if (from.empty()) return;
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
        for (const auto& [library, to] : libraries) {
            if (hasWord(file.lines[i], library) && !tree.maySee(from, to))
                found.push_back({file.path, i + 1, tree.refusal(from, "depend on", to)});
        }
    }
}

}  // namespace

void checkFolderDirections(const Files& files, Found& found)
{
    for (const auto& tree : trees()) {
        for (const auto& file : files) {
            if (isCpp(file.path)) checkIncludesOf(file, tree, found);
        }
    }
}

void checkDeclaredDependencies(const Files& files, Found& found)
{
    for (const auto& tree : trees()) {
        const auto libraries = librariesOf(files, tree);
        for (const auto& file : files) {
            if (fileNameOf(file.path) == "CMakeLists.txt")
                checkTargetsOf(file, tree, libraries, found);
        }
    }
}

void checkLibraryHomes(const Files& files, Found& found)
{
    for (const auto& file : files) {
        if (!isCpp(file.path)) continue;
        for (const auto& include : includesOf(file)) {
            if (include.angled) checkAngled(file, include, found);
        }
    }
}

void checkConsoleIncludes(const Files& files, Found& found)
{
    static const std::vector<std::string> kSeen = {"ui/", "engine/common/model/",
                                                   "engine/common/base/"};
    for (const auto& file : files) {
        if (!startsWith(file.path, "ui/") || !isCpp(file.path)) continue;
        for (const auto& include : includesOf(file)) {
            const bool own = inAny(include.target, kSeen) || endsWith(include.target, ".moc");
            // A name with a dot or a folder that is not Qt's belongs to some other library.
            const bool plain = include.target.find_first_of("./") == std::string::npos;
            const bool allowed = include.angled ? plain || matches(include.target, "Q") : own;
            if (!allowed)
                found.push_back({file.path, include.line, "ui may not include " + include.target});
        }
    }
}

void checkPurity(const Files& files, Found& found)
{
    static const Names kBanned = {"engine/common/env/env.h", "iostream", "ctime"};
    static constexpr std::array<std::string_view, 6> kDoors = {
        "steady_clock",  "system_clock", "high_resolution_clock",
        "clock_gettime", "getenv",       "fopen"};
    for (const auto& file : files) {
        if (!isCpp(file.path) || !startsWith(file.path, "engine/")) continue;
        if (isPure(file.path)) {
            for (const auto& include : includesOf(file)) {
                if (kBanned.contains(include.target)) {
                    found.push_back(
                        {file.path, include.line, "a pure file may not include " + include.target});
                }
            }
        }
        if (inAny(file.path, {"engine/common/env/real/", "engine/common/env/zmq/",
                              "engine/forecast/predict/torch/", "engine/connectors/broker/",
                              "engine/cluster/replica/", "engine/connectors/repository/",
                              "engine/connectors/drivers/", "engine/connectors/sink/real/",
                              "engine/connectors/parquet/", "engine/server/",
                              "engine/connectors/postgres/", "engine/query/lookup/"}))
            continue;
        for (std::size_t i = 0; i < file.code.size(); ++i) {
            for (const auto word : kDoors) {
                if (hasWord(file.code[i], word)) {
                    found.push_back({file.path, i + 1,
                                     std::string(word) + ": time and files come through env.h"});
                }
            }
        }
    }
}

void checkIncludeSpelling(const Files& files, Found& found)
{
    static const std::vector<std::string> kRoots = {"app/", "engine/", "ui/", "tests/"};
    for (const auto& file : files) {
        if (!isCpp(file.path)) continue;
        for (const auto& include : includesOf(file)) {
            const bool generated =
                endsWith(include.target, ".moc") || endsWith(include.target, ".capnp.h");
            if (!include.angled && !generated && !inAny(include.target, kRoots)) {
                found.push_back({file.path, include.line,
                                 "\"" + include.target + "\" is not written from the root"});
            }
        }
    }
}

}  // namespace foreshard::tidy
