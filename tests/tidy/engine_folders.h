#pragma once
// The dependency rule of engine/. Folders are written without "engine/".
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace foreshard::tidy {

using Names = std::set<std::string, std::less<>>;
// A folder, and the other folders that it may include.
using FolderTable = std::map<std::string, Names, std::less<>>;

bool isEngineFolder(std::string_view folder);
// True if both the table of layers and the table of the layer of `from` permit the dependency.
bool engineFolderMaySee(std::string_view from, std::string_view to);

}  // namespace foreshard::tidy
