// Free text lines. With a pattern (RE2, found anywhere in the line, bytes taken as Latin-1 so that
// any byte may come) the named groups are the fields; without one the whole line, its end left
// off, is the key and the value is 1. A value "-" counts as 0: Apache's logs write no bytes so.
#include "engine/connectors/format/csv/csv_header.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/format/record_format.h"
#include "engine/connectors/format/value_fields.h"

#include <algorithm>
#include <optional>
#include <re2/re2.h>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr std::int64_t kPatternMemory = std::int64_t{64} << 20U;

using Pattern = std::shared_ptr<const re2::RE2>;  // may be used by several threads

// Number of each field's group in the pattern; 0: the schema has no such field.
struct Groups {
    int key = 0;
    int time = 0;
    int type = 0;
    std::vector<int> values;

    int highest() const
    {
        int highest = std::max({key, time, type});
        for (const int value : values)
            highest = std::max(highest, value);
        return highest;
    }
};

class LinesFormat final : public RecordFormat {
public:
    // `pattern` and `start` may be null.
    LinesFormat(Pattern pattern, Pattern start, Groups groups, ValueFields values)
        : pattern_(std::move(pattern)),
          start_(std::move(start)),
          groups_(std::move(groups)),
          values_(std::move(values)),
          found_(static_cast<std::size_t>(groups_.highest()) + 1)
    {
    }

    RowEnd findEnd(BytesView pending, ScanState& state, Beyond beyond) const override;
    bool hasHeader() const override { return false; }
    Status readHeader(BytesView) override
    {
        FS_CHECK(false);
        return {};
    }
    RejectReason parse(BytesView raw, RecordView& record, ParsedBatch& out) override;
    FieldCounts fields() const override { return values_.fields(); }
    RowShaper* rowShaper() override { return values_.shaper(); }
    std::unique_ptr<RecordFormat> copy() const override
    {
        return std::make_unique<LinesFormat>(*this);
    }

private:
    // The group's text; empty when the group took no part in the match.
    BytesView group(int number) const
    {
        const re2::StringPiece& piece = found_[static_cast<std::size_t>(number)];
        return {piece.data(), piece.size()};
    }

    // A number "-" is 0.
    std::optional<BytesView> valueText(std::size_t i) const
    {
        const BytesView text = group(groups_.values[i]);
        if (text.data() == nullptr) return std::nullopt;
        return i < values_.numbers() && trimmed(text) == "-" ? BytesView("0") : text;
    }

    bool startsRecord(BytesView line) const
    {
        line = withoutByteOrderMark(withoutLineEnd(line));
        return re2::RE2::PartialMatch({line.data(), line.size()}, *start_);
    }

    Pattern pattern_;
    Pattern start_;
    Groups groups_;
    ValueFields values_;
    std::vector<re2::StringPiece> found_;
};

RowEnd LinesFormat::findEnd(BytesView pending, ScanState& state, Beyond beyond) const
{
    if (!start_) return findLineEnd(pending, state);
    while (state.at < pending.size()) {
        const std::size_t end = std::min(pending.find('\n', state.at), pending.size());
        if (end == pending.size() && beyond == Beyond::kUnknown) break;
        if (state.at > 0 && startsRecord(pending.substr(state.at, end - state.at)))
            return {state.at};
        state.at = end + 1;
    }
    return {};
}

RejectReason LinesFormat::parse(BytesView raw, RecordView& record, ParsedBatch& out)
{
    const BytesView line = withoutByteOrderMark(withoutLineEnd(raw));
    if (start_ && !startsRecord(line.substr(0, line.find('\n'))))
        return line.find_first_not_of(" \t\r\n") == BytesView::npos
                   ? RejectReason::kBlankLine
                   : RejectReason::kPatternMismatch;
    if (!pattern_) {
        record.key = line;
        record.value = 1;
        if (values_.shapes())
            return values_.read(record, out, [line](std::size_t) { return FieldText(line); });
        return RejectReason::kNone;
    }
    const re2::StringPiece text(line.data(), line.size());
    if (!pattern_->Match(text, 0, line.size(), re2::RE2::UNANCHORED, found_.data(),
                         static_cast<int>(found_.size()))) {
        if (trimmed(line).empty()) return RejectReason::kBlankLine;
        const bool indented = line.front() == ' ' || line.front() == '\t';
        return indented ? RejectReason::kContinuation : RejectReason::kPatternMismatch;
    }
    record.key = group(groups_.key);
    if (record.key.data() == nullptr) return RejectReason::kKeyMissing;
    if (groups_.type != 0) record.type = group(groups_.type);
    if (groups_.time != 0) {
        const auto time = parseEventTime(group(groups_.time));
        record.eventTimeMs = time.value_or(0);
        out.timesUnreadable += time ? 0U : 1U;
    }
    if (values_.count() == 0 && !values_.shapes()) return RejectReason::kNone;
    if (!values_.plain())
        return values_.read(record, out, [this](std::size_t i) { return valueText(i); });
    const BytesView field = trimmed(group(groups_.values.front()));
    return field == "-" ? RejectReason::kNone : readValue(field, record.value);
}

