#pragma once
// A ColumnProgram is an expression as a list of kernel calls on registers, each of which holds a
// chunk of values. It has no jumps: every branch is computed for every row. It does not change once
// it is built, so threads may share it.
#include "engine/common/base/byte_arena.h"
#include "engine/connectors/expression/kernel.h"
#include "engine/connectors/expression/statement.h"

#include <optional>
#include <vector>

namespace foreshard {

struct ColumnProgram {
    using Register = std::size_t;

    struct Constant {
        SqlValue value;
        Register out = 0;
    };
    struct Load {
        Statement::Parameter parameter;
        Register out = 0;
    };
    struct Instruction {
        Kernel kernel = nullptr;
        std::array<Register, 3> in = {};
        std::vector<SqlValue> list = {};
        Register out = 0;
    };

    std::vector<Constant> constants;
    std::vector<Load> loads;  // run before the instructions
    std::vector<Instruction> instructions;
    std::size_t registers = 0;
    Register result = 0;
    ByteArena texts;  // of the constants
};

// Nothing: the statement is too large, or uses something that no kernel does.
// REQUIRES: SQLite has accepted the statement.
std::optional<ColumnProgram> compileColumnProgram(const Statement& statement);

}  // namespace foreshard
