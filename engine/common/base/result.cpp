#include "engine/common/base/result.h"

#include <memory>

namespace foreshard {

Status Status::during(const std::string& task) const
{
    return ok() ? Status{} : Status{error().during(task)};
}

const Error* Status::copyOf(const Error& error) noexcept
{
    return std::make_unique<Error>(error).release();
}

void Status::destroy(const Error* error) noexcept { delete error; }

}  // namespace foreshard
