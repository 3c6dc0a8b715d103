#pragma once
// Exact numbers as the arguments and results of kernels.
#include "engine/query/pipeline/scalar/kernel.h"
#include "engine/query/pipeline/scalar/numeric.h"

namespace foreshard::sql {

// REQUIRES: the type is exact, and the value is not NULL.
inline Numeric numericAt(const Operand& values, std::size_t row)
{
    if (values.type.isText()) return Numeric::load(values.text(row), values.type);
    return {BigInteger(values.cell(row)), values.type.scale};
}

// The result of a call of the kind kNumeric. Fails if it is too long.
inline BytesView numericResult(KernelCall& call, const Numeric& value)
{
    return value.store(call.out.type, call.scratch) ? call.ofScratch()
                                                    : call.failText("the result is out of range");
}

}  // namespace foreshard::sql
