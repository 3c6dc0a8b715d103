#include "engine/query/pipeline/table/stored_plan.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/password_text.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/pipeline/table/sql_words.h"

#include <algorithm>
#include <set>

namespace foreshard::sql {
namespace {

struct WrittenOption {
    std::string name;
    std::string_view value;       // one word of it
    bool hasValueInName = false;  // after a missing =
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
        const std::string word = lowerCase(words[i]);
        inTable = word != ";" && (inTable || word == "table");
        if (word != ";") split.words.push_back(words[i]);
        if (!inTable || word != "with" || i + 1 == words.size() || words[i + 1] != "(") continue;
        std::string name;
        bool inValue = false;
        bool mistyped = false;
        for (i += 2; i < words.size() && words[i] != ")"; ++i) {
            if (words[i] == ",") name.clear();
            if (!inValue && words[i] != "=" && !name.empty() && words[i] != "."
                && !name.ends_with('.'))
                mistyped = true;
            if (words[i] == "," || words[i] == "=")
                inValue = words[i] == "=";
            else if (inValue)
                split.options.push_back({name, words[i], mistyped || mayContainPassword(name)});
            else
                name += lowerCase(unquotedWord(words[i]));
        }
    }
    return split;
}

// Not an option that only says where a secret is, or how to get one.
bool holdsSecret(std::string_view name)
{
    for (const char* ending : {"file", ".location", ".url"})
        if (name.ends_with(ending)) return false;
    return mentionsSecret(name);
}

// Whether the value at the start of `text` is neither empty nor from the environment.
bool isLiteralValue(std::string_view text)
{
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(" '\"")));
    text = text.substr(0, text.find_first_of(" &"));
    return !text.empty() && text.find("${") == std::string_view::npos;
}

bool hasSecretParameter(std::string_view value)
{
    for (const std::string_view name :
         {"password", "passwd", "pass", "pwd", "secret", "token", "user.info"}) {
        for (auto at = value.find(name); at != std::string_view::npos;
             at = value.find(name, at + 1)) {
            const std::size_t sign = value.find_first_not_of(' ', at + name.size());
            if (sign == std::string_view::npos) break;
            const bool assigns =
                value[sign] == '=' || (value[sign] == ':' && name.starts_with('p'));
            if (assigns && isLiteralValue(value.substr(sign + 1))) return true;
        }
    }
    return false;
}

// USER:PASSWORD@HOST. Except for PostgreSQL, a single word before the @ is a token.
bool hasSecretLogin(std::string_view value)
{
    constexpr auto kNone = std::string_view::npos;
    const std::size_t equals = value.find('=');
    if (value.find('?') < equals && equals != kNone) value = value.substr(0, value.find('?'));
    const std::size_t slashes = value.find("://");
    if (slashes == kNone && value.find("user=") != kNone) return false;  // libpq's NAME=VALUE form
    const std::size_t at = value.rfind('@');
    const bool isPostgres = slashes != kNone && value.find("postgres") < slashes;
    const std::size_t colon = value.rfind(':', at);
    if (at == kNone || colon == kNone || (isPostgres && colon == slashes)) return false;
    return value.substr(colon, at - colon).find("${") == kNone;
}

bool mustBeHidden(const std::string& name, const std::string& value)
{
    if (name == "uri")
        return locationOfUri(value) != ConnectorLocation::kPath && !value.starts_with("null:");
    for (const Connector& connector : allConnectors())
        if (connector.isSecret(name)) return true;
    if (name == "path" || name == "pattern" || name == kCatalogColumnsOption
        || name == kDeclaredColumnsOption)
        return false;
    return name == "url" || name.find('.') != std::string::npos || mentionsSecret(name)
           || mayContainPassword(value);
}

std::string encodedStages(Plan plan)
{
    // The same statements get these from a newer compiler. isSameQuery() compares what options set.
    for (SourceTable& table : plan.sources) {
        table.readsConnectJson = table.isInferred = table.readsAsInsert = false;
        if (table.envelope == Envelope::kUpsert) table.rules.reset();
        if (table.rules) table.rules->hasClock = false;
    }
    plan.text.clear();
    for (Options* options : tableOptionsOf(plan))
        options->clear();
    for (Output& output : plan.outputs)
        output.isConsistent = output.isGathered = false;
    for (Stage& stage : plan.stages) {
        stage.isRevised = false;
        stage.reason.clear();
        for (StageInput& input : stage.inputs)
            input.isPortioned = false;
        if (auto* group = std::get_if<GroupOperator>(&stage.operation))
            for (Aggregation& call : group->calls)
                call.function = standardAggregate(call.function);
    }
    return encodePlan(plan);
}

