#include "engine/common/model/job/time_zone.h"

#include "engine/common/base/bytes.h"
#include "engine/common/model/job/event_time.h"

#include <optional>

namespace foreshard {
namespace {

std::optional<std::chrono::seconds> fixedOffsetOf(BytesView name)
{
    name = name.substr(0, name.find_first_of(" ["));
    if (name.starts_with("UTC") || name.starts_with("GMT")) name.remove_prefix(3);
    if (name.empty()) return std::chrono::seconds(0);
    std::string offset(name);
    if (offset.size() == 2) offset.insert(1, "0");
    cctz::time_point<std::chrono::seconds> midnight;
    if (!cctz::parse("%Ez", offset, cctz::utc_time_zone(), &midnight)) return std::nullopt;
    return -midnight.time_since_epoch();
}

cctz::civil_second readingOf(std::int64_t localMs)
{
    return cctz::civil_second() + floorTo(localMs, 1000) / 1000;
}

std::int64_t millisOf(cctz::time_point<cctz::seconds> at)
{
    return at.time_since_epoch().count() * 1000;
}

}  // namespace

Result<TimeZone> TimeZone::named(const std::string& name)
{
    TimeZone zone;
    if (const auto offset = fixedOffsetOf(name)) {
        zone.rules_ = cctz::fixed_time_zone(*offset);
        return zone;
    }
    // A path, or the machine's own zone, could mean something else at the next start.
    const bool portable =
        name.find_first_of(".:") == std::string::npos && name[0] != '/' && name != "localtime";
    if (portable && cctz::load_time_zone(name, &zone.rules_)) return zone;
    return Error{Errc::kInvalid, "unknown time zone: use a name such as Europe/Berlin, or +05:30"};
}

std::int64_t TimeZone::localOf(std::int64_t ms) const
{
    const cctz::time_point<cctz::seconds> at{cctz::seconds(floorTo(ms, 1000) / 1000)};
    return ms + std::int64_t{rules_.lookup(at).offset} * 1000;
}

std::int64_t TimeZone::firstInstantAt(std::int64_t localMs) const
{
    const auto found = rules_.lookup(readingOf(localMs));
    if (found.kind == cctz::time_zone::civil_lookup::SKIPPED) return millisOf(found.trans);
    return millisOf(found.pre) + localMs - floorTo(localMs, 1000);
}

std::int64_t TimeZone::instantOf(std::int64_t localMs) const
{
    return millisOf(rules_.lookup(readingOf(localMs)).pre) + localMs - floorTo(localMs, 1000);
}

std::int64_t TimeZone::repeatsAfter(std::int64_t ms) const
{
    return millisOf(rules_.lookup(readingOf(localOf(ms))).post) - floorTo(ms, 1000);
}

}  // namespace foreshard
