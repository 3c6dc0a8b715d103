#include "engine/common/model/job/job.h"

#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>

namespace foreshard {
namespace {

struct Form {
    BytesView word;  // with a colon at its end a file follows
    OperatorKind kind;
    const char* parameters;
    const char* example;
};
constexpr Form kForms[] = {
    {"aggregate", OperatorKind::kAggregate, "agg", "?agg=count"},
    {"window:tumbling", OperatorKind::kWindow,
     "size, offset, zone, lateness, idle, early, keep, agg", "?size=60s"},
    {"window:sliding", OperatorKind::kWindow,
     "size, every, offset, zone, lateness, idle, early, keep, agg", "?size=60s&every=10s"},
    {"window:session", OperatorKind::kSession, "gap, lateness, idle, early, keep, agg", "?gap=30s"},
    {"topk", OperatorKind::kAggregate,
     "k, by, size, offset, zone, lateness, idle, keep, agg, of, select", "?k=10"},
    {"distinct", OperatorKind::kAggregate, "of", "?of=FIELD"},
    {"dedup", OperatorKind::kDedup, "within, lateness, idle, keep, select", "?within=10m"},
    {"join", OperatorKind::kJoin, "within, before, after, kind, lateness, idle, keep, select",
     "?within=60s"},
    {"lua:", OperatorKind::kLua, "config", "FILE"},
    {"plugin:", OperatorKind::kPlugin, "config", "FILE.so"},
};

std::vector<std::string> namesIn(BytesView list)
{
    std::vector<std::string> names = splitList(list);
    for (std::string& name : names) {
        name.erase(0, name.find_first_not_of(' '));
        name.erase(name.find_last_not_of(' ') + 1);
    }
    return names;
}

// The --time-zone of a job whose windows follow it.
std::string defaultZoneOf(const StreamSchema& schema)
{
    std::string zone;
    for (const std::string& word : schema.dialect)
        if (const auto [name, value] = splitName(word); name == "time-zone") zone = value;
    return hasCurrentRules(schema) ? zone : std::string();
}

// Reads what one --operator says.
class PlanReader {
public:
    explicit PlanReader(std::string text) : given_(std::move(text)) {}

    Status outline();
    // Adds the fields that the operator needs to `job`.
    Status complete(const StreamSchema& schema, Job& job);
    OperatorPlan& plan() { return plan_; }

private:
    Error wrong(const std::string& why) const
    {
        return {Errc::kInvalid, "--operator " + printable(given_) + ": " + why};
    }
    Error lacks(const std::string& what) const
    {
        return wrong(what + " is missing: write it as '" + Bytes(form_->word) + form_->example
                     + "', in quotes");
    }
    std::string take(const std::string& name);
    Status readParameters(BytesView list);
    Status readSpan(const std::string& name, std::int64_t& ms, bool needed);
    Status readWindow(const StreamSchema& schema);
    Status readJoinBounds();
    Status readTimes(const StreamSchema& schema);
    Status readTop(Job& job);
    Status readAggregates(StreamSchema schema, Job& job);
    Status readSelected(Job& job);
    Status readJoin(Job& job);

