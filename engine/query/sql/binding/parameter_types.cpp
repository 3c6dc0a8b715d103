#include "engine/query/sql/binding/parameter_types.h"

#include "engine/query/pipeline/scalar/result_types.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/sql/binding/bind_type.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

constexpr DataType kTextParameter{TypeKind::kText};

bool hasWord(std::string_view words, const std::string& word)
{
    return words.find(' ' + word + ' ') != std::string_view::npos;
}

std::vector<const Syntax*> directOperands(const Syntax& node)
{
    std::vector<const Syntax*> operands;
    for (const char* side : {"lexpr", "rexpr"})
        if (node.has(side) && node[side].type != "List") operands.push_back(&node[side]);
    for (const Syntax* list : {&node["rexpr"]["items"], &node["args"], &node["elements"]})
        for (const Syntax& item : list->items)
            operands.push_back(&item);
    return operands;
}

// A quoted literal has no type of its own, and neither has an invalid operand.
DataType operandType(const Syntax& operand, ExpressionBinder& binder)
{
    if (operand.has("sval")) return {};
    const Result<Scalar> value = binder.bind(operand);
    if (!value.ok()) return {};
    const DataType type = value->type;
    if (type.kind != TypeKind::kJson || type.form != TypeForm::kPlain) return type;
    // Plain JSON is compared as a text, unless it is a member of a declared ROW.
    const DataType member = detailOf(type).element;
    return member.kind == TypeKind::kNull ? kTextParameter : member;
}

// What PostgreSQL tries first for an argument. `other` is the type of the first typed argument.
DataType preferredType(const Syntax& call, std::size_t place, DataType other)
{
    const std::string name = call.has("name") ? call["name"].items.back().text : calledName(call);
    if (call["kind"].text.starts_with("AEXPR_OP_")) {  // ANY or ALL
        if (other.kind == TypeKind::kNull) other = kTextParameter;
        return place == 1 ? arrayOf(other) : other.isTypedArray() ? innermostOf(other) : DataType{};
    }
    if (hasWord(" array_append array_prepend array_position array_remove array_contains ", name))
        return other.isTypedArray() ? elementOf(other)
               : other.isArray()    ? DataType{}
                                    : arrayOf(other);
    if (place == 1 && hasWord(" #> #>> ?| ?& jsonb_set ", name)) return arrayOf(kTextParameter);
    if (hasWord(" -> ->> ? ", name) || (name == "-" && other.kind == TypeKind::kJson)) return {};
    if (name == "||" && !other.isText()) return {};
    if (name == "||" && other.kind == TypeKind::kNumeric) return {};
    if (name == "+" && other.kind == TypeKind::kDate) return {TypeKind::kBigint};
    if (name == "to_timestamp" && call["args"].items.size() == 1) return {TypeKind::kDouble};
    if (place == 0 && other.kind == TypeKind::kBigint && hasWord(" round trunc ", name))
        return preciseType(TypeKind::kNumeric);
    if (place > 0 && hasWord(" substring substr ", name)) return {TypeKind::kBigint};
    if (hasWord(" lag lead ", name)) return place == 1 ? DataType{TypeKind::kBigint} : other;
    const bool isUniform =
        call.type == "A_Expr"
            ? name != "^"
            : hasWord(" mod div ifnull nvl array_cat arrays_overlap generate_series ", name);
    return isUniform ? other : DataType{};
}

std::vector<DataType> candidateTypes(DataType preferred)
{
    using enum TypeKind;
    std::vector<DataType> types;
    if (preferred.kind != kNull) types.push_back(preferred);
    for (const TypeKind kind : {kText, kDouble, kBigint, kTimestamp, kInterval, kBoolean, kBytes})
        types.push_back(preciseType(kind));
    types.push_back(arrayOf(kTextParameter));
    return types;
}

}  // namespace

DataType* ParameterTypes::typeOf(const Syntax& node)
{
    if (node.type != "ParamRef") return nullptr;
    const std::int64_t number = parseCell(node["number"].text, {TypeKind::kBigint}).value_or(0);
    const auto index = static_cast<std::size_t>(number - 1);
    return index < types_.size() ? &types_[index] : nullptr;
}

bool ParameterTypes::isUnknown(const Syntax& node)
{
    const DataType* const type = typeOf(node);
    return type != nullptr && type->kind == TypeKind::kNull;
}

void ParameterTypes::suggest(const Syntax& node, DataType type)
{
    DataType* const own = typeOf(node);
    if (own != nullptr && own->kind == TypeKind::kNull) *own = type;
}

