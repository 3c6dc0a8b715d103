#include "engine/connectors/expression/program_builder.h"

#include "engine/connectors/expression/kernels.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

using namespace kernels;

constexpr std::size_t kRegistersMax = 1024;

Operand inRegister(ColumnProgram::Register place) { return {std::nullopt, place}; }
Operand integer(std::int64_t number) { return Operand::of(SqlValue::ofInteger(number)); }

// Empty: it is no constant text.
BytesView constantText(const Operand& operand)
{
    return operand.constant && operand.constant->isText() ? operand.constant->text() : BytesView();
}

// The kernel of a function that takes its SQL arguments as they are; null: there is none.
Kernel plainFunction(BytesView name, std::size_t arguments)
{
    struct Function {
        BytesView name;
        std::size_t arguments;
        Kernel kernel;
    };
    const Function functions[] = {
        {"abs", 1, kAbs},       {"ceil", 1, kCeil},       {"ceiling", 1, kCeil},
        {"floor", 1, kFloor},   {"round", 2, kRound},     {"iif", 3, kChoose},
        {"length", 1, kLength}, {"lower", 1, kLower},     {"upper", 1, kUpper},
        {"instr", 2, kInstr},   {"replace", 3, kReplace}, {"substr", 3, kSubstr}};
    for (const Function& function : functions)
        if (function.name == name && function.arguments == arguments) return function.kernel;
    return nullptr;
}

// Of a modifier such as "+3 days" or "-90 minutes".
std::optional<std::int64_t> offsetSeconds(BytesView modifier)
{
    if (modifier.starts_with('+') && !modifier.starts_with("+-")) modifier.remove_prefix(1);
    if (modifier.ends_with('s')) modifier.remove_suffix(1);
    std::int32_t count = 0;
    const auto [end, error] = std::from_chars(modifier.begin(), modifier.end(), count);
    if (error != std::errc{}) return std::nullopt;
    constexpr std::pair<BytesView, std::int64_t> kUnits[] = {
        {" second", 1}, {" minute", 60}, {" hour", 3600}, {" day", 86400}};
    for (const auto& [unit, seconds] : kUnits)
        if (BytesView(end, modifier.end()) == unit) return count * seconds;
    return std::nullopt;
}

}  // namespace

Operand ProgramBuilder::unsupported()
{
    failed_ = true;
    return {};
}

ColumnProgram::Register ProgramBuilder::newRegister()
{
    if (program_.registers == kRegistersMax) failed_ = true;
    return program_.registers++;
}

ColumnProgram::Register ProgramBuilder::registerOf(const Operand& operand)
{
    if (!operand.constant) return operand.place;
    program_.constants.push_back({*operand.constant, newRegister()});
    return program_.constants.back().out;
}

Operand ProgramBuilder::text(BytesView text)
{
    if (text.size() > Scratch::kBytes) return unsupported();
    return Operand::of(
        SqlValue::ofText(text.empty() ? kZeroLengthText : program_.texts.store(text)));
}

Operand ProgramBuilder::field(const Statement::Parameter& parameter)
{
    for (const auto& [loaded, out] : program_.loads) {
        if (loaded.field == parameter.field && loaded.use == parameter.use
            && loaded.marker == parameter.marker)
            return inRegister(out);
    }
    program_.loads.push_back({parameter, newRegister()});
    return inRegister(program_.loads.back().out);
}

Operand ProgramBuilder::emit(Kernel kernel, std::initializer_list<Operand> inputs)
{
    ColumnProgram::Instruction instruction{kernel};
    std::ranges::transform(inputs, instruction.in.begin(),
                           [this](const Operand& input) { return registerOf(input); });
    instruction.out = newRegister();
    return inRegister(program_.instructions.emplace_back(std::move(instruction)).out);
}

Operand ProgramBuilder::compare(Kernel kernel, const Operand& a, const Operand& b)
{
    // The type affinity of a CAST makes SQLite convert between texts and numbers before it
    // compares.
    const auto isCast = [this](const Operand& operand) {
        return !operand.constant && std::ranges::binary_search(casts_, operand.place);
    };
    if (isCast(a) || isCast(b)) emit(kRequireAlike, {a, b});
    return emit(kernel, {a, b});
}

Operand ProgramBuilder::is(const Operand& a, const Operand& b)
{
    if (!b.isTruthWord) return compare(kIs, a, b);
    return emit(kIs, {emit(kNot, {a}), integer(1 - b.constant->integer())});
}

Operand ProgramBuilder::in(const Operand& value, std::span<const Operand> list)
{
    FS_CHECK(!list.empty());
    const bool searched = !value.constant && !std::ranges::binary_search(casts_, value.place);
    std::vector<SqlValue> constants;
    std::vector<Operand> tests;
    for (const Operand& member : list) {
        if (searched && member.constant && !member.constant->isNull())
            constants.push_back(*member.constant);
        else
            tests.push_back(compare(kEqual, value, member));
    }
    if (!constants.empty()) {
        std::ranges::sort(constants,
                          [](SqlValue a, SqlValue b) { return compareValues(a, b) < 0; });
        tests.push_back(emit(kInList, {value}));
        program_.instructions.back().list = std::move(constants);
    }
    return fold(kOr, tests);
}

