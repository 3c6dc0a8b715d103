#pragma once
// The name of each error code, and for most codes the wording. A client shows an error from its
// code and values, in any language, without reading the message.
#include "engine/common/base/error_reason.h"

#include <initializer_list>
#include <optional>
#include <span>
#include <string_view>

namespace foreshard {

struct ErrorDefinition {
    ErrorReason reason = {};
    const char* name = "";
    // With {NAME} for each value. Without a kind, each caller words the error, and this describes
    // it.
    const char* text = "";
    const char* advice = "";
    std::optional<Errc> kind = {};

    // In the order of Error::values.
    std::vector<std::string> valueNames() const;
    // `wording` is the text, the advice or a translation. REQUIRES: a value for each name.
    std::string filled(std::string_view wording, const std::vector<std::string>& values) const;
};

std::span<const ErrorDefinition> errorDefinitions();
// That of kUnspecified for a SQLSTATE, and for a code of a later version.
const ErrorDefinition& definitionOf(ErrorReason reason);
ErrorReason errorReasonNamed(std::string_view name);
// Null unless errorOf() of this version could have created the error.
const ErrorDefinition* wordingOf(const Error& error);
// The name of the reason, or without one that of the kind.
const char* errorCodeOf(const Error& error);

struct ErrorValue {
    // NOLINTBEGIN(google-explicit-constructor)
    ErrorValue(std::string value) : text(std::move(value)) {}
    template <std::integral Number>
    ErrorValue(Number value) : text(std::to_string(value))
    {
    }
    // NOLINTEND(google-explicit-constructor)

    std::string text;
};

// REQUIRES: the definition has a kind, and as many names as there are values.
Error errorOf(ErrorReason reason, std::initializer_list<ErrorValue> values = {});

}  // namespace foreshard
