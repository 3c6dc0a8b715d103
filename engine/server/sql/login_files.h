#pragma once
// Finds the files from which the tables of a SQL text take their logins. Pure.
#include <set>
#include <string>

namespace foreshard {

// The absolute paths in the option `settings`, and in the parameters settings= and passfile=.
std::set<std::string> loginFilesOf(const std::string& text);

}  // namespace foreshard
