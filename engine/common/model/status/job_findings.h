#pragma once
// In the diagnosis of a cluster, the text of a finding or of an incident's cause begins with the
// name of its job. Those of the machines and of the job without a name have no such prefix. Pure.
#include <string>
#include <string_view>

namespace foreshard {

inline constexpr std::string_view kJobNameOpens = "job \"";
inline constexpr std::string_view kJobNameCloses = "\": ";

inline std::string withJobName(const std::string& job, const std::string& text)
{
    if (job.empty()) return text;
    return std::string(kJobNameOpens) + job + std::string(kJobNameCloses) + text;
}

// The `job` of withJobName().
inline std::string jobNamedIn(std::string_view text)
{
    if (!text.starts_with(kJobNameOpens)) return {};
    text.remove_prefix(kJobNameOpens.size());
    const std::size_t end = text.find(kJobNameCloses);
    return end == std::string_view::npos ? std::string() : std::string(text.substr(0, end));
}

}  // namespace foreshard