Operand ProgramBuilder::negative(const Operand& value)
{
    if (!value.constant || !value.constant->isNumber()) return emit(kSubtract, {integer(0), value});
    // No literal is the smallest integer, so this cannot overflow.
    if (value.constant->isInteger()) return integer(-value.constant->integer());
    // The sign of a negated 0.0 depends on how it is written.
    if (value.constant->real() == 0) return unsupported();
    return Operand::of(SqlValue::ofReal(-value.constant->real()));
}

Operand ProgramBuilder::cast(const Operand& value, BytesView type)
{
    const Kernel kernel = type == "integer" || type == "int" ? kCastToInteger
                          : type == "real"                   ? kCastToReal
                          : type == "text"                   ? kCastToText
                                                             : nullptr;
    if (kernel == nullptr) return unsupported();
    return inRegister(casts_.emplace_back(emit(kernel, {value}).place));
}

Operand ProgramBuilder::call(BytesView name, std::span<const Operand> arguments)
{
    const std::size_t count = arguments.size();
    const Operand& first = arguments.front();
    if (name == "substring") name = "substr";
    if (const Kernel kernel = plainFunction(name, count)) {
        if (count == 1) return emit(kernel, {first});
        if (count == 2) return emit(kernel, {first, arguments[1]});
        return emit(kernel, {first, arguments[1], arguments[2]});
    }
    if (name == "round" && count == 1) return emit(kRound, {first, integer(0)});
    if (name == "substr" && count == 2)
        return emit(kSubstr, {first, arguments[1], integer(kRestOfText)});
    if (name == "nullif" && count == 2)
        return emit(kChoose, {emit(kIs, {first, arguments[1]}), Operand(), first});
    if (name == "coalesce" || name == "ifnull") return fold(kCoalesce, arguments);
    // With one argument these are aggregates.
    if (name == "min" && count > 1) return fold(kMin, arguments);
    if (name == "max" && count > 1) return fold(kMax, arguments);
    if (name == "trim" || name == "ltrim" || name == "rtrim") return trim(name, arguments);
    if (name == "unixepoch") return time(arguments);
    if (name == "date") return formatTime("%Y-%m-%d", arguments);
    if (name == "time") return formatTime("%H:%M:%S", arguments);
    if (name == "datetime") return formatTime("%Y-%m-%d %H:%M:%S", arguments);
    if (name == "strftime") return formatTime(constantText(first), arguments.subspan(1));
    return unsupported();
}

Operand ProgramBuilder::fold(Kernel kernel, std::span<const Operand> arguments)
{
    Operand result = arguments.front();
    for (const Operand& next : arguments.subspan(1))
        result = emit(kernel, {result, next});
    return result;
}

Operand ProgramBuilder::trim(BytesView name, std::span<const Operand> arguments)
{
    const Operand characters = arguments.size() > 1 ? arguments[1] : text(" ");
    Operand result = arguments.front();
    if (name != "rtrim") result = emit(kTrimLeft, {result, characters});
    if (name != "ltrim") result = emit(kTrimRight, {result, characters});
    return result;
}

Operand ProgramBuilder::time(std::span<const Operand> arguments)
{
    if (arguments.empty()) return unsupported();
    const bool inSeconds = arguments.size() > 1 && constantText(arguments[1]) == "unixepoch";
    Operand result = emit(inSeconds ? kTimeFromSeconds : kTimeFromIso, {arguments.front()});
    for (const Operand& modifier : arguments.subspan(inSeconds ? 2 : 1))
        result = modifyTime(result, constantText(modifier));
    return result;
}

Operand ProgramBuilder::modifyTime(const Operand& time, BytesView modifier)
{
    if (modifier == "start of day") return emit(kStartOfDay, {time});
    if (modifier == "start of month") return emit(kStartOfMonth, {time});
    if (modifier == "start of year") return emit(kStartOfYear, {time});
    const std::optional<std::int64_t> offset = offsetSeconds(modifier);
    if (!offset) return unsupported();
    return emit(kTimeFromSeconds, {emit(kAdd, {time, integer(*offset)})});
}

Operand ProgramBuilder::formatTime(BytesView format, std::span<const Operand> arguments)
{
    if (!isSupportedTimeFormat(format)) return unsupported();
    return emit(kFormatTime, {time(arguments), text(format)});
}

std::optional<ColumnProgram> ProgramBuilder::finish(const Operand& result)
{
    program_.result = registerOf(result);
    if (failed_) return std::nullopt;
    return std::move(program_);
}

}  // namespace foreshard
