#include "engine/common/model/job/time_limits.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"

#include <sstream>

namespace foreshard {
namespace {

std::string limitsPrefixOf(std::size_t operatorIndex)
{
    return std::string(kEarlierLimitsPrefix) + std::to_string(operatorIndex) + ' ';
}

// Appends either the lateness and keep of an operator's text, or its other parameters.
void appendParameters(const std::string& text, bool limits, std::string& out)
{
    std::istringstream list(text.substr(text.find('?') + 1));
    for (std::string pair; std::getline(list, pair, '&');) {
        const bool isLimit = pair.starts_with("lateness=") || pair.starts_with("keep=");
        if (isLimit == limits && !pair.empty()) out.append(pair) += '&';
    }
}

}  // namespace

std::string earlierLimitsWord(std::size_t operatorIndex, const TimeLimits& limits)
{
    return limitsPrefixOf(operatorIndex) + std::to_string(limits.untilMs) + ' '
           + std::to_string(limits.latenessMs) + ' ' + std::to_string(limits.keepMs);
}

std::vector<TimeLimits> earlierLimitsOf(const StreamSchema& schema, std::size_t operatorIndex)
{
    const std::string prefix = limitsPrefixOf(operatorIndex);
    std::vector<TimeLimits> periods;
    for (const std::string& word : schema.dialect) {
        if (!word.starts_with(prefix)) continue;
        TimeLimits limits;
        std::istringstream(word.substr(prefix.size())) >> limits.untilMs >> limits.latenessMs
            >> limits.keepMs;
        if (!periods.empty()) limits.closedMs = periods.back().watermarkAt(periods.back().untilMs);
        periods.push_back(limits);
    }
    return periods;
}

StreamSchema withLimitsOf(StreamSchema stored, const StreamSchema& wanted, std::int64_t streamMs)
{
    const Job before = jobOf(stored).value();
    for (std::size_t i = 0; i < std::min(stored.operators.size(), wanted.operators.size()); ++i) {
        const OperatorPlan& plan = before.operators[i];
        if (!plan.timed()) continue;
        std::string& text = stored.operators[i].text;
        std::string changed = text.substr(0, text.find('?') + 1);
        appendParameters(text, false, changed);
        appendParameters(wanted.operators[i].text, true, changed);
        text = changed.substr(0, changed.size() - 1);
        // Every operator gets a period, because its keep depends on the lateness of the others.
        if (streamMs > (plan.earlier.empty() ? kNoTime : plan.earlier.back().untilMs))
            stored.dialect.push_back(
                earlierLimitsWord(i, {plan.latenessMs, plan.keepMs, kNoTime, streamMs}));
    }
    return stored;
}

}  // namespace foreshard
