#pragma once
// Checks and writes the parameters of addresses, for drivers. Pure.
#include "engine/connectors/sink/sink_uri.h"

namespace foreshard {

Error invalidSinkOption(const std::string& what, const std::string& wanted);

struct Rotation;
// Of the parameter rotate=.
Result<Rotation> rotationOf(const SinkUri& uri);

// Whether `name` is not empty and has only lower-case letters, digits, _ and `more`.
bool isSinkName(const std::string& name, const std::string& more = {});

// "a=1&b=2", without encoding.
std::string joinedParameters(const std::map<std::string, std::string>& parameters);
// Appends NAME=VALUE, and percent-encodes the value.
void appendParameter(std::string& uri, const std::string& name, const std::string& value);

}  // namespace foreshard
