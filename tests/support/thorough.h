#pragma once
// How often a test repeats itself. `./dev test --thorough` sets FORESHARD_THOROUGH=1.
#include <QtGlobal>

namespace foreshard::test {

inline bool isThorough() { return qEnvironmentVariableIntValue("FORESHARD_THOROUGH") == 1; }

template <class Count>
Count repeats(Count usual, Count thorough)
{
    return isThorough() ? thorough : usual;
}

}  // namespace foreshard::test