auto findSetting(const std::vector<std::string_view>& words, std::string_view name)
{
    return std::ranges::adjacent_find(words, [name](auto first, auto second) {
        return lowerCase(first) == "set" && lowerCase(unquotedWord(second)) == name;
    });
}

std::vector<std::string_view> comparableWords(std::string_view text)
{
    std::vector<std::string_view> words = splitOptions(text).words;
    // The plans' members are compared instead, because a job may inherit them.
    constexpr std::ptrdiff_t kSettingWords = 4;
    for (const char* const name : {"dialect", "on_error"})
        if (const auto set = findSetting(words, name); words.end() - set >= kSettingWords)
            words.erase(set, set + kSettingWords);
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
        if (words[i + 1] != "(") continue;
        if (words[i] == R"("$sum")") words[i] = "sum";
        if (words[i] == R"("$avg")") words[i] = "avg";
    }
    return words;
}

// Only sources and outputs can be matched between two plans.
bool hasNarrowerTypes(const Plan& stored, const Plan& compiled)
{
    const auto differ = [](const auto& one, const auto& other) {
        for (const Field& field : one.columns) {
            const auto same = std::ranges::find(other.columns, field.name, &Field::name);
            if (same != other.columns.end() && same->type != field.type) return true;
        }
        return false;
    };
    for (std::size_t i = 0; i < std::min(stored.sources.size(), compiled.sources.size()); ++i) {
        // An inferred type also changes when the files grow.
        if (stored.sources[i].isInferred) return false;
        if (differ(stored.sources[i], compiled.sources[i])) return true;
    }
    for (std::size_t i = 0; i < std::min(stored.outputs.size(), compiled.outputs.size()); ++i)
        if (differ(stored.outputs[i], compiled.outputs[i])) return true;
    return false;
}

std::set<std::pair<std::int64_t, std::string>> windowsOfPlan(const Plan& plan)
{
    std::set<std::pair<std::int64_t, std::string>> alignments{{0, ""}};
    const auto addSteps = [&](const std::vector<Step>& steps) {
        for (const Step& step : steps)
            if (const auto* const one = std::get_if<WindowStep>(&step))
                alignments.emplace(one->window.offsetMs, one->window.zone);
    };
    for (const Stage& stage : plan.stages) {
        addSteps(stage.steps);
        for (const StageInput& input : stage.inputs)
            addSteps(input.steps);
        if (const auto* const group = std::get_if<GroupOperator>(&stage.operation);
            group != nullptr && group->window)
            alignments.emplace(group->window->offsetMs, group->window->zone);
    }
    return alignments;
}

// Of the table, view or function that a statement creates or inserts into. The parts of a qualified
// name count separately.
std::vector<std::string> definedNames(const std::vector<std::string>& words)
{
    const bool creates = words.front() == "create";
    auto at = std::ranges::find_if(words, [creates](const std::string& word) {
        return creates ? word == "table" || word == "view" || word == "function" : word == "into";
    });
    if (words.end() - at > 3 && at[1] == "if" && at[2] == "not") at += 3;
    std::vector<std::string> names;
    for (; words.end() - at > 1 && (names.empty() || *at == "."); at += 2)
        names.push_back(unquotedWord(at[1]));
    return names;
}

// The words of all statements on which an output may depend. Empty: none has its name.
std::vector<std::string_view> definitionOf(std::string_view text, const std::string& output)
{
    std::vector<const char*> ends = {text.begin()};
    for (const std::string_view word : wordsOfSql(text))
        if (word == ";") ends.push_back(word.end());
    std::set<std::string> used = {lowerCase(output)};
    std::vector<std::string_view> all;
    bool isFound = false;
    for (ends.push_back(text.end()); ends.size() > 1; ends.pop_back()) {
        const auto words = comparableWords({ends[ends.size() - 2], ends.back()});
        std::vector<std::string> lower(words.size());
        std::ranges::transform(words, lower.begin(), lowerCase);
        if (words.size() < 2) continue;
        const std::vector<std::string> names = definedNames(lower);
        const auto isUsed = [&used](const std::string& name) { return used.contains(name); };
        if (!names.empty() && std::ranges::none_of(names, isUsed)) continue;
        isFound = isFound || !names.empty();
        all.insert(all.end(), words.begin(), words.end());
        std::ranges::transform(lower, std::inserter(used, used.end()), unquotedWord);
    }
    if (!isFound) all.clear();
    return all;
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
    for (const auto& [name, value, hasValueInName] : splitOptions(bare).options) {
        if (!mustBeHidden(name, unquotedWord(value))) continue;
        plan.text.append(copied, value.data()).append(inQuotes(kHiddenValue, '\''));
        copied = value.data() + value.size();
    }
    plan.text.append(copied, bare.data() + bare.size());
    return plan;
}

