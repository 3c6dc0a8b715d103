#pragma once
// printf into a string.
#include <algorithm>
#include <cstdio>
#include <string>

namespace foreshard {

template <class... Args>
std::string line(const char* format, Args... args)
{
    const int size = std::snprintf(nullptr, 0, format, args...);
    std::string text(static_cast<std::size_t>(std::max(size, 0)) + 1, '\0');
    std::snprintf(text.data(), text.size(), format, args...);
    text.pop_back();
    return text;
}

}  // namespace foreshard
