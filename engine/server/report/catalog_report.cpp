#include "engine/server/report/catalog_report.h"

#include "engine/common/model/plain_text.h"
#include "engine/server/report/machine_report.h"
#include "engine/server/report/text_line.h"

#include <nlohmann/json.hpp>
#include <set>

namespace foreshard {

nlohmann::ordered_json catalogJobsJson(const ClusterSnapshot& snapshot)
{
    auto jobs = nlohmann::ordered_json::array();
    for (const CatalogEntry& one : snapshot.catalog)
        if (one.hasJob())
            jobs.push_back({{"name", one.name},
                            {"kind", one.kind},
                            {"state", one.state},
                            {"machines", one.machines},
                            {"records_applied", one.records},
                            {"records_per_second", one.recordsPerSecond},
                            {"lag_records", one.lagRecords},
                            {"lag_ms", one.lagMs},
                            {"problem", printable(one.problem)}});
    return jobs;
}

std::string catalogJobLines(const ClusterSnapshot& snapshot)
{
    std::vector<std::vector<std::string>> rows = {
        {"job", "kind", "state", "machines", "applied", "records/s", "lag"}};
    std::string problems;
    for (const CatalogEntry& one : snapshot.catalog) {
        if (!one.hasJob()) continue;
        std::string machines;
        for (const std::string& name : std::set(one.machines.begin(), one.machines.end()))
            machines += (machines.empty() ? "" : ",") + name;
        rows.push_back({one.name, one.kind, one.state, machines, std::to_string(one.records),
                        std::to_string(one.recordsPerSecond),
                        line("%.1f s", static_cast<double>(one.lagMs) / 1000)});
        if (!one.problem.empty())
            problems += "PROBLEM: " + printable(one.name) + ": " + printable(one.problem) + '\n';
    }
    return rows.size() == 1 ? "" : alignedTable(std::move(rows)) + problems;
}

std::string catalogSummary(const ClusterSnapshot& snapshot)
{
    const std::ptrdiff_t jobs = std::ranges::count_if(snapshot.catalog, &CatalogEntry::hasJob);
    if (jobs == 0) return {};
    return line("%td of %td jobs run", std::ranges::count_if(snapshot.catalog, &CatalogEntry::runs),
                jobs);
}

}  // namespace foreshard
