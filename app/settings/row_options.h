#pragma once
// The options that say how rows are written, for every command that reads some.
#include "app/settings/add_option.h"
#include "engine/connectors/format/csv/dialect.h"

namespace foreshard {

// `words` gets them in one order, however they are given: a data directory compares them.
inline void addDialectOptions(CLI::App& command, std::vector<std::string>& words)
{
    for (const DialectOption& one : dialectOptions()) {
        const std::string name = one.name;
        const auto add = [&words, name](const std::string& value) {
            words.push_back(name + '=' + value);
        };
        if (one.value == nullptr) {
            command.add_flag_callback(
                "--" + name, [add] { add("true"); }, one.help);
            continue;
        }
        const auto addAll = [add](const std::vector<std::string>& values) {
            std::for_each(values.begin(), values.end(), add);
        };
        CLI::Option* const option =
            one.many ? command.add_option_function<std::vector<std::string>>("--" + name, addAll,
                                                                             one.help)
                     : command.add_option_function<std::string>("--" + name, add, one.help);
        option->allow_extra_args(false)->option_text(one.value);
    }
}

}  // namespace foreshard
