#include "engine/server/host/usage_meter.h"

#include "engine/common/env/real/process_stats.h"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr std::chrono::seconds kUsageInterval{2};

struct ProcessTotals {
    std::uint64_t cpuTicks = 0;
    std::uint64_t residentPages = 0;
};

// The fields are numbered as in proc(5). The times include those of children that have exited.
void addProcess(const std::string& process, ProcessTotals& totals)
{
    constexpr int kFirstTime = 14;
    constexpr int kLastTime = 17;
    constexpr int kResidentPages = 24;
    std::string line;
    std::getline(std::ifstream("/proc/" + process + "/stat"), line);
    std::istringstream fields(line.substr(line.rfind(')') + 1));
    std::string field;
    for (int number = 3; number <= kResidentPages && fields >> field; ++number) {
        const std::uint64_t value = std::strtoull(field.c_str(), nullptr, 10);
        if (number >= kFirstTime && number <= kLastTime) totals.cpuTicks += value;
        if (number == kResidentPages) totals.residentPages += value;
    }
}

void addChildren(ProcessTotals& totals)
{
    std::error_code error;
    std::filesystem::directory_iterator thread("/proc/self/task", error);
    for (; !error && thread != std::filesystem::directory_iterator(); thread.increment(error)) {
        std::ifstream children(thread->path() / "children");
        for (std::string child; children >> child;)
            addProcess(child, totals);
    }
}

}  // namespace

UsageMeter::UsageMeter(std::string dataDirectory, Scope scope)
    : dataDirectory_(std::move(dataDirectory)), scope_(scope)
{
}

MachineUsage UsageMeter::read()
{
    const std::lock_guard lock(mutex_);
    const auto now = std::chrono::steady_clock::now();
    const std::chrono::duration<double> elapsed = now - measuredAt_;
    const bool first = usage_.cores == 0;
    if (!first && elapsed < kUsageInterval) return usage_;
    ProcessTotals totals;
    addProcess("self", totals);
    if (scope_ == Scope::kWithChildren) addChildren(totals);
    if (!first && totals.cpuTicks >= cpuTicks_) {
        const double seconds = static_cast<double>(totals.cpuTicks - cpuTicks_)
                               / static_cast<double>(::sysconf(_SC_CLK_TCK));
        usage_.cpuMillicores = static_cast<std::uint32_t>(1000 * seconds / elapsed.count());
    }
    measuredAt_ = now;
    cpuTicks_ = totals.cpuTicks;
    usage_.cores = std::max(1U, std::thread::hardware_concurrency());
    usage_.memoryBytes = totals.residentPages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    usage_.memoryTotalBytes = memoryTotalBytes();
    std::error_code error;
    const std::filesystem::space_info disk = std::filesystem::space(dataDirectory_, error);
    usage_.diskFreeBytes = error ? 0 : disk.available;
    usage_.diskTotalBytes = error ? 0 : disk.capacity;
    return usage_;
}

}  // namespace foreshard
