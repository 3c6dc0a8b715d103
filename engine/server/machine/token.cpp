#include "engine/server/machine/token.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/hex.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/endpoint.h"
#include "engine/common/model/peer_key.h"

#include <charconv>
#include <iostream>
#include <vector>

namespace foreshard {
namespace {

// "fs1,CLUSTER,ROLES,SECRET,KEY@ADDRESS,...,CHECKSUM"
constexpr std::string_view kFirst = "fs1";
constexpr std::string_view kInvitationFirst = "fsi1";  // ROLES is 1 for an operator
constexpr std::size_t kFirstEdge = 4;

template <class Number>
bool readNumber(std::string_view word, Number& number)
{
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    return error == std::errc{} && end == word.data() + word.size();
}

std::string credentialText(std::string_view first, const Token& token)
{
    std::string text = std::string(first) + ',' + std::to_string(token.edges.cluster) + ','
                       + std::to_string(token.roles) + ',' + toHex(token.secret);
    for (const Machine& machine : token.edges.machines)
        if (machine.is(MachineRole::kControl)) text += ',' + machine.key + '@' + machine.address;
    return text + ',' + std::to_string(crc32c(text));
}

Result<Token> parseCredential(std::string_view first, std::string_view text, const Error& damaged)
{
    text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
    std::vector<std::string_view> words;
    for (std::size_t begin = 0; begin <= text.size(); begin += words.back().size() + 1)
        words.push_back(text.substr(begin, text.find(',', begin) - begin));
    Token token;
    std::uint32_t checksum = 0;
    const bool whole =
        words.size() > kFirstEdge + 1 && words[0] == first && readNumber(words.back(), checksum)
        && checksum == crc32c(text.substr(0, text.rfind(',')))
        && readNumber(words[1], token.edges.cluster) && readNumber(words[2], token.roles);
    if (!whole) return damaged;
    token.secret = fromHex(words[3]);
    if (token.secret.size() != kCurveKeyBytes) return damaged;
    for (std::size_t i = kFirstEdge; i + 1 < words.size(); ++i) {
        const std::size_t at = words[i].find('@');
        if (at != 2 * kCurveKeyBytes) return damaged;
        Machine& edge = token.edges.machines.emplace_back();
        edge.name = "edge-" + std::to_string(i - kFirstEdge);
        edge.key = words[i].substr(0, at);
        edge.address = words[i].substr(at + 1);
        edge.roles = bitOf(MachineRole::kControl) | bitOf(MachineRole::kEdge);
    }
    return token;
}

}  // namespace

std::string tokenText(const Roster& roster, const Bytes& secret, MachineRoles roles)
{
    Token token{secret, roles, roster};
    std::erase_if(token.edges.machines, [&](const Machine& one) { return !mayLead(roster, one); });
    return credentialText(kFirst, token);
}

Result<Token> parseToken(std::string_view text)
{
    const Error damaged{Errc::kInvalid,
                        "the token is invalid or incomplete: pass the whole line printed by "
                        "`foreshard cluster init` or `foreshard cluster token`"};
    return parseCredential(kFirst, text, damaged);
}

std::string invitationText(const ConsoleInvitation& invitation)
{
    return credentialText(kInvitationFirst,
                          {invitation.secret, invitation.isOperator ? 1U : 0U, invitation.cluster});
}

Result<ConsoleInvitation> parseInvitation(std::string_view text)
{
    if (parseToken(text).ok())
        return Error{Errc::kInvalid,
                     "this is a join token, which is for machines: create an invitation with "
                     "`foreshard cluster invite`"};
    const Error damaged{Errc::kInvalid,
                        "the invitation is invalid or incomplete: paste the whole line"};
    FS_TRY(const Token token, parseCredential(kInvitationFirst, text, damaged));
    if (token.roles > 1 || token.edges.machines.size() > kControlMachinesMax) return damaged;
    for (const Machine& machine : token.edges.machines)
        if (fromHex(machine.key).size() != kCurveKeyBytes
            || !checkEndpoint({}, "tcp://" + machine.address).ok())
            return damaged;
    return ConsoleInvitation{token.secret, token.roles == 1, token.edges};
}

// A command line can be read by every user of the machine.
Result<Token> readToken(const std::string& given, const std::string& flag)
{
    if (given.starts_with("fs1,")) return parseToken(given);
    std::string line;
    if (given == "-") {
        std::getline(std::cin, line);
        return parseToken(line);
    }
    const Result<Bytes> text = PosixDisk().readWhole(given);
    if (text.ok()) return parseToken(*text);
    return Error{Errc::kInvalid,
                 flag + " is neither a token nor a readable file: pass the line printed by "
                 "`foreshard cluster init`, a file containing it, or -"};
}

}  // namespace foreshard
