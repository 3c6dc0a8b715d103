#include "engine/connectors/sink/closed_files.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

constexpr std::size_t kDigitsMin = 6;

// Takes it off the name, with its dot.
std::string cutExtension(std::string& name)
{
    const std::size_t dot = name.rfind('.');
    if (dot == std::string::npos || dot == 0) return {};
    std::string extension = name.substr(dot);
    name.resize(dot);
    return extension;
}

bool isNumbering(const std::string& extension)
{
    return extension.size() > kDigitsMin && extension.find_last_not_of("0123456789") == 0;
}

}  // namespace

ClosedFiles::ClosedFiles(const std::string& sinkPath)
{
    const std::size_t slash = sinkPath.rfind('/');
    folder_ =
        slash == std::string::npos ? "." : sinkPath.substr(0, std::max<std::size_t>(slash, 1));
    stem_ = sinkPath.substr(slash + 1);
    extension_ = cutExtension(stem_);
}

std::string ClosedFiles::fileName(const ClosedFile& file) const
{
    std::string digits = std::to_string(file.number);
    digits.insert(0, kDigitsMin - std::min(kDigitsMin, digits.size()), '0');
    return (file.hidden ? "." : "") + stem_ + '.' + digits + extension_ + file.suffix;
}

std::string ClosedFiles::pathOf(const ClosedFile& file) const
{
    return folder_ + '/' + fileName(file);
}

std::optional<ClosedFile> ClosedFiles::parse(std::string_view name) const
{
    for (const bool hidden : {false, true}) {
        const std::size_t at = std::min(name.size(), stem_.size() + (hidden ? 2 : 1));
        ClosedFile file{0, hidden};
        std::from_chars(name.data() + at, name.data() + name.size(), file.number);
        for (const char* suffix : {"", ".gz", ".zst"}) {
            file.suffix = suffix;
            if (file.number > 0 && fileName(file) == name) return file;
        }
    }
    return std::nullopt;
}

Error nameIsTaken(const std::string& path)
{
    return {Errc::kInvalid,
        path
        + " would be overwritten: rotation needs this name, and the file may not belong to this "
          "sink: move such files elsewhere, or give the sink another name"};
}

bool isClosedFile(const std::string& path)
{
    std::string name = path.substr(path.rfind('/') + 1);
    const std::string last = cutExtension(name);
    return isNumbering(last) || isNumbering(cutExtension(name));
}

}  // namespace foreshard