// RE2 knows named groups as (?P<name>...) only; most others write (?<name>...). Inside a class,
// behind a backslash and between \Q and \E these characters are text; (?<= and (?<! are no groups.
std::string withNamedGroups(BytesView pattern)
{
    std::string out;
    bool inClass = false;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
        const BytesView rest = pattern.substr(at);
        std::size_t length = 1;
        if (rest.starts_with("\\Q") && !inClass) {
            const std::size_t end = rest.find("\\E");
            length = end == BytesView::npos ? rest.size() : end + 2;
        } else if (rest.front() == '\\') {
            length = std::min<std::size_t>(2, rest.size());
        } else if (inClass) {
            if (rest.starts_with("[:")) {
                const std::size_t end = rest.find(":]");
                length = end == BytesView::npos ? 1 : end + 2;
            } else {
                inClass = rest.front() != ']';
            }
        } else if (rest.front() == '[') {
            inClass = true;
            // A closing bracket that comes first in a class belongs to it.
            length = rest.starts_with("[^]") ? 3 : rest.starts_with("[]") ? 2 : 1;
        } else if (rest.starts_with("(?<") && rest.size() > 3 && rest[3] != '=' && rest[3] != '!') {
            out += "(?P<";
            at += 2;
            continue;
        }
        out += rest.substr(0, length);
        at += length - 1;
    }
    return out;
}

// The expression that a preset stands for; any other text is an expression itself.
std::string expandPreset(const std::string& pattern)
{
    static const std::string kCommon =
        R"re(^(?P<client>\S+) (?P<ident>\S+) (?P<user>.+?) \[(?P<time>[^\]]+)\] )re"
        R"re("(?P<request>(?:(?P<method>[A-Z]+) (?P<path>(?:[^ ?"\\]|\\.)*))re"
        R"re((?:\?(?P<query>(?:[^ "\\]|\\.)*))?)re"
        R"re((?: (?P<protocol>HTTP/[\d.]+))?)?(?:[^"\\]|\\.)*)" )re"
        R"re((?P<status>\d{3}) (?P<bytes>\d+|-))re";
    if (pattern == "common") return kCommon;
    if (pattern == "combined")
        return kCommon + R"re( "(?P<referrer>(?:[^"\\]|\\.)*)" "(?P<agent>(?:[^"\\]|\\.)*)")re";
    if (pattern != "syslog") return pattern;
    return R"re(^(?:<(?P<priority>\d+)>)?(?P<time>[A-Z][a-z]{2} +\d+ [\d:]{8}|\d{4}-\S+) )re"
           R"re((?P<host>\S+) (?:(?P<program>[^\s:\[]+)(?:\[(?P<pid>\d+)\])?: ?)?)re"
           R"re((?P<message>.*))re";
}

Result<Pattern> compile(const std::string& text)
{
    re2::RE2::Options options;
    options.set_encoding(re2::RE2::Options::EncodingLatin1);
    options.set_log_errors(false);
    options.set_max_mem(kPatternMemory);
    auto pattern = std::make_unique<re2::RE2>(withNamedGroups(text), options);
    if (!pattern->ok())
        return Error{Errc::kInvalid, "pattern '" + text + "' cannot be used: " + pattern->error()
                                         + ": see RE2's syntax"};
    return Pattern(std::move(pattern));
}

Result<int> findGroup(const re2::RE2& pattern, const std::string& wanted, bool anyCase)
{
    const auto& groups = pattern.NamedCapturingGroups();
    if (const auto found = groups.find(wanted); found != groups.end()) return found->second;
    std::vector<std::string> names;
    for (const auto& [name, number] : groups)
        names.push_back(name);
    if (const auto similar = columnsNamed(wanted, names); anyCase && similar.size() == 1)
        return groups.at(names[similar.front()]);
    return Error{Errc::kInvalid,
                 "group '" + wanted + "' not found: the pattern " + nameAdvice(wanted, names)
                     + (names.empty() ? ": write it as (?P<" + wanted + ">...)" : "")};
}

}  // namespace

RowEnd findLineEnd(BytesView pending, ScanState& state)
{
    const std::size_t line = pending.find('\n', state.at);
    state.at = pending.size();
    return {line == BytesView::npos ? line : line + 1, RejectReason::kNone};
}

Result<std::unique_ptr<RecordFormat>> makeLinesFormat(const StreamSchema& schema,
                                                      std::size_t source)
{
    using Made = Result<std::unique_ptr<RecordFormat>>;
    FS_TRY(ValueFields values, ValueFields::of(schema, source, EmptyFields::kDash));
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    Pattern start;
    if (!dialect.recordStart.empty()) {
        FS_TRY(start, compile(dialect.recordStart).during("--record-start"));
    }
    Groups groups;
    groups.values.resize(values.count());
    std::vector<std::pair<const std::string*, int*>> fields{
        {&schema.keyField, &groups.key},
        {&schema.timeField, &groups.time},
        {&schema.typeField, &groups.type},
    };
    if (values.shapes()) fields.clear();
    for (std::size_t i = 0; i < values.count(); ++i)
        fields.emplace_back(&values.name(i), &groups.values[i]);
    if (own.pattern.empty()) {
        for (const auto& [name, number] : fields)
            if (!name->empty() && !(values.shapes() && *name == "key"))
                return Error{Errc::kInvalid, "field '" + *name
                                                 + "' not found: lines have no fields without a "
                                             "pattern: specify --pattern with a group (?P<"
                                                 + *name + ">...)"};
        return Made(std::make_unique<LinesFormat>(nullptr, start, groups, std::move(values)));
    }
    // In a record of several lines, ^ and $ are those of each.
    FS_TRY(Pattern pattern, compile((start ? "(?m)" : "") + expandPreset(own.pattern)));
    for (const auto& [name, number] : fields) {
        const bool isKey = number == &groups.key;
        if (name->empty() && !isKey) continue;
        FS_TRY(*number, findGroup(*pattern, name->empty() ? "key" : *name, values.isTable()));
    }
    return Made(std::make_unique<LinesFormat>(std::move(pattern), start, std::move(groups),
                                              std::move(values)));
}

}  // namespace foreshard
