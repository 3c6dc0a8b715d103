#pragma once
// The conditions that PostgreSQL's clients tell apart by their SQLSTATE. An Error carries one as
// its reason, so that it survives during() and the other methods.
#include "engine/common/base/error.h"

#include <optional>

namespace foreshard::sql {

// Only append. The values of error_reason.h are below these.
enum class SqlState : std::uint8_t {
    kUnspecified = 0,
    kSyntaxError = 128,
    kUndefinedTable,
    kUndefinedColumn,
    kUndefinedFunction,
    kUndefinedObject,
    kUndefinedSchema,
    kUndefinedParameter,
    kAmbiguousColumn,
    kAmbiguousAlias,
    kDuplicateAlias,
    kDuplicateColumn,
    kDuplicateTable,
    kDuplicateSchema,
    kDuplicateObject,
    kDependentObjects,
    kWrongObjectType,
    kInsufficientPrivilege,
    kGroupingError,
    kDatatypeMismatch,
    kCannotCoerce,
    kTooComplex,
    kCardinalityViolation,
    kDataException,
    kDivisionByZero,
    kOutOfRange,
    kTextTooLong,
    kInvalidText,
    kInvalidTime,
    kInvalidParameter,
    kInvalidEncoding,
    kUntranslatable,
    kNotNullViolation,
    kUniqueViolation,
    kSerializationFailure,
    kUndefinedSavepoint,
    kActiveTransaction,
    kNoActiveTransaction,
    kOutcomeUnknown,
    kDiskFull,
    kIoError,
    kDataCorrupted
};

Error withState(SqlState state, Error error);
// Five characters. Nothing if the error has no such reason.
std::optional<const char*> stateCodeOf(const Error& error);

}  // namespace foreshard::sql
