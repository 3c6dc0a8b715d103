#pragma once
// The kernels of column programs. Their inputs are in the order of the SQL arguments.
#include "engine/common/model/rows/text_column.h"
#include "engine/connectors/expression/kernel.h"
#include "engine/connectors/expression/statement.h"

namespace foreshard::kernels {

// Reads `rows` of `column` as Expression::evaluate binds them. A row it rejects falls back.
void loadField(const KernelCall& call, const Statement::Parameter& parameter,
               const TextColumn& column, const std::size_t* rows);

// Comparison and logic.
extern const Kernel kEqual;
extern const Kernel kNotEqual;
extern const Kernel kLess;
extern const Kernel kLessOrEqual;
extern const Kernel kIs;
extern const Kernel kInList;
extern const Kernel kAnd;
extern const Kernel kOr;
extern const Kernel kNot;
extern const Kernel kChoose;  // condition, value if it holds, value otherwise
extern const Kernel kCoalesce;
extern const Kernel kMin;
extern const Kernel kMax;
// Gives its first input. A row with one text and one number falls back.
extern const Kernel kRequireAlike;

// Arithmetic.
extern const Kernel kAdd;
extern const Kernel kSubtract;
extern const Kernel kMultiply;
extern const Kernel kDivide;
extern const Kernel kRemainder;
extern const Kernel kAbs;
extern const Kernel kRound;
extern const Kernel kFloor;
extern const Kernel kCeil;
extern const Kernel kCastToInteger;
extern const Kernel kCastToReal;

// Text.
extern const Kernel kCastToText;
extern const Kernel kConcat;
extern const Kernel kLength;
extern const Kernel kLower;
extern const Kernel kUpper;
extern const Kernel kSubstr;
extern const Kernel kTrimLeft;
extern const Kernel kTrimRight;
extern const Kernel kInstr;
extern const Kernel kReplace;
extern const Kernel kLike;  // text, pattern
extern const Kernel kGlob;  // text, pattern
// As the length for kSubstr: the whole rest of any text that a kernel sees.
inline constexpr std::int64_t kRestOfText = std::int64_t{1} << 24U;

// Time. These pass a time on as whole seconds since 1970, within the years 1000 to 9999.
extern const Kernel kTimeFromIso;
extern const Kernel kTimeFromSeconds;
extern const Kernel kStartOfDay;
extern const Kernel kStartOfMonth;
extern const Kernel kStartOfYear;
extern const Kernel kFormatTime;  // time, format. REQUIRES: isSupportedTimeFormat(format).
bool isSupportedTimeFormat(BytesView format);

}  // namespace foreshard::kernels
