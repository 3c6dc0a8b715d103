#pragma once
// Recognises text that must not be shown or stored because it may contain a password. Pure.
#include <cctype>
#include <string>
#include <string_view>

namespace foreshard {

// For the name of an option, in lower case.
inline bool mentionsSecret(std::string_view name)
{
    for (const char* part : {"pass", "pwd", "secret", "token", "user.info", "key.pem"})
        if (name.find(part) != std::string_view::npos) return true;
    return false;
}

// True for "password=", "Pwd :" and the like, and for "USER:PASSWORD@HOST".
inline bool mayContainPassword(std::string_view text)
{
    std::string compact;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c == ':' ? '=' : c);
        if (std::isspace(byte) == 0) compact += static_cast<char>(std::tolower(byte));
    }
    for (const char* name : {"password=", "passwd=", "pass=", "pwd="})
        if (compact.find(name) != std::string::npos) return true;
    return text.find('@', text.find(':')) != std::string_view::npos;
}

}  // namespace foreshard
