#pragma once
// Where an etcd is: "http://a:2379,http://b:2379", or with TLS
// "https://a:2379,https://b:2379?cacert=FILE&cert=FILE&key=FILE". Both forms also take
// "credentials=/FILE". Pure.
#include "engine/common/base/result.h"

#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

struct EtcdUri {
    std::vector<std::string> endpoints;  // "http://a:2379"; 1 to 16, all of one etcd
    std::string cacert;                  // empty: the authorities of the system
    std::string cert;                    // of the client; with `key`, or both are empty
    std::string key;
    std::string credentials;  // a file with USER:PASSWORD, or empty
};

// kInvalid. No file is opened and no name is looked up. No error quotes any part of `text`, which
// may contain a misplaced password.
Result<EtcdUri> parseEtcdUri(std::string_view text);

}  // namespace foreshard
