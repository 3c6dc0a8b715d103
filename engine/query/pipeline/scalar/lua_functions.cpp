// The calls of CREATE FUNCTION ... LANGUAGE lua. The function's name and code precede its
// arguments.
#include "engine/common/base/timed_work.h"
#include "engine/connectors/format/utf8.h"
#include "engine/query/operator/script_function.h"
#include "engine/query/pipeline/scalar/function_table.h"

namespace foreshard::sql {
namespace {

constexpr std::size_t kLuaSettings = 2;

ScriptFunction::Kind luaKindOf(DataType type)
{
    using enum ScriptFunction::Kind;
    return type.isText() ? kText : type.kind == TypeKind::kBoolean ? kBoolean : kNumber;
}

Result<ScriptFunction::Value> luaValueAt(const Operand& operand, std::size_t row)
{
    constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
    using Value = ScriptFunction::Value;
    if (operand.isNullAt(row)) return Value();
    if (operand.type.isText()) return Value(Bytes(operand.text(row)));
    const std::int64_t cell = operand.cell(row);
    if (operand.type.kind == TypeKind::kDouble) return Value(doubleOfCell(cell));
    if (std::abs(cell) <= kExactMax) return Value(static_cast<double>(cell));
    return Error{Errc::kInvalid, std::to_string(cell) + " is too large for Lua: pass it as TEXT"};
}

Status callLua(const ScriptFunction& function, KernelCall& c,
               std::vector<ScriptFunction::Value>& arguments)
{
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        FS_TRY(arguments[i], luaValueAt(c.in[kLuaSettings + i], c.row));
    }
    FS_TRY(const ScriptFunction::Value result, function.call(arguments));
    if (const auto* const text = std::get_if<Bytes>(&result)) {
        if (!isUtf8(*text)) return Error{Errc::kInvalid, "the result is not UTF-8"};
        c.out.texts[c.row] = c.context.keep(*text);
    } else if (const auto* const number = std::get_if<double>(&result)) {
        if (!std::isfinite(*number))
            return Error{Errc::kInvalid, "the result is not a finite number"};
        c.out.cells[c.row] = cellOfDouble(*number);
    }
    return {};
}

Result<Kernel> prepareLua(const Scalar& call)
{
    std::vector<ScriptFunction::Kind> parameters;
    for (const Scalar& argument : std::span(call.arguments).subspan(kLuaSettings))
        parameters.push_back(luaKindOf(argument.type));
    const std::string& name = call.arguments[0].text;
    FS_TRY(const auto function,
           ScriptFunction::load(name, call.arguments[1].text, parameters, luaKindOf(call.type)));
    return Kernel([function, name](KernelCall& c) {
        const TimedWork timed(WorkKind::kFunctions, 0, name);
        std::ranges::fill(c.out.texts, kNullText);
        std::ranges::fill(c.out.cells, kNullCell);
        std::vector<ScriptFunction::Value> arguments(c.in.size() - kLuaSettings);
        for (c.row = 0; c.row < c.rows; ++c.row)
            if (const Status called = callLua(*function, c, arguments); !called.ok())
                c.context.errors.add(name + "(): " + called.error().message);
    });
}

}  // namespace

void addLuaFunctions(FunctionTable& table)
{
    table.add("$lua_number(TEXT!, TEXT!, ANY*) DOUBLE", prepareLua);
    table.add("$lua_text(TEXT!, TEXT!, ANY*) TEXT", prepareLua);
}

}  // namespace foreshard::sql
