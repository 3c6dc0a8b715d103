#include "app/machine/token.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/hex.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/env/real/posix_disk.h"
#include "engine/common/model/peer_key.h"

#include <charconv>
#include <iostream>
#include <vector>

namespace foreshard {
namespace {

// "fs1,CLUSTER,ROLES,SECRET,KEY@ADDRESS,...,CHECKSUM"
constexpr std::string_view kFirst = "fs1";
constexpr std::size_t kFirstEdge = 4;

template <class Number>
bool readNumber(std::string_view word, Number& number)
{
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    return error == std::errc{} && end == word.data() + word.size();
}

}  // namespace

std::string tokenText(const Roster& roster, const Bytes& secret, MachineRoles roles)
{
    std::string text = std::string(kFirst) + ',' + std::to_string(roster.cluster) + ','
                       + std::to_string(roles) + ',' + toHex(secret);
    for (const Machine& machine : roster.machines)
        if (mayLead(roster, machine)) text += ',' + machine.key + '@' + machine.address;
    return text + ',' + std::to_string(crc32c(text));
}

Result<Token> parseToken(std::string_view text)
{
    const Error damaged{Errc::kInvalid,
                        "the token is invalid or incomplete: pass the whole line printed by "
                        "`foreshard cluster init` or `foreshard cluster token`"};
    text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
    std::vector<std::string_view> words;
    for (std::size_t begin = 0; begin <= text.size(); begin += words.back().size() + 1)
        words.push_back(text.substr(begin, text.find(',', begin) - begin));
    Token token;
    std::uint32_t checksum = 0;
    const bool whole =
        words.size() > kFirstEdge + 1 && words[0] == kFirst && readNumber(words.back(), checksum)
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
