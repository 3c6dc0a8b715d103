#pragma once
// ScriptFunction is a Lua function of plain values, in the sandbox and with the limits of scripts.
// For any number of threads at once.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <memory>
#include <span>
#include <variant>
#include <vector>

namespace foreshard {

class ScriptFunction {
public:
    enum class Kind : std::uint8_t {
        kNumber,
        kBoolean,  // passed as a number
        kText
    };
    // std::monostate is nil.
    using Value = std::variant<std::monostate, double, Bytes>;

    virtual ~ScriptFunction() = default;
    // `code` is a function expression, and `name` stands for it in messages. A function whose
    // result is a number may also return a boolean. kInvalid: the code cannot be loaded.
    static Result<std::shared_ptr<const ScriptFunction>> load(const std::string& name,
                                                              const std::string& code,
                                                              const std::vector<Kind>& parameters,
                                                              Kind result);

    // kInvalid: the function failed, or exceeded a limit. REQUIRES: the kinds of load().
    virtual Result<Value> call(std::span<const Value> arguments) const = 0;
};

}  // namespace foreshard
