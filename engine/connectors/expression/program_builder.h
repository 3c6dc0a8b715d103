#pragma once
// ProgramBuilder turns SQL operations into the instructions of a ColumnProgram. It knows no syntax.
// After an unsupported operation, further calls are accepted and finish() returns no program.
#include "engine/connectors/expression/column_program.h"

#include <initializer_list>

namespace foreshard {

// A register, or a constant that gets a register when an instruction reads it.
struct Operand {
    std::optional<SqlValue> constant = SqlValue();
    ColumnProgram::Register place = 0;
    bool isTruthWord = false;  // TRUE or FALSE, which after IS test truth instead of equality

    static Operand of(SqlValue value) { return {value}; }
};

class ProgramBuilder {
public:
    Operand text(BytesView text);
    Operand field(const Statement::Parameter& parameter);
    Operand emit(Kernel kernel, std::initializer_list<Operand> inputs);
    Operand compare(Kernel kernel, const Operand& a, const Operand& b);
    Operand is(const Operand& a, const Operand& b);
    // REQUIRES: `list` is not empty.
    Operand in(const Operand& value, std::span<const Operand> list);
    Operand negative(const Operand& value);
    // `type` and `name` are in lower case. REQUIRES: a call has at least one argument.
    Operand cast(const Operand& value, BytesView type);
    Operand call(BytesView name, std::span<const Operand> arguments);

    Operand unsupported();
    bool failed() const { return failed_; }
    std::optional<ColumnProgram> finish(const Operand& result);

private:
    ColumnProgram::Register newRegister();
    ColumnProgram::Register registerOf(const Operand& operand);
    Operand fold(Kernel kernel, std::span<const Operand> arguments);
    Operand trim(BytesView name, std::span<const Operand> arguments);
    // A time value and its modifiers, as seconds since 1970.
    Operand time(std::span<const Operand> arguments);
    Operand modifyTime(const Operand& time, BytesView modifier);
    Operand formatTime(BytesView format, std::span<const Operand> arguments);

    ColumnProgram program_;
    std::vector<ColumnProgram::Register> casts_;  // the results of CAST
    bool failed_ = false;
};

}  // namespace foreshard
