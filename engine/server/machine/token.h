#pragma once
// What a machine needs to join: a secret key that the cluster lets in for that alone, and where its
// edges are, with their keys, so that each side knows the other from the first message on.
#include "engine/common/model/cluster.h"

#include <string>
#include <string_view>

namespace foreshard {

struct Token {
    Bytes secret;
    MachineRoles roles = 0;
    Roster edges;  // its cluster, and machines that have address and key
};

// One word that a shell leaves alone.
std::string tokenText(const Roster& roster, const Bytes& secret, MachineRoles roles);
// kInvalid; never repeats the text.
Result<Token> parseToken(std::string_view text);
// `given`: the token, a file that contains it, or "-" for standard input. Errors name `flag`.
Result<Token> readToken(const std::string& given, const std::string& flag);

// The same for a console, which may connect to every machine with the role control.
struct ConsoleInvitation {
    Bytes secret;
    bool isOperator = false;
    Roster cluster;
};
std::string invitationText(const ConsoleInvitation& invitation);
// kInvalid; never repeats the text.
Result<ConsoleInvitation> parseInvitation(std::string_view text);

}  // namespace foreshard