std::string optionWithPassword(const std::string& text)
{
    for (const auto& [name, word, hasValueInName] : splitOptions(text).options) {
        if (!mustBeHidden(name, unquotedWord(word))) continue;
        const std::string value = lowerCase(unquotedWord(word));
        if ((holdsSecret(name) && value.find("${") == std::string::npos)
            || hasSecretParameter(value) || hasSecretParameter(percentDecoded(value))
            || hasSecretLogin(value))
            return hasValueInName ? kHiddenValue : name;
    }
    return {};
}

bool isSameQuery(const Plan& one, const Plan& other)
{
    if (one.dialect != other.dialect || one.onError != other.onError
        || !std::ranges::equal(one.sources, other.sources, {}, &SourceTable::skipsRejected,
                               &SourceTable::skipsRejected)
        || !std::ranges::equal(one.sources, other.sources, readsSameChanges)
        || !std::ranges::equal(one.outputs, other.outputs, {}, goesToSink, goesToSink))
        return false;
    if (!one.text.empty() && comparableWords(one.text) == comparableWords(other.text)) return true;
    // A plan from before version 8 is eventually consistent without saying so.
    if ((setsConsistency(one) || setsConsistency(other))
        && !std::ranges::equal(one.outputs, other.outputs, {}, &Output::isConsistent,
                               &Output::isConsistent))
        return false;
    return encodedStages(one) == encodedStages(other);
}

std::string outdatedResultsOf(const Plan& stored, const Plan& compiled)
{
    std::string text;
    if (keepsEmptyGroups(compiled) && !keepsEmptyGroups(stored))
        text = "an aggregate without GROUP BY has no row while its input is empty";
    if (ordersViews(compiled) && !ordersViews(stored))
        text.append(text.empty() ? "" : ", and ") += "ORDER BY does not sort a view";
    const auto add = [&text](const char* result) {
        text.append(text.empty() ? "" : ", and ") += result;
    };
    if (hasNarrowerTypes(stored, compiled))
        add("a column has an older type (times in milliseconds, decimals of 18 digits, division in "
            "doubles, untyped elements and members, months as days, or enums, CITEXT, INET, "
            "UUID, CHAR and JSONB as plain text)");
    if (windowsOfPlan(stored) != windowsOfPlan(compiled))
        add("windows begin at midnight UTC, and weeks on Thursday");
    for (const Stage& stage : compiled.stages) {
        if (!stage.output || !stage.retracts || *stage.output >= stored.outputs.size()
            || std::ranges::all_of(stage.inputs, &StageInput::fromSource)
            || !compiled.outputs[*stage.output].isConsistent
            || stored.outputs[*stage.output].isConsistent)
            continue;
        add("an output may briefly show rows that were never true");
        break;
    }
    return text;
}

bool readsSameChanges(const SourceTable& one, const SourceTable& other)
{
    const ChangeRules a = one.rules.value_or(ChangeRules{});
    const ChangeRules b = other.rules.value_or(ChangeRules{});
    if (one.envelope != other.envelope || a.tables != b.tables || a.isInsertOnly != b.isInsertOnly)
        return false;
    // An edit keeps the number of buckets, whose default depends on the columns that are used.
    const auto state = [](const SourceTable& table) {
        return table.options.contains("state") ? table.options.at("state") : "";
    };
    const bool hasSameState =
        a.buckets == b.buckets || (a.buckets > 0 && b.buckets > 0 && state(one) == state(other));
    return !one.rules || !other.rules
           || (hasSameState && a.placeholders == b.placeholders
               && ignoresOffsetGaps(one) == ignoresOffsetGaps(other));
}

bool definesAlike(const Plan& one, const Plan& other, const std::string& output)
{
    const std::vector<std::string_view> words = definitionOf(one.text, output);
    return one.dialect == other.dialect && !words.empty()
           && words == definitionOf(other.text, output);
}

bool hasSetting(const std::string& text, std::string_view name)
{
    const std::vector<std::string_view> words = wordsOfSql(text);
    return findSetting(words, name) != words.end();
}

bool setsConsistency(const Plan& plan) { return hasSetting(plan.text, "consistency"); }

}  // namespace foreshard::sql
