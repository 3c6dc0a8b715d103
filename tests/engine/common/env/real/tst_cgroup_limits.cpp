#include "engine/common/env/real/cgroup_limits.h"

#include <QTemporaryDir>
#include <QTest>

#include <filesystem>
#include <fstream>
#include <map>

namespace foreshard {
namespace {

constexpr char kUnified[] = "30 20 0:26 / /cg rw shared:4 - cgroup2 cgroup2 rw,nsdelegate\n";
constexpr char kHybrid[] =
    "30 20 0:26 / /cg rw - cgroup2 cgroup2 rw\n"
    "31 20 0:27 /docker/a /cpu ro - cgroup cgroup rw,cpu\n"
    "32 20 0:28 /docker/a /memory ro - cgroup cgroup rw,memory\n";

template <auto Limit = cgroupMemoryLimit>
auto limitWith(const char* mounts, const char* groups, std::map<std::string, std::string> files)
{
    const QTemporaryDir folder;
    const std::filesystem::path root = folder.path().toStdString();
    files["proc/self/mountinfo"] = mounts;
    files["proc/self/cgroup"] = groups;
    for (const auto& [name, text] : files) {
        std::filesystem::create_directories((root / name).parent_path());
        std::ofstream(root / name) << text;
    }
    return Limit(root);
}

}  // namespace

class CgroupLimitsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void cpuQuota_isInProcessors()
    {
        constexpr auto kQuota = limitWith<cgroupCpuLimit>;
        QCOMPARE(kQuota(kUnified, "0::/a/b\n",
                        {{"cg/a/cpu.max", "25000 100000\n"}, {"cg/a/b/cpu.max", "max 100000\n"}}),
                 0.25);
        const auto version1 = [](const char* quota) {
            return kQuota(
                kHybrid, "3:cpuset:/\n2:cpu,cpuacct:/docker/a/b\n",
                {{"cpu/b/cpu.cfs_quota_us", quota}, {"cpu/b/cpu.cfs_period_us", "50000\n"}});
        };
        QCOMPARE(version1("75000\n"), 1.5);
        QVERIFY(std::isinf(version1("-1\n")));
    }
    void version2_hasTheLowestLimitOfTheAncestors()
    {
        QCOMPARE(limitWith(kUnified, "0::/\n", {{"cg/memory.max", "900\n"}}), 900U);
        QCOMPARE(limitWith(kUnified, "0::/a\n", {{"cg/a/memory.high", "800\n"}}), 800U);
        QCOMPARE(limitWith(kUnified, "0::/a/b:c/d\n",
                           {{"cg/a/memory.max", "700\n"},
                            {"cg/a/b:c/memory.max", "500\n"},
                            {"cg/a/b:c/d/memory.max", "max\n"},
                            {"cg/other/memory.max", "1\n"}}),
                 500U);
    }
    void version1_isFoundBelowTheMountedGroup()
    {
        QCOMPARE(limitWith(kHybrid, "5:cpu:/docker/a\n4:memory:/docker/a/job\n0::/\n",
                           {{"memory/memory.limit_in_bytes", "900\n"},
                            {"memory/job/memory.limit_in_bytes", "600\n"}}),
                 600U);
        QCOMPARE(limitWith(kHybrid, "4:memory:/docker/a\n",
                           {{"memory/memory.limit_in_bytes", "9223372036854771712\n"},
                            {"memory/memory.stat", "rss 1\nhierarchical_memory_limit 400\n"}}),
                 400U);
    }
    void missingOrUnlimitedGroup_isNoLimit()
    {
        QCOMPARE(limitWith("", "", {}), UINT64_MAX);
        QCOMPARE(limitWith(kUnified, "nonsense", {{"cg/memory.max", "max\n"}}), UINT64_MAX);
    }
};

}  // namespace foreshard

QTEST_GUILESS_MAIN(foreshard::CgroupLimitsTest)
#include "tst_cgroup_limits.moc"
