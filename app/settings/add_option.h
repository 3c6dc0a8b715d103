#pragma once
// Options as a table has them: "--policy classes|fixed:MS" is the option with what stands for its
// value, in the notation of valueForms(). Help, completion and manual show it.
#include <CLI/CLI.hpp>
#include <string>
#include <utility>

namespace foreshard {

// `words`: of an argument without dashes its name comes first, too.
template <class Target>
CLI::Option* addOption(CLI::App& command, const std::string& words, Target& target,
                       std::string help = {})
{
    const std::size_t blank = words.find(' ');
    CLI::Option* option = command.add_option(words.substr(0, blank), target, std::move(help));
    return blank == std::string::npos ? option : option->option_text(words.substr(blank + 1));
}

}  // namespace foreshard
