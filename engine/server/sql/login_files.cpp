#include "engine/server/sql/login_files.h"

#include "engine/common/base/letter_case.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/query/sql/tokens.h"

namespace foreshard {
namespace {

std::string loginFileOfOption(const std::string& name, const std::string& value)
{
    if (name == "settings") return value;
    if (name != "url" && name != "uri") return {};
    for (const std::string_view parameter : {"settings=", "passfile="}) {
        const std::size_t at = value.find(parameter);
        if (at == std::string::npos) continue;
        const std::string rest = value.substr(at + parameter.size());
        return percentDecoded(
            rest.substr(0, rest.find_first_of(at > value.find('?') ? "&" : " ?")));
    }
    return {};
}

}  // namespace

std::set<std::string> loginFilesOf(const std::string& text)
{
    std::vector<sql::planner::Tokens> statements;
    // The compiler reports the errors.
    static_cast<void>(sql::planner::splitStatements(text, statements));
    std::set<std::string> files;
    for (const sql::planner::Tokens& tokens : statements) {
        bool inOptions = false;
        for (std::size_t i = 2; i < tokens.size(); ++i) {
            inOptions = inOptions || (tokens[i - 1].is("with") && tokens[i].is("("));
            if (!inOptions || !tokens[i - 1].is("=")) continue;
            const std::string file =
                loginFileOfOption(lowerCase(tokens[i - 2].text), tokens[i].text);
            if (file.starts_with('/') && file.find("${") == std::string::npos) files.insert(file);
        }
    }
    return files;
}

}  // namespace foreshard