    std::string given_;
    const Form* form_ = nullptr;
    std::map<std::string, std::string> parameters_;  // that were not taken yet
    OperatorPlan plan_;
    std::int64_t idleMs_ = 0;
};

Status PlanReader::outline()
{
    const auto [name, text] = splitName(given_);
    plan_.text = text;
    const std::string word = text.substr(0, text.find('?'));
    std::string known;
    for (const Form& form : kForms) {
        const bool file = form.word.ends_with(':');
        if (file ? word.starts_with(form.word) : word == form.word) form_ = &form;
        known += Bytes(form.word) + (file ? form.example : "") + ", ";
    }
    if (form_ == nullptr) return wrong("unknown operator: use " + known + "or work on its own");
    plan_.name = name.empty() ? word.substr(0, word.find(':')) : name;
    plan_.kind = form_->kind;
    plan_.file = word.substr(form_->word.size());
    if (form_->word.ends_with(':') && plan_.file.empty()) return lacks("the file");
    FS_TRY_STATUS(readParameters(BytesView(text).substr(std::min(text.size(), word.size() + 1))));
    plan_.config = take("config");
    return {};
}

Status PlanReader::readParameters(BytesView list)
{
    const std::vector<std::string> known = namesIn(form_->parameters);
    while (!list.empty()) {
        // What a user's own code is told may hold anything.
        const BytesView pair = list.starts_with("config=") ? list : list.substr(0, list.find('&'));
        list.remove_prefix(std::min(list.size(), pair.size() + 1));
        const std::string name(pair.substr(0, pair.find('=')));
        if (std::find(known.begin(), known.end(), name) == known.end())
            return wrong("it has no parameter '" + printable(name) + "': its parameters are "
                         + form_->parameters);
        if (pair.size() <= name.size() + 1) return lacks("the value of " + name);
        if (!parameters_.emplace(name, pair.substr(name.size() + 1)).second)
            return wrong(name + " appears twice: specify it once");
    }
    return {};
}

std::string PlanReader::take(const std::string& name)
{
    const auto found = parameters_.extract(name);
    return found.empty() ? std::string() : found.mapped();
}

Status PlanReader::readSpan(const std::string& name, std::int64_t& ms, bool needed)
{
    const std::string text = take(name);
    if (text.empty()) return needed ? Status{lacks(name)} : Status{};
    const auto months = name == "size" || name == "every" ? parseMonths(text) : std::nullopt;
    const std::optional<std::int64_t> span = months ? *months * 31 * kDayMs : parseSpanMs(text);
    if (!span || (needed && *span == 0))
        return wrong(name + "=" + printable(text)
                     + " is not a duration: use a whole number with ms, s, m, h, d or w, from 1ms "
                       "to 36600d (a year is 365d); a window's size also takes mo or y");
    ms = *span;
    return {};
}

Status PlanReader::readWindow(const StreamSchema& schema)
{
    const auto given = [this](const char* name) {
        return parameters_.contains(name) ? parameters_.at(name) : std::string();
    };
    WindowWords words{given("size"), given("every"), take("offset"), take("zone")};
    if (words.zone.empty()) words.zone = defaultZoneOf(schema);
    FS_TRY_STATUS(readSpan("size", plan_.spanMs, true));
    plan_.everyMs = plan_.spanMs;
    FS_TRY_STATUS(readSpan("every", plan_.everyMs, form_->word == "window:sliding"));
    Result<WindowAlignment> alignment = alignmentOf(words, plan_.everyMs);
    if (!alignment.ok()) return wrong(alignment.error().message);
    plan_.alignment = std::move(*alignment);
    return {};
}

Status PlanReader::readJoinBounds()
{
    const bool hasBound = parameters_.contains("before") || parameters_.contains("after");
    FS_TRY_STATUS(readSpan("within", plan_.join.beforeMs, !hasBound));
    plan_.join.afterMs = plan_.join.beforeMs;
    FS_TRY_STATUS(readSpan("before", plan_.join.beforeMs, false));
    FS_TRY_STATUS(readSpan("after", plan_.join.afterMs, false));
    plan_.spanMs = std::max<std::int64_t>({1, plan_.join.beforeMs, plan_.join.afterMs});
    return {};
}

Status PlanReader::readTimes(const StreamSchema& schema)
{
    if (plan_.kind == OperatorKind::kWindow) {
        FS_TRY_STATUS(readWindow(schema));
    } else {
        const bool session = plan_.kind == OperatorKind::kSession;
        FS_TRY_STATUS(plan_.kind == OperatorKind::kJoin
                          ? readJoinBounds()
                          : readSpan(session ? "gap" : "within", plan_.spanMs, true));
        // A window waits for stragglers until its end; the others have no end to wait for.
        plan_.latenessMs = plan_.everyMs = plan_.spanMs;
    }
    FS_TRY_STATUS(readSpan("lateness", plan_.latenessMs, false));
    FS_TRY_STATUS(readSpan("idle", idleMs_, false));
    FS_TRY_STATUS(readSpan("early", plan_.earlyMs, false));
    FS_TRY_STATUS(readSpan("keep", plan_.keepMs, false));
    if (plan_.everyMs > plan_.spanMs)
        return wrong(
            "every is longer than size: records between two windows would be lost: swap the "
            "values");
    if (plan_.spanMs / plan_.everyMs > Job::kOverlapMax)
        return wrong("a record would be in " + std::to_string(plan_.spanMs / plan_.everyMs)
                     + " windows, but the maximum is 10000: increase every");
    bool known = !schema.sources.empty() || !schema.timeField.empty();
    for (std::size_t i = 0; i < schema.sources.size(); ++i) {
        FS_TRY(const StreamSchema own, schemaOfSource(schema, i));
        known = known && !own.timeField.empty();
    }
    if (known) return {};
    return wrong("the operator needs event time: specify the time field with --time");
}

Status PlanReader::readTop(Job& job)
{
    const std::string k = parameters_.contains("k") ? take("k") : "10";
    const auto [end, error] = std::from_chars(k.data(), k.data() + k.size(), plan_.top);
    if (error != std::errc{} || end != k.data() + k.size() || plan_.top == 0
        || plan_.top > Job::kTopMax)
        return wrong("k=" + printable(k) + " is out of range: use 1 to 100000");
    if (parameters_.contains("of")) {
        plan_.kind = OperatorKind::kTopRecords;
        plan_.by = take("of");
        plan_.places.numbers = {placeField(job.fields.numbers, plan_.by)};
        return {};
    }
    plan_.by = take("by");
    if (parameters_.contains("size")) plan_.kind = OperatorKind::kWindow;
    return {};
}

Status PlanReader::readAggregates(StreamSchema schema, Job& job)
{
    if (parameters_.contains("agg")) schema.aggregates = take("agg");
    if (form_->word == "distinct") {
        if (!parameters_.contains("of")) return lacks("of");
        schema.aggregates = "distinct(" + take("of") + ")";
    }
    if (!schema.operators.empty() && schema.aggregates.empty() && schema.valueField.empty())
        schema.aggregates = "count";
    FS_TRY(plan_.aggregates, aggregatesOf(schema));
    const AggregateList& own = plan_.aggregates;
    if (plan_.top > 0 && plan_.by.empty()) plan_.by = own.calls.front().name;
    for (const std::string& expression : own.derived)
        placeField(job.fields.derived, expression);
    std::string columns;
    bool ranked = plan_.top == 0;
    for (AggregateCall& call : plan_.aggregates.calls) {
        columns += (columns.empty() ? "" : ", ") + call.name;
        ranked = ranked || call.name == plan_.by;
        call.timeMayBeUnknown = !plan_.timed();
        if (call.usesText())
            call.field = placeField(job.fields.texts, own.texts[call.field]);
        else if (call.usesNumber() && !own.numbers.empty())
            call.field = placeField(job.fields.numbers, own.numbers[call.field]);
    }
    if (ranked) return {};
    return wrong("by=" + printable(plan_.by) + " is not one of its columns: use " + columns
                 + ", or add it to --agg");
}

Status PlanReader::readSelected(Job& job)
{
    const bool join = plan_.kind == OperatorKind::kJoin;
    if (!parameters_.contains("select")) {
        plan_.selected = {{join ? job.sources[0] + ".record" : "record"}};
        if (join)
            plan_.selected.push_back({job.sources[1] + ".record", SelectedField::kWholeRecord, 1});
        return {};
    }
    for (const std::string& name : namesIn(take("select"))) {
        if (name.empty() || name != printable(name))
            return wrong("select contains an empty field name: use select=F,G");
        const bool second = join && name.starts_with(job.sources[1] + '.');
        if (join && !second && !name.starts_with(job.sources[0] + '.'))
            return wrong(name + " does not specify its source: write " + job.sources[0] + '.' + name
                         + " or " + job.sources[1] + '.' + name);
        plan_.selected.push_back({name, placeField(job.fields.texts, name), second});
    }
    if (plan_.selected.size() <= AggregateList::kCallsMax) return {};
    return wrong("select has more than 64 fields: omit it to output the whole record");
}

Status PlanReader::readJoin(Job& job)
{
    if (job.sources.size() != 2)
        return wrong("it needs two sources: use --source a=URI --source b=URI");
    const std::string kind = take("kind");
    plan_.join.left = kind == "left" || kind == "full";
    plan_.join.right = kind == "right" || kind == "full";
    if (plan_.join.left || plan_.join.right || kind.empty() || kind == "inner") return {};
    return wrong("kind=" + printable(kind) + " is not a join kind: use inner, left, right or full");
}

Status PlanReader::complete(const StreamSchema& schema, Job& job)
{
    if (form_->word == "topk") FS_TRY_STATUS(readTop(job));
    switch (plan_.kind) {
        case OperatorKind::kWindow:
        case OperatorKind::kSession:
            FS_TRY_STATUS(readTimes(schema));
            [[fallthrough]];
        case OperatorKind::kAggregate:
            FS_TRY_STATUS(readAggregates(schema, job));
            break;
        case OperatorKind::kJoin:
            FS_TRY_STATUS(readJoin(job));
            [[fallthrough]];
        case OperatorKind::kDedup:
            FS_TRY_STATUS(readTimes(schema));
            [[fallthrough]];
        case OperatorKind::kTopRecords:
            FS_TRY_STATUS(readSelected(job));
            break;
        case OperatorKind::kLua:
        case OperatorKind::kPlugin:
        case OperatorKind::kPipeline:
            break;
    }
    job.idleMs = std::max(job.idleMs, idleMs_);
    if (parameters_.empty()) return {};
    return wrong(parameters_.begin()->first + " conflicts with its other parameters: remove it");
}

Status addOperator(Job& job, const StreamSchema& schema, const OperatorText& text)
{
    PlanReader reader(text.text);
    FS_TRY_STATUS(reader.outline());
    FS_TRY_STATUS(reader.complete(schema, job));
    OperatorPlan& plan = reader.plan();
    plan.code = text.code;
    plan.earlier = earlierLimitsOf(schema, job.operators.size());
    if (hasCurrentRules(schema))
        plan.nullKeys = job.keyFields.size() > 1 ? NullKeys::kWithEmptyPart : NullKeys::kEmpty;
    for (const std::string& field : text.numbers)
        plan.places.numbers.push_back(placeField(job.fields.numbers, field));
    for (const std::string& field : text.texts)
        plan.places.texts.push_back(placeField(job.fields.texts, field));
    for (const OperatorPlan& other : job.operators) {
        if (other.name != plan.name) continue;
        return Error{Errc::kInvalid,
                     "--operator " + printable(text.text) + ": another operator is also named "
                         + plan.name
                         + ": use unique names, as in --operator NAME=" + printable(plan.text)};
    }
    job.operators.push_back(std::move(plan));
    return {};
}

Status addSources(Job& job, const StreamSchema& schema)
{
    job.keyFields = keyFieldsOf(schema);
    for (std::size_t i = 0; i < schema.sources.size(); ++i) {
        FS_TRY(const StreamSchema own, schemaOfSource(schema, i));
        const std::string& name = schema.sources[i].name;
        if (name.empty() || placeField(job.sources, name) != i)
            return Error{Errc::kInvalid, "--source " + printable(own.source)
                             + ": with several sources, each needs a unique name: use --source "
                               "a=URI --source b=URI"};
        if (i == 0) job.keyFields = keyFieldsOf(own);
        if (keyFieldsOf(own).size() != job.keyFields.size())
            return Error{
                Errc::kInvalid,
                "--source " + name + ": its key has a different number of fields than that of "
                    + job.sources[0] + ": keys would never match: use the same number of fields"};
    }
    return {};
}

constexpr BytesView kPipelinePrefix = "pipeline?stages=";

// The number after `name` in pipelineText(); 0 if there is none.
std::int64_t numberAfter(BytesView text, BytesView name)
{
    std::int64_t number = 0;
    if (const std::size_t at = text.find(name); at != BytesView::npos)
        std::from_chars(text.data() + at + name.size(), text.data() + text.size(), number);
    return std::max<std::int64_t>(0, number);
}

Job withPipeline(Job job, const StreamSchema& schema)
{
    const OperatorText& text = schema.operators.front();
    OperatorPlan& plan = job.operators.emplace_back();
    plan.name = "pipeline";
    plan.text = text.text;
    plan.kind = OperatorKind::kPipeline;
    plan.code = text.code;
    plan.spanMs = plan.everyMs = numberAfter(text.text, "&reach=");
    job.stages = stageCountOf(schema);
    job.idleMs = numberAfter(text.text, "&idle=");
    return job;
}

}  // namespace

std::string pipelineText(std::size_t stages, std::int64_t reachMs, std::int64_t idleMs)
{
    return Bytes(kPipelinePrefix) + std::to_string(stages) + "&reach=" + std::to_string(reachMs)
           + (idleMs > 0 ? "&idle=" + std::to_string(idleMs) : "");
}

std::uint32_t stageCountOf(const StreamSchema& schema)
{
    if (schema.operators.size() != 1 || !schema.operators[0].text.starts_with(kPipelinePrefix))
        return 0;
    return static_cast<std::uint16_t>(numberAfter(schema.operators[0].text, kPipelinePrefix));
}

std::int64_t Job::reachMs() const
{
    if (stages > 0) return operators.front().spanMs;
    std::int64_t reach = 0;
    constexpr std::int64_t kClockChangeMaxMs = 3 * std::int64_t{3'600'000};
    for (const OperatorPlan& plan : operators) {
        // Only a window leaves its last millisecond out.
        const std::int64_t beyond = !plan.alignment.zone.empty()         ? kClockChangeMaxMs
                                    : plan.kind == OperatorKind::kWindow ? 0
                                                                         : 1;
        if (plan.timed()) reach = std::max(reach, plan.spanMs + plan.latenessMs + beyond);
        // Timers that were set under a longer lateness may still be waiting.
        for (const TimeLimits& limits : plan.earlier)
            reach = std::max(reach, plan.spanMs + limits.latenessMs + beyond);
    }
    return reach;
}

bool Job::mergesKeys() const
{
    return std::all_of(operators.begin(), operators.end(), [](const OperatorPlan& plan) {
        return plan.kind == OperatorKind::kAggregate;
    });
}

std::vector<OperatorSnapshot> Job::snapshots() const
{
    std::vector<OperatorSnapshot> all;
    for (const OperatorPlan& plan : operators)
        all.push_back({plan.name, plan.text, plan.timed(), plan.latenessMs});
    return all;
}

Result<Job> jobOf(const StreamSchema& schema)
{
    if (schema.operators.size() > Job::kOperatorsMax || schema.sources.size() > Job::kSourcesMax)
        return Error{
            Errc::kInvalid,
            "a job supports up to 16 operators and 256 sources: run the others with another "
            "--data"};
    Job job;
    FS_TRY_STATUS(addSources(job, schema));
    if (stageCountOf(schema) > 0) return withPipeline(std::move(job), schema);
    job.fields.required = schema.aggregates.empty() && !schema.valueField.empty();
    if (job.fields.required) job.fields.numbers = {schema.valueField};
    if (schema.operators.empty()) FS_TRY_STATUS(addOperator(job, schema, {"aggregate"}));
    for (const OperatorText& text : schema.operators)
        FS_TRY_STATUS(addOperator(job, schema, text));
    for (OperatorPlan& plan : job.operators) {
        plan.aggregates.numbers = job.fields.numbers;
        plan.aggregates.texts = job.fields.texts;
        // The end of a source moves the time on by so much, which must make no row too old.
        if (plan.keepMs != 0 && plan.keepMs != kNeverMs) plan.keepMs += job.reachMs();
    }
    return job;
}

Result<OperatorPlan> outlineOf(const std::string& text)
{
    PlanReader reader(text);
    FS_TRY_STATUS(reader.outline());
    return std::move(reader.plan());
}

Result<StreamSchema> schemaOfSource(const StreamSchema& schema, std::size_t source)
{
    if (schema.sources.empty()) return schema;
    StreamSchema own = schema;
    const NamedSource& named = schema.sources.at(source);
    own.source = named.uri;
    own.lets.clear();
    const std::map<std::string, std::string*> words = {{"key", &own.keyField},
                                                       {"time", &own.timeField},
                                                       {"type", &own.typeField},
                                                       {"pattern", &own.pattern},
                                                       {"where", &own.where}};
    for (const std::string& option : named.options) {
        const auto [name, value] = splitName(option);
        if (name == "let")
            own.lets.push_back(value);
        else if (name == "where" && !own.where.empty())
            own.where = '(' + own.where + ") AND (" + value + ')';
        else if (words.contains(name))
            *words.at(name) = value;
        else
            own.dialect.push_back(option);
    }
    own.lets.insert(own.lets.end(), schema.lets.begin(), schema.lets.end());
    return own;
}

std::vector<std::string> keyFieldsOf(const StreamSchema& schema)
{
    if (stageCountOf(schema) > 0) return {};
    if (schema.keyField.find(',') != std::string::npos) return namesIn(schema.keyField);
    return {schema.keyField.empty() ? "key" : schema.keyField};
}

std::pair<std::string, std::string> splitName(const std::string& text)
{
    const auto end = std::find_if(text.begin(), text.end(), [](unsigned char c) {
        return std::isalnum(c) == 0 && c != '_' && c != '-';
    });
    if (end == text.begin() || end == text.end() || *end != '=') return {"", text};
    return {std::string(text.begin(), end), std::string(end + 1, text.end())};
}

std::vector<std::string> splitList(BytesView list)
{
    std::vector<std::string> fields(1);
    bool quoted = false;
    for (std::size_t i = 0; i < list.size(); ++i) {
        if (quoted && list.substr(i, 2) == "\"\"")
            fields.back() += list[i++];
        else if (list[i] == '"')
            quoted = !quoted;
        else if (list[i] == ',' && !quoted)
            fields.emplace_back();
        else
            fields.back() += list[i];
    }
    return fields;
}

}  // namespace foreshard
