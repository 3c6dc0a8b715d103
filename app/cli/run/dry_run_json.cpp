#include "app/cli/run/dry_run_json.h"

#include "app/cli/commands.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/model/plain_text.h"

#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

std::string indentedJson(const nlohmann::ordered_json& document)
{
    return document.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n';
}

}  // namespace

std::string dryRunJson(const DryRunOutcome& outcome)
{
    return indentedJson({{"ok", true},
                         {"action", outcome.action},
                         {"message", printable(outcome.message)},
                         {"partial", outcome.partial},
                         {"releases_savepoints", outcome.releasesSavepoints},
                         {"kept", outcome.kept},
                         {"computed", outcome.computed},
                         {"removed", outcome.removed}});
}

int reportErrorWithJson(const Error& error)
{
    writeOut(indentedJson({{"ok", false},
                           {"code", errcName(error.code)},
                           {"reason", definitionOf(error.reason).name},
                           {"message", printable(error.message)},
                           {"detail", printable(error.withoutPosition().message)},
                           {"advice", printable(error.advice())},
                           {"line", error.position.line},
                           {"column", error.position.column}}));
    return reportError(error);
}

}  // namespace foreshard
