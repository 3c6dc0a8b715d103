#pragma once
// Letter case of names and keywords. Only ASCII letters change, whatever the process's locale.
#include <string>
#include <string_view>

namespace foreshard {

constexpr char lowerLetter(char c)
{
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

constexpr char upperLetter(char c)
{
    return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

std::string lowerCase(std::string_view text);
std::string upperCase(std::string_view text);
// Ignores case.
bool sameName(std::string_view a, std::string_view b);

}  // namespace foreshard
