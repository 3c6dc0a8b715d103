#pragma once
// The operator's login of a local cluster without a job or without another login, and the address
// at which its first machine accepts PostgreSQL clients.
#include "engine/server/local_cluster/local_folder.h"
#include "engine/server/local_cluster/reserved_port.h"

namespace foreshard {

struct LocalLogin {
    static constexpr char kUser[] = "operator";

    // Nothing if the folder has none.
    static std::optional<LocalLogin> read(const LocalFolder& folder);
    // Keeps a stored password. Without an `address`, keeps the stored one while that is free.
    static Result<LocalLogin> prepare(const LocalFolder& folder, const std::string& address);

    // For --pg-operators, and for PGPASSFILE.
    static std::string operatorsFile(const LocalFolder& folder)
    {
        return folder.path + "/operators";
    }
    static std::string passwordFile(const LocalFolder& folder) { return folder.path + "/pgpass"; }
    std::string host() const;
    std::string port() const { return address.substr(address.rfind(':') + 1); }

    std::string address = {};
    std::string password = {};
    UniqueFd holder = UniqueFd();  // of a port that prepare() has chosen
};

}  // namespace foreshard
