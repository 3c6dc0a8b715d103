#pragma once
// Interprets a request that etcd, its gateway or a proxy has refused. Pure.

#include "engine/common/http/http_client.h"

#include <string>
#include <string_view>

namespace foreshard {

// Whether etcd's error `message` means that the request was not applied and a new token may help.
bool needsEtcdLogin(std::string_view message);

// "cause: next step". `message` is empty if the reply contains no error message of etcd.
std::string explainEtcdRefusal(const HttpResponse& reply, const std::string& message);

}  // namespace foreshard
