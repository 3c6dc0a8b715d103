#include "engine/query/pipeline/table/stored_plan.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/password_text.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/sql_words.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr char kHiddenValue[] = "***";

struct WrittenOption {
    std::string name;
    std::string_view value;  // one word of it
};

struct SplitStatements {
    std::vector<std::string_view> words;  // outside of the WITH lists of CREATE TABLE
    std::vector<WrittenOption> options;
};

SplitStatements splitOptions(std::string_view text)
{
    const std::vector<std::string_view> words = wordsOfSql(text);
    SplitStatements split;
    bool inTable = false;
    for (std::size_t i = 0; i < words.size(); ++i) {
        const std::string word = lowerCaseWord(words[i]);
        inTable = word != ";" && (inTable || word == "table");
        if (word != ";") split.words.push_back(words[i]);
        if (!inTable || word != "with" || i + 1 == words.size() || words[i + 1] != "(") continue;
        std::string name;
        bool inValue = false;
        for (i += 2; i < words.size() && words[i] != ")"; ++i) {
            if (words[i] == ",") name.clear();
            if (words[i] == "," || words[i] == "=")
                inValue = words[i] == "=";
            else if (inValue)
                split.options.push_back({name, words[i]});
            else
                name += lowerCaseWord(unquotedWord(words[i]));
        }
    }
    return split;
}

bool mentionsSecret(std::string_view text)
{
    static constexpr const char* kParts[] = {"pass",  "pwd",       "secret",
                                             "token", "user.info", "key.pem"};
    return std::ranges::any_of(
        kParts, [text](const char* part) { return text.find(part) != std::string_view::npos; });
}

bool mustBeHidden(const std::string& name, const std::string& value)
{
    if (name == "uri")
        return locationOfUri(value) != ConnectorLocation::kPath && !value.starts_with("null:");
    for (const Connector& connector : allConnectors())
        if (connector.isSecret(name)) return true;
    if (name == "path" || name == "pattern") return false;
    return name == "url" || name.find('.') != std::string::npos || mentionsSecret(name)
           || mayContainPassword(value);
}

std::string encodedStages(Plan plan)
{
    plan.text.clear();
    for (Options* options : tableOptionsOf(plan))
        options->clear();
    for (Stage& stage : plan.stages)
        if (auto* group = std::get_if<GroupOperator>(&stage.operation))
            for (Aggregation& call : group->calls)
                call.function = standardAggregate(call.function);
    return encodePlan(plan);
}

std::vector<std::string_view> comparableWords(std::string_view text)
{
    std::vector<std::string_view> words = splitOptions(text).words;
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
        if (words[i + 1] != "(") continue;
        if (words[i] == R"("$sum")") words[i] = "sum";
        if (words[i] == R"("$avg")") words[i] = "avg";
    }
    return words;
}

}  // namespace

std::vector<LookupStep*> lookupsOf(Plan& plan)
{
    std::vector<LookupStep*> lookups;
    for (Stage& stage : plan.stages)
        for (StageInput& input : stage.inputs)
            for (Step& step : input.steps)
                if (auto* lookup = std::get_if<LookupStep>(&step)) lookups.push_back(lookup);
    return lookups;
}

std::vector<Options*> tableOptionsOf(Plan& plan)
{
    std::vector<Options*> all;
    all.reserve(plan.sources.size() + plan.outputs.size());
    for (SourceTable& table : plan.sources)
        all.push_back(&table.options);
    for (LookupStep* lookup : lookupsOf(plan))
        all.push_back(&lookup->options);
    for (Output& output : plan.outputs)
        all.push_back(&output.options);
    return all;
}

Plan redactedPlan(Plan plan)
{
    for (Options* options : tableOptionsOf(plan))
        for (auto& [name, value] : *options)
            if (mustBeHidden(name, value)) value = kHiddenValue;
    const std::string bare = withoutComments(plan.text);
    plan.text.clear();
    const char* copied = bare.data();
    for (const auto& [name, value] : splitOptions(bare).options) {
        if (!mustBeHidden(name, unquotedWord(value))) continue;
        plan.text.append(copied, value.data()).append(quotedWord(kHiddenValue, '\''));
        copied = value.data() + value.size();
    }
    plan.text.append(copied, bare.data() + bare.size());
    return plan;
}

std::string optionWithPassword(const std::string& text)
{
    for (const auto& [name, word] : splitOptions(text).options) {
        const std::string value = unquotedWord(word);
        if (!mustBeHidden(name, value) || value.find("${") != std::string::npos) continue;
        if (mentionsSecret(name) || mayContainPassword(value)) return name;
    }
    return {};
}

bool isSameQuery(const Plan& one, const Plan& other)
{
    const auto envelope = &SourceTable::envelope;
    if (!std::ranges::equal(one.sources, other.sources, {}, envelope, envelope)
        || !std::ranges::equal(one.outputs, other.outputs, {}, goesToSink, goesToSink))
        return false;
    return (!one.text.empty() && comparableWords(one.text) == comparableWords(other.text))
           || encodedStages(one) == encodedStages(other);
}

}  // namespace foreshard::sql
