#include "engine/query/pipeline/sql_state.h"

#include <array>

namespace foreshard::sql {
namespace {

constexpr auto kStateCodes = std::to_array<std::pair<SqlState, const char*>>({
    {SqlState::kSyntaxError, "42601"},
    {SqlState::kUndefinedTable, "42P01"},
    {SqlState::kUndefinedColumn, "42703"},
    {SqlState::kUndefinedFunction, "42883"},
    {SqlState::kUndefinedObject, "42704"},
    {SqlState::kUndefinedSchema, "3F000"},
    {SqlState::kUndefinedParameter, "42P02"},
    {SqlState::kAmbiguousColumn, "42702"},
    {SqlState::kAmbiguousAlias, "42P09"},
    {SqlState::kDuplicateAlias, "42712"},
    {SqlState::kDuplicateColumn, "42701"},
    {SqlState::kDuplicateTable, "42P07"},
    {SqlState::kDuplicateSchema, "42P06"},
    {SqlState::kDuplicateObject, "42710"},
    {SqlState::kDependentObjects, "2BP01"},
    {SqlState::kWrongObjectType, "42809"},
    {SqlState::kInsufficientPrivilege, "42501"},
    {SqlState::kGroupingError, "42803"},
    {SqlState::kDatatypeMismatch, "42804"},
    {SqlState::kCannotCoerce, "42846"},
    {SqlState::kTooComplex, "54001"},
    {SqlState::kCardinalityViolation, "21000"},
    {SqlState::kDataException, "22000"},
    {SqlState::kDivisionByZero, "22012"},
    {SqlState::kOutOfRange, "22003"},
    {SqlState::kTextTooLong, "22001"},
    {SqlState::kInvalidText, "22P02"},
    {SqlState::kInvalidTime, "22007"},
    {SqlState::kInvalidParameter, "22023"},
    {SqlState::kInvalidEncoding, "22021"},
    {SqlState::kUntranslatable, "22P05"},
    {SqlState::kNotNullViolation, "23502"},
    {SqlState::kUniqueViolation, "23505"},
    {SqlState::kSerializationFailure, "40001"},
    {SqlState::kUndefinedSavepoint, "3B001"},
    {SqlState::kActiveTransaction, "25001"},
    {SqlState::kNoActiveTransaction, "25P01"},
    {SqlState::kOutcomeUnknown, "08007"},
    {SqlState::kDiskFull, "53100"},
    {SqlState::kIoError, "58030"},
    {SqlState::kDataCorrupted, "XX001"},
});

}  // namespace

Error withState(SqlState state, Error error)
{
    error.reason = static_cast<ErrorReason>(state);
    return error;
}

std::optional<const char*> stateCodeOf(const Error& error)
{
    for (const auto& [state, code] : kStateCodes)
        if (error.reason == static_cast<ErrorReason>(state)) return code;
    return std::nullopt;
}

}  // namespace foreshard::sql
