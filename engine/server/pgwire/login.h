#pragma once
// The start of a connection: TLS, the startup packet and SCRAM-SHA-256 (RFC 5802 and RFC 7677).
#include "engine/server/pgwire/wire.h"

#include <map>
#include <set>

namespace foreshard::pg {

Bytes secureRandom(std::size_t bytes);

struct Startup {
    std::map<std::string, std::string> parameters = {};
    std::optional<Bytes> cancelKey = {};  // set: the connection only cancels a statement
    bool isEncrypted = false;
};
Result<Startup> readStartup(Wire& wire, bool offersTls);

// Keeps no passwords. Threads may share it once all users are added.
class Users {
public:
    // `secret` is a password, or a verifier as PostgreSQL stores it. kInvalid.
    Status add(const std::string& name, const std::string& secret, bool isOperator = false);
    // Lines of NAME:SECRET.
    Status addAll(BytesView text, bool areOperators = false);
    bool empty() const { return verifiers_.empty(); }
    // kInvalid for both an unknown user and a wrong password.
    Status authenticate(Wire& wire, const std::string& name) const;
    // For a client that sends the password itself.
    bool hasPassword(const std::string& name, BytesView password) const;
    bool isOperator(const std::string& name) const { return operators_.contains(name); }

private:
    struct Verifier {
        std::string iterations;
        Bytes salt;
        Bytes storedKey;
        Bytes serverKey;
    };
    Verifier verifierOf(const std::string& name) const;

    std::map<std::string, Verifier> verifiers_;
    std::set<std::string> operators_;
    Bytes seed_ = secureRandom(32);  // of the salts
};

}  // namespace foreshard::pg
