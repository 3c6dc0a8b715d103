#include "engine/query/pipeline/scalar/function_table.h"

#include "engine/common/base/overloaded.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/postgres_functions.h"
#include "engine/query/pipeline/scalar/series_functions.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kPreparedKernelsMax = 256;

std::vector<std::string_view> signatureWords(std::string_view text)
{
    std::vector<std::string_view> words;
    for (std::size_t at = 0; (at = text.find_first_not_of(", ", at)) != BytesView::npos;) {
        words.push_back(text.substr(at, text.find_first_of(", ", at) - at));
        at += words.back().size();
    }
    return words;
}

TypeKind kindInSignature(std::string_view word)
{
    const auto kind = named<TypeKind>(word.substr(0, word.find_first_of("?*!")));
    FS_CHECK(kind || word.starts_with("ANY"));
    return kind.value_or(TypeKind::kNull);
}

bool hasExactTypes(const Overload& overload, const Scalar& call)
{
    if (!overload.takes(call.arguments.size())) return false;
    for (std::size_t i = 0; i < call.arguments.size(); ++i) {
        const TypeKind wanted = overload.parameter(i);
        if (wanted != TypeKind::kNull && wanted != call.arguments[i].type.kind) return false;
    }
    return overload.result == TypeKind::kNull ? call.type == call.arguments[0].type
                                              : call.type.kind == overload.result;
}

// Runs a function whose settings differ from row to row.
class RowSettings {
public:
    RowSettings(const Overload& overload, Scalar scalar, KernelCall& call)
        : overload_(overload),
          scalar_(std::move(scalar)),
          call_(call),
          in_(call.in.begin(), call.in.end()),
          out_(columnOfSize(call.out.type, 1))
    {
    }

    void run()
    {
        if (out_.type.isText())
            call_.forEachRow([this] { return runRow() ? out_.texts[0] : kNullText; });
        else
            call_.forEachRow([this] { return runRow() ? out_.cells[0] : kNullCell; });
    }

private:
    const Result<Kernel>& kernelOfRow()
    {
        key_.clear();
        for (const std::size_t i : overload_.settings) {
            if (!call_.has(i)) break;
            scalar_.arguments[i].text = call_.text(i);
            key_.append(call_.text(i)).push_back('\xFF');
        }
        if (const auto found = kernels_.find(key_); found != kernels_.end()) return found->second;
        if (kernels_.size() == kPreparedKernelsMax) kernels_.clear();
        const auto prepare = std::get<Overload::Prepare>(overload_.body);
        return kernels_.emplace(key_, prepare(scalar_)).first->second;
    }

    bool runRow()
    {
        const Result<Kernel>& kernel = kernelOfRow();
        if (!kernel) {
            call_.fail(kernel.error().message);
            return false;
        }
        for (std::size_t i = 0; i < in_.size(); ++i) {
            const std::size_t row = call_.row & in_[i].rowMask;
            if (in_[i].type.isText())
                in_[i].texts = call_.in[i].texts + row;
            else
                in_[i].cells = call_.in[i].cells + row;
        }
        KernelCall one{call_.function, in_, 1, out_, call_.context};
        (*kernel)(one);
        return true;
    }

    const Overload& overload_;
    Scalar scalar_;
    KernelCall& call_;
    std::vector<Operand> in_;
    Column out_;
    std::string key_;
    std::map<std::string, Result<Kernel>> kernels_;
};

Result<Kernel> preparedKernel(const Overload& overload, const Scalar& scalar)
{
    const auto isFixed = [&arguments = scalar.arguments](std::size_t i) {
        return i >= arguments.size()
               || (arguments[i].kind == Scalar::Kind::kLiteral && arguments[i].cell != kNullCell);
    };
    if (std::ranges::all_of(overload.settings, isFixed))
        return std::get<Overload::Prepare>(overload.body)(scalar).during(
            scalar.text.substr(scalar.text.starts_with('$') ? 1 : 0));
    return Kernel(
        [&overload, scalar](KernelCall& call) { RowSettings(overload, scalar, call).run(); });
}

}  // namespace

const FunctionTable& FunctionTable::builtIn()
{
    static const FunctionTable kBuiltIn = [] {
        FunctionTable table;
        addComparisons(table);
        addNumberFunctions(table);
        addNumericFunctions(table);
        addTextFunctions(table);
        addPatternFunctions(table);
        addTimeArithmetic(table);
        addTimeFunctions(table);
        addJsonFunctions(table);
        addContainerFunctions(table);
        addTypedArrayFunctions(table);
        addByteFunctions(table);
        addLuaFunctions(table);
        addPostgresFunctions(table);
        addCalendarIntervalFunctions(table);
        addSeriesFunctions(table);
        addArrayEdits(table);
        addIntervalFunctions(table);
        addJsonEdits(table);
        addJsonPathFunctions(table);
        addNumberFormats(table);
        addTextFormats(table);
        return table;
    }();
    return kBuiltIn;
}

void FunctionTable::add(std::string_view signature, Overload::CellOfRow body)
{
    insert(signature, body);
}

void FunctionTable::add(std::string_view signature, Overload::TextOfRow body)
{
    insert(signature, body);
}

void FunctionTable::add(std::string_view signature, Overload::AllRows body)
{
    insert(signature, body);
}

void FunctionTable::add(std::string_view signature, Overload::Prepare body)
{
    insert(signature, body);
}

void FunctionTable::insert(std::string_view signature, decltype(Overload::body) body)
{
    const std::size_t open = signature.find('(');
    const std::size_t close = signature.find(')');
    Overload overload;
    overload.body = body;
    overload.result = kindInSignature(signature.substr(close + 2));
    for (const auto word : signatureWords(signature.substr(open + 1, close - open - 1))) {
        if (word.find('!') != BytesView::npos)
            overload.settings.push_back(overload.parameters.size());
        overload.parameters.push_back(kindInSignature(word));
        overload.variadic = word.ends_with('*');
        if (!overload.variadic && !word.ends_with('?')) ++overload.required;
    }
    for (const auto name : signatureWords(signature.substr(0, open)))
        overloads_[std::string(name)].push_back(overload);
}

std::span<const Overload> FunctionTable::overloads(const std::string& name) const
{
    const auto found = overloads_.find(name);
    if (found == overloads_.end()) return {};
    return found->second;
}

std::vector<std::string> FunctionTable::names() const
{
    std::vector<std::string> all;
    all.reserve(overloads_.size());
    for (const auto& entry : overloads_)
        all.push_back(entry.first);
    return all;
}

Result<Kernel> FunctionTable::kernelOf(const Scalar& call) const
{
    if (call.text == "cast" && call.arguments.size() == 1) {
        if (const auto cast = castKernel(call.arguments[0].type.kind, call.type.kind))
            return Kernel(cast);
    }
    if (Kernel kernel = numericOperatorKernel(call)) return kernel;
    for (const Overload& overload : overloads(call.text)) {
        if (!hasExactTypes(overload, call)) continue;
        return std::visit(
            Overloaded{[&](Overload::Prepare) { return preparedKernel(overload, call); },
                       [](Overload::AllRows body) -> Result<Kernel> { return Kernel(body); },
                       [](auto ofRow) -> Result<Kernel> {
                           return Kernel(
                               [ofRow](KernelCall& c) { c.forEachRow([&] { return ofRow(c); }); });
                       }},
            overload.body);
    }
    return Error{Errc::kUnsupported, "the plan calls an unknown form of " + call.text
                                         + ": a newer version may have made it: upgrade Foreshard"};
}

}  // namespace foreshard::sql
