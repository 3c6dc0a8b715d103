#pragma once
// FunctionTable lists the overloads of all SQL operators and scalar functions with their kernels.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/scalar/kernel.h"

namespace foreshard::sql {

struct Overload {
    using CellOfRow = std::int64_t (*)(KernelCall&);
    using TextOfRow = BytesView (*)(KernelCall&);
    using AllRows = void (*)(KernelCall&);
    // Makes the kernel for a call whose settings are literals other than NULL.
    using Prepare = Result<Kernel> (*)(const Scalar& call);

    std::vector<TypeKind> parameters;  // kNull: any type
    std::size_t required = 0;
    bool variadic = false;
    ColumnList settings;                // arguments that are compiled: patterns, formats, zones
    TypeKind result = TypeKind::kNull;  // kNull: the type of the first argument
    std::variant<CellOfRow, TextOfRow, AllRows, Prepare> body;

    bool takes(std::size_t count) const
    {
        return count >= required && (variadic || count <= parameters.size());
    }
    TypeKind parameter(std::size_t i) const
    {
        return parameters[std::min(i, parameters.size() - 1)];
    }
};

class FunctionTable {
public:
    static const FunctionTable& builtIn();

    // A signature reads "name alias(TEXT, BIGINT?) TEXT". After a type, ? marks an optional
    // argument, * any number of them, and ! a setting. Earlier overloads are preferred.
    void add(std::string_view signature, Overload::CellOfRow body);
    void add(std::string_view signature, Overload::TextOfRow body);
    void add(std::string_view signature, Overload::AllRows body);
    void add(std::string_view signature, Overload::Prepare body);

    std::span<const Overload> overloads(const std::string& name) const;
    std::vector<std::string> names() const;
    // kInvalid: a setting is wrong. kUnsupported: no overload has exactly these types.
    Result<Kernel> kernelOf(const Scalar& call) const;

private:
    void insert(std::string_view signature, decltype(Overload::body) body);

    std::map<std::string, std::vector<Overload>> overloads_;
};

void addComparisons(FunctionTable& table);
void addNumberFunctions(FunctionTable& table);
void addTextFunctions(FunctionTable& table);
void addPatternFunctions(FunctionTable& table);
void addTimeFunctions(FunctionTable& table);
void addJsonFunctions(FunctionTable& table);
void addContainerFunctions(FunctionTable& table);
void addTypedArrayFunctions(FunctionTable& table);
void addArrayEdits(FunctionTable& table);
void addIntervalFunctions(FunctionTable& table);
void addJsonEdits(FunctionTable& table);
void addJsonPathFunctions(FunctionTable& table);
void addNumberFormats(FunctionTable& table);
void addTextFormats(FunctionTable& table);
void addNumericFunctions(FunctionTable& table);
void addTimeArithmetic(FunctionTable& table);
void addByteFunctions(FunctionTable& table);
void addLuaFunctions(FunctionTable& table);
// Null: there is no such cast.
Overload::AllRows castKernel(TypeKind from, TypeKind to);
// Of an arithmetic operator on exact numbers whose result is a NUMERIC. Empty for other calls.
Kernel numericOperatorKernel(const Scalar& call);

}  // namespace foreshard::sql
