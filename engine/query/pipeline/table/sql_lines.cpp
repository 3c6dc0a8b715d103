#include "engine/query/pipeline/table/sql_lines.h"

#include "engine/common/base/letter_case.h"
#include "engine/query/pipeline/table/sql_words.h"

#include <algorithm>
#include <map>
#include <set>

namespace foreshard::sql {
namespace {

struct PlacedWord {
    std::string name;  // unquoted, in lower case
    std::uint32_t line = 0;
    std::uint32_t statementLine = 0;
};

std::vector<PlacedWord> placedWordsOf(std::string_view text)
{
    std::vector<PlacedWord> words;
    const char* counted = text.data();
    std::uint32_t line = 1;
    std::uint32_t statementLine = 0;
    for (const std::string_view word : wordsOfSql(text)) {
        line += static_cast<std::uint32_t>(std::count(counted, word.data(), '\n'));
        counted = word.data();
        if (word == ";") {
            statementLine = 0;
            continue;
        }
        if (statementLine == 0) statementLine = line;
        words.push_back({lowerCase(unquotedWord(word)), line, statementLine});
    }
    return words;
}

}  // namespace

void locateStages(std::string_view text, std::vector<StageSnapshot>& stages)
{
    const std::vector<PlacedWord> words = placedWordsOf(text);
    std::map<std::string, std::uint32_t> statements;  // by output
    std::uint32_t lastQuery = 0;
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
        const PlacedWord& word = words[i];
        if (word.name == "into" || word.name == "view" || word.name == "exists")
            statements.try_emplace(words[i + 1].name, word.statementLine);
        if (word.name == "select") lastQuery = word.statementLine;
    }
    for (std::size_t i = stages.size(); i-- > 0;) {
        StageSnapshot& stage = stages[i];
        if (!stage.output.empty()) {
            const auto found = statements.find(lowerCase(stage.output));
            stage.line = found == statements.end() ? lastQuery : found->second;
        }
        for (const StageInputSnapshot& input : stage.inputs)
            if (input.stage > 0 && input.stage <= i) stages[input.stage - 1].line = stage.line;
    }
}

std::vector<FunctionUse> locateFunctionCalls(std::string_view text)
{
    const std::vector<PlacedWord> words = placedWordsOf(text);
    std::set<std::string> created;
    std::vector<FunctionUse> calls;
    for (std::size_t i = 1; i + 1 < words.size(); ++i) {
        if (words[i + 1].name != "(") continue;
        if (words[i - 1].name == "function")
            created.insert(words[i].name);
        else if (created.contains(words[i].name))
            calls.push_back({words[i].name, words[i].line});
    }
    return calls;
}

}  // namespace foreshard::sql
