#pragma once
// The operator's login of a local cluster, and the addresses at which its machines accept clients.
// All machines use the same ports, each on a loopback address of its own, so one line of the
// password file covers them.
#include "engine/server/local_cluster/local_folder.h"
#include "engine/server/services/reserved_port.h"

namespace foreshard {

struct LocalLogin {
    static constexpr char kUser[] = "operator";

    // Nothing if the folder has none.
    static std::optional<LocalLogin> read(const LocalFolder& folder);
    // Keeps a stored password. Without an `address`, keeps the stored one while that is free.
    static Result<LocalLogin> prepare(const LocalFolder& folder, const std::string& address);
    // The address of machine `index`, if `first` is that of machine 0: 127.0.0.1:5434 is followed
    // by 127.1.0.1:5434.
    static std::string addressOfMachine(const std::string& first, std::uint32_t index);
    // Keeps the logins that the user has added to the operators file.
    Status store(const LocalFolder& folder);

    // For --pg-operators, and for PGPASSFILE.
    static std::string operatorsFile(const LocalFolder& folder)
    {
        return folder.path + "/operators";
    }
    static std::string passwordFile(const LocalFolder& folder) { return folder.path + "/pgpass"; }
    // Separated by commas, as libpq takes them.
    std::string hosts(std::uint32_t machines) const;
    std::string port() const { return address.substr(address.rfind(':') + 1); }

    std::string address = {};      // of machine 0
    std::string httpAddress = {};  // of machine 0; empty: no machine accepts rows over HTTP
    std::string password = {};
    UniqueFd holder = UniqueFd();  // of a port that prepare() has chosen
};

}  // namespace foreshard
