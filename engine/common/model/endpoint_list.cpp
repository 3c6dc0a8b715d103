#include "engine/common/model/endpoint_list.h"

#include "engine/common/model/endpoint.h"

#include <algorithm>
#include <string_view>

namespace foreshard {

std::vector<std::string> endpointsOf(const std::string& list)
{
    std::vector<std::string> endpoints;
    std::size_t begin = 0;
    for (std::size_t at = list.find(','); at != std::string::npos; at = list.find(',', at + 1)) {
        const std::size_t next = std::min(list.size(), list.find_first_not_of(' ', at + 1));
        const std::string_view rest = std::string_view(list).substr(next);
        if (!rest.starts_with("tcp://") && !rest.starts_with("ipc://")) continue;
        endpoints.push_back(list.substr(begin, at - begin));
        begin = next;
    }
    endpoints.push_back(list.substr(begin));
    return endpoints;
}

Status checkEndpointList(const std::string& what, const std::string& list)
{
    const std::vector<std::string> endpoints = endpointsOf(list);
    if (endpoints.size() > kEndpointsMax) {
        return Error{Errc::kInvalid, what + ": the list has " + std::to_string(endpoints.size())
                                         + " endpoints: use " + std::to_string(kEndpointsMax)
                                         + " at most"};
    }
    for (const std::string& endpoint : endpoints)
        FS_TRY_STATUS(checkEndpoint(what, endpoint));
    const auto twice = std::ranges::find_if(endpoints, [&endpoints](const std::string& one) {
        return std::ranges::count(endpoints, one) > 1;
    });
    if (twice == endpoints.end()) return {};
    return Error{Errc::kInvalid,
                 what + " " + *twice + ": it appears twice in the list: list each member once"};
}

}  // namespace foreshard
