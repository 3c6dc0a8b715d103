#pragma once
// Which steps can make many rows of one.
#include "engine/query/pipeline/plan_steps.h"

namespace foreshard::sql {

inline bool multipliesRows(const Step& step)
{
    constexpr std::size_t kShortArrayBytes = 16;
    if (const auto* const unnest = std::get_if<UnnestStep>(&step))
        return unnest->array.kind != Scalar::Kind::kLiteral
               || unnest->array.text.size() > kShortArrayBytes;
    if (const auto* const window = std::get_if<WindowStep>(&step))
        return window->window.overlap() > 1;
    return std::holds_alternative<LookupStep>(step);
}

}  // namespace foreshard::sql