Scalar ParameterTypes::sampleOf(const Syntax& parameter)
{
    if (hasWord(" whereClause havingClause quals agg_filter ", parameter.field))
        suggest(parameter, {TypeKind::kBoolean});
    if (hasWord(" limitCount limitOffset startOffset lidx uidx ", parameter.field))
        suggest(parameter, {TypeKind::kBigint});
    if (separators_.contains(&parameter)) return textLiteral("");
    const DataType* const type = typeOf(parameter);
    Scalar sample{.type = type == nullptr ? DataType{} : *type};
    // Counts, fractions and window sizes must not be NULL.
    if (!sample.type.isText()) sample.cell = parseCell("1", sample.type).value_or(kNullCell);
    return sample;
}

void ParameterTypes::inferOperands(const Syntax& node, ExpressionBinder& binder)
{
    if (stepsLeft_ == 0 || &node == tried_) return;
    --stepsLeft_;
    if (node.type == "TypeCast") return inferCast(node);
    if (node.type == "CaseExpr") return inferCase(node, binder);
    if (node.type == "BooleanTest") return suggest(node["arg"], {TypeKind::kBoolean});
    Operands operands = directOperands(node);
    if (node.type == "BoolExpr") {
        for (const Syntax* const operand : operands)
            suggest(*operand, {TypeKind::kBoolean});
    } else if (calledName(node) == "if" && !operands.empty()) {
        suggest(*operands[0], {TypeKind::kBoolean});
        unify({operands.begin() + 1, operands.end()}, binder);
    } else if (hasWord(" CoalesceExpr MinMaxExpr A_ArrayExpr ", node.type)
               || node["kind"].text == "AEXPR_IN") {
        unify(operands, binder);
    } else if (node.type == "A_Expr" || node.type == "FuncCall") {
        inferCall(node, binder);
    }
}

void ParameterTypes::unify(const Operands& operands, ExpressionBinder& binder)
{
    if (std::ranges::none_of(operands, [this](auto* one) { return isUnknown(*one); })) return;
    DataType common;
    for (const Syntax* const operand : operands)
        common = commonType(common, operandType(*operand, binder)).value_or(common);
    for (const Syntax* const operand : operands)
        suggest(*operand, common.kind == TypeKind::kNull ? kTextParameter : common);
}

void ParameterTypes::inferCase(const Syntax& node, ExpressionBinder& binder)
{
    Operands results;
    for (const Syntax& when : node["args"].items) {
        if (node.has("arg")) unify({&node["arg"], &when["expr"]}, binder);
        suggest(when["expr"], {TypeKind::kBoolean});
        results.push_back(&when["result"]);
    }
    if (node.has("defresult")) results.push_back(&node["defresult"]);
    if (std::ranges::none_of(results, [this](auto* one) { return isUnknown(*one); })) return;
    // A condition may give its type to a parameter that is also a result.
    for (const Syntax& when : node["args"].items)
        operandType(when["expr"], binder);
    unify(results, binder);
}

void ParameterTypes::inferCast(const Syntax& node)
{
    Result<DataType> type = bindType(node["typeName"]);
    if (!type.ok()) return;
    // Drivers expect PostgreSQL's meaning of this name in either dialect.
    if (!type->isArray() && sameName(node["typeName"]["names"].items.back().text, "timestamp"))
        type->form = TypeForm::kLocal;
    suggest(node["arg"], *type);
    for (const Syntax& element : node["arg"]["elements"].items)
        if (type->isTypedArray()) suggest(element, innermostOf(*type));
}

// Each parameter gets the first candidate with which the call binds. Later ones are NULL meanwhile.
void ParameterTypes::inferCall(const Syntax& node, ExpressionBinder& binder)
{
    const Operands operands = directOperands(node);
    if (operands.size() == 2 && hasWord(" string_agg listagg ", calledName(node)))
        separators_.insert(operands[1]);
    if (std::ranges::none_of(operands, [this](auto* one) { return isUnknown(*one); })) return;
    DataType other;
    for (const Syntax* const operand : operands) {
        const DataType type = operandType(*operand, binder);
        if (other.kind == TypeKind::kNull) other = type;
    }
    const Syntax* const outer = std::exchange(tried_, &node);
    for (std::size_t i = 0; i < operands.size(); ++i) {
        DataType* const type = typeOf(*operands[i]);
        if (type == nullptr || type->kind != TypeKind::kNull) continue;
        const std::vector<DataType> candidates = candidateTypes(preferredType(node, i, other));
        const auto fits = [&](DataType candidate) {
            *type = candidate;
            return stepsLeft_ > 0 && binder.bind(node).ok();
        };
        if (std::ranges::none_of(candidates, fits)) *type = candidates.front();
    }
    tried_ = outer;
}

}  // namespace foreshard::sql::planner
