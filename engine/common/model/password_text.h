#pragma once
// Recognises text that must not be shown or stored because it may contain a password. Pure.
#include <cctype>
#include <string>
#include <string_view>

namespace foreshard {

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
