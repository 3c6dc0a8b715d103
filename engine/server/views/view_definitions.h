#pragma once
// Finds the queries of a job's views in its SQL, for pg_get_viewdef(). Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard {

// By the name of the view, in lower case. The texts keep their lines, but have no comments.
sql::Options viewDefinitionsIn(std::string_view job);

}  // namespace foreshard
