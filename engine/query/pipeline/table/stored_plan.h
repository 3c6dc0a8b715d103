#pragma once
// What a data directory stores of a plan, and when another plan may resume it. Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// Replaces an option's value in a stored plan.
inline constexpr char kHiddenValue[] = "***";

std::vector<LookupStep*> lookupsOf(Plan& plan);
// Of sources, lookups and outputs.
std::vector<Options*> tableOptionsOf(Plan& plan);

// Removes comments, and hides the value of every table option that could contain a secret.
Plan redactedPlan(Plan plan);
// The first table option of `text` that spells out a password; empty if there is none.
std::string optionWithPassword(const std::string& text);

// They have one dialect, and the same statements apart from comments and layout, or the same
// stages. Where tables are read and written does not count. Neither does the `$` of
// standardAggregate(), so that flags resume a plan that was stored without it.
bool isSameQuery(const Plan& one, const Plan& other);
// The statements on which this output depends are the same, apart from the options of tables.
bool definesAlike(const Plan& one, const Plan& other, const std::string& output);
// Whether the statements have a SET of this lower-case name.
bool hasSetting(const std::string& text, std::string_view name);
bool setsConsistency(const Plan& plan);
bool readsSameChanges(const SourceTable& one, const SourceTable& other);
// For plans of the same query: the wrong results that only `stored` has. Empty: none are known.
std::string outdatedResultsOf(const Plan& stored, const Plan& compiled);

}  // namespace foreshard::sql
